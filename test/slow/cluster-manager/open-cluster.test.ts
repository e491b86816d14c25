import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { removeTree, walkTree } from '../../../pkg/base/files/file-tree.ts';
import { FaultyRun } from '../../../pkg/base/testing/faulty-run.ts';
import { latin1File, makeDeepTree } from '../../../pkg/base/testing/odd-files.ts';
import { copyDirectory } from '../../../pkg/kubelet/volumes/copy-directory.ts';
import { Progress } from '../../../pkg/cluster/model/contracts/progress.ts';
import { rejectHostLinks } from '../../../pkg/cluster/drivers/namespaces/host-links.ts';
import type { ClusterManifest } from '../../../pkg/cluster/saved-files/cluster-file.ts';
import { manifestRoomBytes, writeClusterFile } from '../../../pkg/cluster/saved-files/cluster-directory.ts';
import { openCluster, openCopy, readManifest } from '../../../pkg/cluster/saved/open-cluster.ts';
import { packDisks, type PackRequest } from '../../../pkg/cluster/saved/pack-disks.ts';
import type { ClusterCopy } from '../../../pkg/cluster/saved/save-cluster.ts';
import { reportFullDisk } from '../../../pkg/cluster/model/state/disk-full.ts';

jest.setTimeout(120_000);

const progress = new Progress(
  () => undefined,
  () => 0,
  false,
);
let work: string;
let node: string;
let file: string;
beforeEach(() => {
  work = fs.mkdtempSync(path.join(tmpdir(), 'saved-'));
  [node, file] = [path.join(work, 'copy/nodes/m-k8s'), path.join(work, 'app.tar')];
  for (const folder of [path.join(node, 'srv'), path.join(work, 'copy/images')])
    fs.mkdirSync(folder, { recursive: true });
});
afterEach(async () => removeTree(work));

type CopyOptions = Partial<Pick<ClusterManifest, 'diskBytes' | 'builtImages'>> &
  Pick<PackRequest, 'omitted' | 'replaced'>;

async function writeCopy(disksOffset: number, options: CopyOptions = {}): Promise<ClusterCopy> {
  const folder = path.join(work, 'copy');
  const output = fs.openSync(path.join(folder, 'disks'), 'w', 0o600);
  fs.writeFileSync(output, Buffer.alloc(disksOffset));
  const request = { root: folder, scratch: folder, output, compressor: 'gzip', ...options };
  const packed = await packDisks(request).finally(() => fs.closeSync(output));
  const { diskBytes = packed.diskBytes, builtImages = [] } = options;
  const manifest: ClusterManifest = {
    ...{ format: 'coxswain-cluster', version: 1, id: 'a', savedAt: '2026-12-01T00:00:00Z', processor: process.arch },
    ...{ kubernetesVersion: '1.36', compression: 'gzip', diskBytes, builtImages, ownImages: {} },
    nodes: [{ name: 'm-k8s', ip: '192.168.1.10', role: 'control-plane' }],
  };
  fs.writeFileSync(path.join(folder, 'manifest.json'), JSON.stringify(manifest));
  return { folder, manifest, pausedMs: 0 };
}

async function save(options?: CopyOptions): Promise<void> {
  await writeClusterFile((await writeCopy(manifestRoomBytes, options)).folder, file);
}

function writeOnNode(name: string, content: string | Buffer, disk = node): void {
  fs.mkdirSync(path.dirname(path.join(disk, name)), { recursive: true });
  fs.writeFileSync(path.join(disk, name), content);
}

async function open(state = 'state'): Promise<string> {
  await openCluster(file, path.join(work, state), 6443, progress);
  return path.join(work, state, 'sandbox/nodes/m-k8s');
}

async function contentOf(root: string): Promise<readonly string[]> {
  const lines: string[] = [];
  await walkTree(root, {
    enter: ({ stats, address, path: fullPath }) => {
      const content = stats.isFile()
        ? fs.readFileSync(address, 'latin1').replaceAll('\0', '')
        : stats.isDirectory()
          ? ''
          : fs.readlinkSync(address);
      lines.push(
        `${fullPath().toString('latin1', root.length)} ${stats.mode} ${stats.nlink} ${stats.isFile() && stats.size} ${content}`,
      );
    },
  });
  return lines.sort();
}

