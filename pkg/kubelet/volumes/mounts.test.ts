import { mkdir, mkdtemp, realpath, rm, symlink } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { parseMountinfo } from '../../base/mountinfo.ts';
import { formatArguments, mountPointsBelow, SystemMounter } from './mounts.ts';

testWith(linux)('distinguishes a mount point from an ordinary directory', async () => {
  const mounter = new SystemMounter();
  expect(await mounter.hasOwnFileSystem('/proc')).toBe(true);
  expect(await mounter.hasOwnFileSystem(__dirname)).toBe(false);
});

test.each([
  [true, 'size=4096,noswap'],
  [false, 'size=4096'],
])('memory volumes use noswap if the kernel supports it: %s', async (canKeep, options) => {
  const mounted: string[] = [];
  const mounter = new SystemMounter({
    run: async (command, args) => {
      const line = [command, ...args.slice(0, -1)].join(' ');
      mounted.push(line);
      return canKeep || !line.includes('noswap') ? Promise.resolve() : Promise.reject(new Error('bad option'));
    },
  });
  await mounter.tmpfs('/a', 4096);
  await mounter.tmpfs('/b', 4096);
  const volume = `mount -t tmpfs -o ${options} tmpfs`;
  // The first call probes for noswap support.
  expect(mounted.filter((line) => !/^umount| noswap tmpfs/.test(line))).toEqual([volume, volume]);
  expect(mounted.filter((line) => line.includes('-o noswap'))).toHaveLength(1);
});

test('a formatted disk reserves no blocks for root', () => {
  expect(formatArguments('ext4')).toContain('-m0');
  expect(formatArguments('btrfs')).toEqual([]);
});

test('finds the mounts of a pod if the root directory is a symbolic link', async () => {
  const work = await realpath(await mkdtemp(path.join(tmpdir(), 'mounts-')));
  try {
    await mkdir(path.join(work, 'disk/pods'), { recursive: true });
    await symlink('disk', path.join(work, 'kubelet'));
    const table = ['u/nfs', 'u/nfs/deep', 'u2/nfs'].map((at) => `2 1 0:5 / ${work}/disk/pods/${at} rw - nfs s:/ rw`);
    const pod = path.join(work, 'kubelet/pods/u');
    const found = await mountPointsBelow(pod, async () => Promise.resolve(parseMountinfo(table.join('\n'))));
    expect(found).toEqual([`${pod}/nfs/deep`, `${pod}/nfs`]);
  } finally {
    await rm(work, { recursive: true });
  }
});

test('a bind mount whose options are rejected does not stay mounted', async () => {
  const commands: string[] = [];
  const mounter = new SystemMounter({
    run: async (command, args) => {
      commands.push(command);
      return args.includes('remount,bind,wrong') ? Promise.reject(new Error('bad option')) : Promise.resolve();
    },
  });
  await expect(mounter.bind('/a', '/b', ['wrong'])).rejects.toThrow('bad option');
  expect(commands).toEqual(['mount', 'mount', 'umount']);
});

test.each<[string, Readonly<Record<string, number | string>>, readonly string[], string]>([
  ['a blank device is formatted', { blkid: 2 }, [], 'blkid mkfs.ext4 mount'],
  ['a file system is checked', {}, [], 'blkid fsck mount'],
  ['a repaired file system is mounted', { fsck: 1 }, [], 'blkid fsck mount'],
  ['a node needs no fsck', { fsck: 'ENOENT' }, [], 'blkid fsck mount'],
  ['a damaged file system is not mounted', { fsck: 4 }, [], 'blkid fsck rejected'],
  ['a read-only device is not changed', {}, ['ro'], 'blkid mount'],
])('%s', async (_, codes, options, expected) => {
  const commands: string[] = [];
  const run = async (command: string): Promise<{ stdout: string }> => {
    commands.push(command);
    const code = codes[command];
    return code === undefined ? { stdout: '' } : Promise.reject(Object.assign(new Error('failed'), { code }));
  };
  const mounter = new SystemMounter({ run: async (command) => void (await run(command)) }, run);
  await mounter.device('/dev/data', '/b', 'ext4', options).catch(() => commands.push('rejected'));
  expect(commands.join(' ')).toBe(expected);
});

test.each([
  [true, {}, /^NFS needs root: this node is rootless/],
  [false, { killed: true }, /^mount failed: the server did not respond/],
  [
    false,
    { code: 32, stderr: 'mount.nfs: access denied' },
    /^mount failed: exit status 32\nMounting command: mount\nMounting arguments: -t nfs -o hard,ro s:\/ \/b\nOutput: mount.nfs: access denied$/,
  ],
])('a failed NFS mount names its cause (rootless: %s, %j)', async (isRootless, failure, message) => {
  const execute = async (): Promise<never> => Promise.reject(Object.assign(new Error('failed'), failure));
  const mounter = new SystemMounter({ run: execute }, execute, () => isRootless);
  await expect(mounter.nfs('s:/', '/b', ['hard', 'ro'])).rejects.toThrow(message);
});
