import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { removeTree, walkTree } from '../../../pkg/base/files/file-tree.ts';
import { FaultyRun } from '../../../pkg/base/testing/faulty-run.ts';
import { latin1File, makeDeepTree } from '../../../pkg/base/testing/odd-files.ts';
import { copyDirectory } from '../../../pkg/kubelet/volumes/copy-directory.ts';
import { Progress } from '../../../pkg/cluster-model/contracts/progress.ts';
import { rejectHostLinks } from '../../../pkg/cluster/drivers/namespaces/host-links.ts';
import type { ClusterManifest } from '../../../pkg/snapshot/cluster-file.ts';
import { openCluster, readManifest } from '../../../pkg/cluster/saved/open-cluster.ts';
import { packCopy } from '../../../pkg/cluster/saved/save-cluster.ts';
import { reportFullDisk } from '../../../pkg/cluster-model/state/disk-full.ts';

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
  for (const folder of [node, path.join(work, 'copy/images')]) fs.mkdirSync(folder, { recursive: true });
});
afterEach(async () => removeTree(work));

async function save(diskBytes = 4096): Promise<void> {
  const folder = path.join(work, 'copy');
  const manifest: ClusterManifest = {
    ...{ format: 'coxswain-cluster', version: 1, id: 'a', savedAt: '2026-12-01T00:00:00Z', processor: process.arch },
    ...{ kubernetesVersion: '1.36', compression: 'gzip', diskBytes, builtImages: [], ownImages: {} },
    nodes: [{ name: 'm-k8s', ip: '192.168.1.10', role: 'control-plane' }],
  };
  fs.writeFileSync(path.join(folder, 'manifest.json'), JSON.stringify(manifest));
  await packCopy({ folder, manifest, pausedMs: 0 }, file, progress);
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
  await save();
  await expect(open()).rejects.toMatchObject({ code: 'bad-file', message: expect.stringContaining(name) as string });
  expect(fs.readdirSync(path.join(work, 'state/sandbox'))).toEqual(['host-port']);
});

test('rejects a link among the images, and a header with a negative size', async () => {
  await save();
  const bytes = fs.readFileSync(file);
  fs.symlinkSync('/etc', path.join(work, 'copy/images/blobs'));
  execFileSync('tar', ['-C', path.join(work, 'copy'), '-cf', file, 'manifest.json', 'images', 'disks']);
  await expect(open()).rejects.toThrow('"images/blobs" is a link');
  bytes.write('-0000001000\0', 124);
  fs.writeFileSync(file, bytes);
  await expect(open()).rejects.toThrow('invalid tar header');
});

test('rejects disks that exceed their manifest or the free space', async () => {
  fs.writeFileSync(path.join(node, 'big'), Buffer.alloc(24 << 20, 1));
  await save();
  await expect(open()).rejects.toThrow('unpacks to more than');
  await save(2 ** 50);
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
    const life = new FaultyRun(work, { failedCall });
    await life.live(save).catch(() => undefined);
    expect([life.failure, fs.readdirSync(work), (await readManifest(file)).id]).toEqual([
      life.failure,
      ['app.tar', 'copy'],
      'a',
    ]);
    if (life.failure === undefined) break;
  }
});

test('a restore that is repeated after any failed I/O call gives the same cluster', async () => {
  fs.writeFileSync(path.join(node, 'data'), 'kept');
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
