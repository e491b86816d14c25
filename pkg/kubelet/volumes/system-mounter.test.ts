// The commands that SystemMounter runs for a given mount table.
import { SimulatedHost } from '../../base/testing/simulated-host/simulated-host.ts';
import { stub } from '../../base/testing/stub.ts';
import type { SystemMounter } from './mounts.ts';

const host = new SimulatedHost();
let mounter: SystemMounter;
let commands: string[];
let failing: RegExp;

beforeEach(async () => {
  host.boot(0);
  const mountTable = [
    '2 1 0:2 / /shared rw shared:1 - ext4 /dev/b rw',
    '1 0 0:1 / / rw - ext4 /dev/a rw',
    '3 1 0:3 / /private rw,nosuid,relatime - ext4 /dev/c rw',
    '4 3 0:4 / /private/inner rw,noexec - tmpfs tmpfs rw',
  ];
  host.files.write('/proc/self/mountinfo', mountTable.join('\n'));
  commands = [];
  failing = /^$/;
  const execute = async (program: string, args: readonly string[]) => {
    const command = [program, ...args].join(' ');
    commands.push(command);
    if (failing.test(command)) throw new Error(`${program} failed`);
    return { stdout: 'xfs\n' };
  };
  const module = await import('./mounts.ts');
  mounter = new module.SystemMounter(stub({ run: execute }), execute);
});

test.each([
  ['/shared/kubelet', []],
  ['/private', ['mount --make-rshared /private']],
  ['/shared-not', ['mount --bind /shared-not /shared-not', 'mount --make-rshared /shared-not']],
])('makes %s a shared mount unless it is in one', async (directory, expected) => {
  host.files.makeDirectory(directory);
  await mounter.share(directory);
  expect(commands).toEqual(expected);
});

test('makes every mount of a tree read-only, and keeps their other flags', async () => {
  await mounter.bindReadOnly('/source', '/private');
  expect(commands).toEqual([
    'mount --no-canonicalize --rbind /source /private',
    'mount --no-canonicalize --make-rprivate /private',
    'mount -o remount,bind,ro,nosuid,relatime /private',
    'mount -o remount,bind,ro,noexec /private/inner',
  ]);
});

test.each([
  ['mount -t tmpfs -o remount,size=8192,noswap tmpfs /v', () => mounter.resizeTmpfs('/v', 8192)],
  ['mount -t hugetlbfs -o pagesize=2048 nodev /v', () => mounter.hugePages('/v', 2048)],
  ['mount --no-canonicalize --bind /source /v', () => mounter.bind('/source', '/v')],
  ['xfs_growfs -d /v', () => mounter.grow('/dev/b', '/v')],
])('runs %s', async (command, act) => {
  await act();
  expect(commands.at(-1)).toBe(command);
  expect(host.files.list('/tmp')).toEqual([]);
});

test('detaches a busy mount lazily', async () => {
  failing = /^umount \/v/;
  await mounter.unmount('/v');
  expect(commands).toEqual(['umount /v', 'umount -l /v']);
});

test('neither formats nor mounts a device that it cannot examine', async () => {
  failing = /^blkid/;
  await expect(mounter.device('/dev/b', '/v', 'ext4', [])).rejects.toThrow('blkid failed');
  expect(commands).toHaveLength(1);
});
