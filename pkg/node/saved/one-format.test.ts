import { createReadStream, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { filterTar } from '../../base/archive/tar-filter.ts';
import { paddedSize } from '../../base/archive/tar-header.ts';
import { Input, readEntry } from '../../base/archive/tar-input.ts';
import { must } from '../../base/assert.ts';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { memberStream } from '../../cluster/saved-files/archive.ts';
import { openSavedCluster } from '../../cluster/saved-files/container/saved-cluster.ts';
import { decompress } from '../../cluster/saved-files/disk-files.ts';
import { readNodeFile } from '../../cluster/saved-files/node-file.ts';
import { type OpenedNode, openSavedNode, volumeRules } from './open-node.ts';

const stores = path.resolve(__dirname, '../../../test/repository/releases/stores');

function formerContainerFile(): string {
  const file = path.join(temporaryDirectory('former-'), 'saved.tar');
  writeFileSync(file, gunzipSync(readFileSync(path.join(stores, 'saved-node-1.tar.gz'))));
  return file;
}

function openOn(node: string, file: string, work = temporaryDirectory('work-')): Promise<OpenedNode> {
  const location = { address: '192.0.2.1', podNetworkCidr: '172.16.0.0/16' };
  return openSavedNode(file, { ...location, node, clock: new VirtualClock(), logger: silentLogger }, work);
}

/** Returns the content of each regular file, by its name. */
async function filesIn(archive: AsyncIterable<Buffer>): Promise<Record<string, string>> {
  const files: Record<string, string> = {};
  const input = new Input(archive);
  for (let entry = await readEntry(input); entry !== undefined; entry = await readEntry(input)) {
    const content = await input.read(paddedSize(entry.size));
    if (entry.type !== '5') files[entry.name] = content.toString('utf8', 0, entry.size);
  }
  return files;
}

function restoredFiles({ extracted, snapshot }: OpenedNode): Promise<Record<string, string>> {
  const { folder, manifest } = must(extracted, 'the file is a saved cluster');
  const disks = decompress(manifest.compression, createReadStream(path.join(folder, 'disks')));
  return filesIn(filterTar(disks, volumeRules(manifest, snapshot)));
}

test("a container's file of release 1.36.0 becomes a quick cluster with its node's name", async () => {
  const saved = await openSavedCluster(formerContainerFile());
  expect(saved.manifest).toMatchObject({
    nodes: [{ name: 'm-k8s', hostname: 'node-1', role: 'control-plane' }],
    quick: ['--kubernetes-version=1.36'],
  });
  const folder = path.join(temporaryDirectory('converted-'), 'saved');
  mkdirSync(folder);
  await saved.extract(folder);
  expect(readdirSync(folder).sort()).toEqual(['disks', 'images', 'manifest.json']);
  expect(statSync(path.join(folder, 'disks')).mode & 0o777).toBe(0o600);
  const files = await filesIn(decompress('zstd', createReadStream(path.join(folder, 'disks'))));
  expect(Object.keys(files)).toContain('nodes/m-k8s/var-lib/coxswain/state.tar');
});

test('a container gets every volume of that file back, at its own path', async () => {
  const file = formerContainerFile();
  const { parts } = await readNodeFile(file);
  const original = await filesIn(memberStream(file, must(parts.get('volumes.tar'), 'the sample has volumes')));
  expect(Object.keys(original).length).toBeGreaterThan(0);
  expect(await restoredFiles(await openOn('node-1', file))).toEqual(original);
});

test.each(['29933703', '792c2856', '456152e0', 'ece46db3'])(
  "a container gets the volumes of a quick cluster of %s, but none of its node's own files",
  async (release) => {
    const files = await restoredFiles(await openOn('m-k8s', path.join(stores, release, 'quick-cluster.tar')));
    expect(Object.keys(files)).toEqual([expect.stringMatching(/^var\/lib\/coxswain\/volumes\/pvc-[^/]+\/[\w.]+$/)]);
  },
);

test("a container gets the volume of a container's file of format 8", async () => {
  const files = await restoredFiles(await openOn('node-1', path.join(stores, 'ece46db3/container.tar')));
  expect(Object.values(files)).toEqual(['written before the save\n']);
});

test('a cluster of kubeadm is rejected, and leaves no files', async () => {
  const work = temporaryDirectory('work-');
  await expect(openOn('m-k8s', path.join(stores, '456152e0/cluster.tar'), work)).rejects.toThrow('created by kubeadm');
  expect(readdirSync(work)).toEqual([]);
});