test('a save and a volume copy preserve unusual names, deep trees, links and sparse files', async () => {
  const volume = path.join(node, 'mnt/volume');
  makeDeepTree(volume, 90);
  fs.writeFileSync(latin1File(volume), 'Latin-1', { mode: 0o640 });
  fs.linkSync(latin1File(volume), path.join(volume, '안녕\n'));
  fs.symlinkSync('/etc/passwd', path.join(volume, 'link'));
  execFileSync('sh', ['-c', 'echo start > sparse; truncate -s 3M sparse; echo end >> sparse'], { cwd: volume });
  const expected = await contentOf(volume);
  await save();
  const opened = await open();
  await rejectHostLinks(opened);
  expect(await contentOf(path.join(opened, 'mnt/volume'))).toEqual(expected);
  expect(fs.readdirSync(path.dirname(opened))).toEqual(['m-k8s']);
  await copyDirectory(volume, path.join(work, 'clone'), new AbortController().signal);
  expect(await contentOf(path.join(work, 'clone'))).toEqual(expected);
});

test('a save turns the packed disks into the file without copying them, and tar reads that file', async () => {
  writeOnNode('srv/data', 'kept');
  fs.writeFileSync(path.join(work, 'copy/images/index.json'), '{"manifests":[]}');
  const { folder } = await writeCopy(manifestRoomBytes);
  const { ino } = fs.statSync(path.join(folder, 'disks'));
  await writeClusterFile(folder, file);
  expect(fs.statSync(file).ino).toBe(ino);
  expect(execFileSync('tar', ['-tf', file]).toString()).toBe('manifest.json\ndisks\nimages/\nimages/index.json\n');
  expect(fs.readFileSync(path.join(await open(), 'srv/data'), 'utf8')).toBe('kept');
});

test('a manifest of any size is saved, whether or not it fits before the disks', async () => {
  writeOnNode('srv/data', 'kept');
  for (let nameBytes = manifestRoomBytes - 3000; nameBytes < manifestRoomBytes + 500; nameBytes += 250) {
    const builtImages = ['x'.repeat(nameBytes)];
    await save({ builtImages });
    expect((await readManifest(file)).builtImages).toEqual(builtImages);
    expect(fs.readFileSync(path.join(await open(`s${nameBytes}`), 'srv/data'), 'utf8')).toBe('kept');
  }
});

test('a save and a fork reach another file system', async () => {
  const elsewhere = fs.mkdtempSync('/dev/shm/saved-');
  try {
    writeOnNode('srv/data', 'kept');
    file = path.join(elsewhere, 'app.tar');
    await save();
    expect(fs.statSync(file).mode & 0o777).toBe(0o600);
    expect(fs.readFileSync(path.join(await open(), 'srv/data'), 'utf8')).toBe('kept');
    await openCopy(await writeCopy(0), path.join(elsewhere, 'fork'), 6443, progress);
    expect(fs.readFileSync(path.join(elsewhere, 'fork/sandbox/nodes/m-k8s/srv/data'), 'utf8')).toBe('kept');
  } finally {
    await removeTree(elsewhere);
  }
});

test('a fork keeps the packed disks for a reset without copying them', async () => {
  const copy = await writeCopy(0);
  const { ino } = fs.statSync(path.join(copy.folder, 'disks'));
  await openCopy(copy, path.join(work, 'fork'), 6443, progress);
  expect(fs.statSync(path.join(work, 'fork/sandbox/saved/disks')).ino).toBe(ino);
});

test('a save omits and replaces exactly the given paths, and keeps the modes of their parents', async () => {
  const directory = path.join(work, 'mounted');
  for (const name of ['etc/upper/hostname', 'etc/upper/hostname2', 'var-lib/volumes/hidden', 'var-lib/volumes2/own']) {
    writeOnNode(name, 'on the disk');
  }
  writeOnNode('var-lib/volumes/data', 'in the mount', path.join(directory, 'nodes/m-k8s'));
  fs.chmodSync(path.join(node, 'var-lib'), 0o751);
  await save({
    omitted: ['nodes/m-k8s/etc/upper/hostname'],
    replaced: { directory, paths: ['nodes/m-k8s/var-lib/volumes'] },
  });
  const opened = await open();
  expect(fs.readdirSync(path.join(opened, 'etc/upper'))).toEqual(['hostname2']);
  expect(fs.readdirSync(path.join(opened, 'var-lib/volumes'))).toEqual(['data']);
  expect(fs.readdirSync(path.join(opened, 'var-lib/volumes2'))).toEqual(['own']);
  expect(fs.statSync(path.join(opened, 'var-lib')).mode & 0o777).toBe(0o751);
});

