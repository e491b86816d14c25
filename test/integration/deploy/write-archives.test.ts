import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  cpSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { installed, namespacesDriver, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { currentRootfs } from '../../../pkg/cluster/host/rootfs.ts';
import { Layer } from '../../../pkg/cluster/images/oci/layer.ts';
import { OciLayout } from '../../../pkg/cluster/images/oci/oci-layout.ts';
import { blobFile } from '../../../pkg/cluster/images/oci/oci.ts';
import { extractNodePackage, type PackedTrees } from '../../../pkg/cluster/rootfs/node-package.ts';
import { linkTestRootfs } from '../../../pkg/cluster/rootfs/rootfs.fixture.ts';
import { cacheOf } from '../../../pkg/cluster/model/state/layout.ts';
import { writeArchives } from '../../../deploy/package/write-archives.ts';

const test = testWith(namespacesDriver, installed('xz'));

const directory = temporaryDirectory('node package-');
const at = (...names: readonly string[]): string => path.join(directory, ...names);
const inLayer = randomBytes(300_000);
const repeated = randomBytes(200_000);
let packed: PackedTrees;

function addFile(name: string, content: string | Buffer, mode = 0o644): void {
  mkdirSync(path.dirname(at('built', name)), { recursive: true });
  writeFileSync(at('built', name), content, { mode });
}

/** Lists the type, mode, link target and content of everything in a tree. */
function describeTree(tree: string): string {
  const script = `find . -printf '%p %y %m %l\\n' -type f -exec sha256sum {} + | sort`;
  return execFileSync('sh', ['-c', script], { cwd: tree, encoding: 'utf8' });
}

beforeAll(async () => {
  await linkTestRootfs(directory);
  const layout = new OciLayout(at('package/layout'));
  const layer = new Layer();
  layer.addFile('usr/bin/node', inLayer, 0o755);
  const stored = await layout.addLayer(layer);
  await layout.addImage(['docker.io/library/coxswain:test'], {}, [stored]);
  await layout.writeIndex();
  addFile('rootfs/usr/bin/node', inLayer, 0o755);
  addFile('rootfs/usr/bin/first', repeated, 0o755);
  addFile('rootfs/usr/bin/second', repeated, 0o755);
  addFile(`rootfs/${'long-name/'.repeat(30)}secret`, 'text', 0o600);
  mkdirSync(at('built/rootfs/empty'), { mode: 0o700 });
  addFile('rootfs/tmp/shared', 'text');
  chmodSync(at('built/rootfs/tmp/shared'), 0o666);
  chmodSync(at('built/rootfs/tmp'), 0o1777);
  symlinkSync('/usr/bin/node', at('built/rootfs/absolute'));
  symlinkSync('../missing', at('built/rootfs/usr/dangling'));
  addFile('containerd/snapshots/1/fs/usr/bin/node', inLayer, 0o755);
  addFile('containerd/blobs/layer', readFileSync(blobFile(layout.blobs, stored.descriptor.digest)));
  packed = await writeArchives({
    target: at('package'),
    trees: { rootfs: at('built/rootfs'), containerd: at('built/containerd') },
    rootfs: realpathSync(currentRootfs(cacheOf(directory))),
    isFast: true,
  });
}, 300_000);

test('the extracted trees equal the built ones, whatever the umask is', async () => {
  const umask = process.umask(0o077);
  await extractNodePackage(at('package'), packed, at('equal')).finally(() => process.umask(umask));
  for (const tree of ['rootfs', 'containerd'])
    expect(describeTree(at('equal', tree))).toBe(describeTree(at('built', tree)));
});

test('a large file is packed once and written once', async () => {
  expect(packed.parts).toHaveLength(1);
  expect(statSync(at('package', packed.parts[0] ?? '')).size).toBeLessThan(repeated.length + 10_000);
  await extractNodePackage(at('package'), packed, at('linked'));
  const inode = (name: string): number => statSync(at('linked', name)).ino;
  expect(inode('rootfs/usr/bin/second')).toBe(inode('rootfs/usr/bin/first'));
  expect(inode('containerd/snapshots/1/fs/usr/bin/node')).toBe(inode('rootfs/usr/bin/node'));
});

test.each(['files-0.tar.zst', 'links.tar.zst', 'layer'])('a truncated %s is an error with a fix', async (name) => {
  const copy = at(`damaged-${name}`);
  cpSync(at('package'), copy, { recursive: true });
  const file = name === 'layer' ? blobFile(`${copy}/layout/blobs/sha256`, packed.layers[0] ?? '') : `${copy}/${name}`;
  truncateSync(file, statSync(file).size - 1);
  await expect(extractNodePackage(copy, packed, `${copy}-extracted`)).rejects.toMatchObject({
    message: expect.stringContaining(file),
    fix: expect.stringMatching(/install coxswain-node-linux-\w+ again/),
  });
});