test('a compressor that fails does not count as a changed file', async () => {
  const output = fs.openSync(file, 'w');
  const request = { root: path.join(work, 'copy'), scratch: work, output, compressor: 'false' };
  await expect(packDisks(request).finally(() => fs.closeSync(output))).rejects.toThrow('tar --create exited');
});

test.each([
  ...['services', 'notice', 'var-lib', 'etc/upper', 'etc/upper/containerd/certs.d', 'disk/%/work'],
  ...[
    'var-lib/containerd.images',
    'var-lib/kubelet/config.yaml',
    'var-log/pods',
    'etc/upper/ssl/certs',
    'disk/%/upper/opt/cni',
  ],
])('rejects a link at %s, where the host writes, and leaves no disks', async (name) => {
  fs.mkdirSync(path.dirname(path.join(node, name)), { recursive: true });
  fs.symlinkSync(work, path.join(node, name));
  await expect(rejectHostLinks(node)).rejects.toThrow(`${name} is a symbolic link`);
  // A save takes only some of a disk's entries, but any program can write such a file.
  const { folder } = await writeCopy(0);
  execFileSync('tar', ['-czf', 'disks', 'nodes'], { cwd: folder });
  execFileSync('tar', ['-cf', file, 'manifest.json', 'images', 'disks'], { cwd: folder });
  await expect(open()).rejects.toMatchObject({ code: 'bad-file', message: expect.stringContaining(name) as string });
  expect(fs.readdirSync(path.join(work, 'state/sandbox'))).toEqual(['host-port']);
});

test('rejects a link among the images, and a header with a negative size', async () => {
  await save();
  const bytes = fs.readFileSync(file);
  await writeCopy(0);
  fs.symlinkSync('/etc', path.join(work, 'copy/images/blobs'));
  execFileSync('tar', ['-C', path.join(work, 'copy'), '-cf', file, 'manifest.json', 'images', 'disks']);
  await expect(open()).rejects.toThrow('"images/blobs" is a link');
  bytes.write('-0000001000\0', 124);
  fs.writeFileSync(file, bytes);
  await expect(open()).rejects.toThrow('invalid tar header');
});

test('rejects disks that exceed their manifest or the free space', async () => {
  writeOnNode('srv/big', Buffer.alloc(24 << 20, 1));
  await save({ diskBytes: 4096 });
  await expect(open()).rejects.toThrow('unpacks to more than');
  await save({ diskBytes: 2 ** 50 });
  await expect(open()).rejects.toMatchObject({ code: 'disk-full' });
});

test.each(['tar: Wrote only 2048 of 10240 bytes', 'ENOSPC: no space left'])(
  '"%s" is reported as a full disk',
  async (message) => {
    await expect(reportFullDisk('/x', Promise.reject(new Error(message)))).rejects.toMatchObject({ code: 'disk-full' });
  },
);

test('a save in which any I/O call fails leaves a complete file and no temporary files', async () => {
  await save();
  for (let failedCall = 0; ; failedCall++) {
    const { folder } = await writeCopy(manifestRoomBytes);
    const life = new FaultyRun(work, { failedCall });
    await life.live(() => writeClusterFile(folder, file)).catch(() => undefined);
    expect([life.failure, fs.readdirSync(work), (await readManifest(file)).id]).toEqual([
      life.failure,
      ['app.tar', 'copy'],
      'a',
    ]);
    if (life.failure === undefined) break;
  }
});

test('a restore that is repeated after any failed I/O call gives the same cluster', async () => {
  writeOnNode('srv/data', 'kept');
  await save();
  const sandboxOf = async (state: string): Promise<readonly string[]> => contentOf(path.join(work, state, 'sandbox'));
  await open();
  for (let failedCall = 0; ; failedCall++) {
    const life = new FaultyRun(work, { failedCall });
    await life.live(() => open(`s${failedCall}`)).catch(() => open(`s${failedCall}`));
    if (life.failure === undefined) break;
    expect([life.failure, await sandboxOf(`s${failedCall}`)]).toEqual([life.failure, await sandboxOf('state')]);
  }
});
