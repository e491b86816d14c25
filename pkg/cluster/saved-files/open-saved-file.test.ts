import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { createSync } from 'tar';
import { errorMessage } from '../../base/errors.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { openState } from '../../libraries/saved-state/read-state.ts';
import { formatVersion } from './cluster-file.ts';
import { requireArchitecture } from './manifest.ts';
import { savedVersion } from './node-file.ts';
import { openSavedFile } from './open-saved-file.ts';
import { describeFailure } from './saved-file-error.ts';

const directory = temporaryDirectory('saved-file-');

const stores = path.resolve(__dirname, '../../../test/repository/releases/stores');
const released = (name: string): string => path.join(stores, '29933703', name);

const common = {
  version: 1,
  kubernetesVersion: '1.37',
  savedAt: '2026-12-24T05:00:00.000Z',
  processor: process.arch,
  builtImages: [],
};
const node = { ...common, format: 'coxswain-node', node: 'node-1', revision: 7, leftOut: [] };
const nodes = [{ name: 'm-k8s', ip: '192.168.1.10', role: 'control-plane' }];
const cluster = {
  ...common,
  format: 'coxswain-cluster',
  id: 'a-1',
  compression: 'gzip',
  nodes,
  diskBytes: 1,
  ownImages: {},
};

function fileWith(content: string | Buffer): string {
  const file = path.join(mkdtempSync(path.join(directory, 'file-')), 'saved');
  writeFileSync(file, content);
  return file;
}

function archiveWith(manifest: object, parts = ['objects.json.gz', 'keys.json', 'disks']): string {
  const file = fileWith('');
  const cwd = path.dirname(file);
  writeFileSync(path.join(cwd, 'manifest.json'), JSON.stringify(manifest));
  for (const name of parts) writeFileSync(path.join(cwd, name), 'x'.repeat(2_000));
  createSync({ cwd, file, portable: true }, ['manifest.json', ...parts]);
  return file;
}

const nodeSample = (): string => fileWith(gunzipSync(readFileSync(path.join(stores, 'saved-node-1.tar.gz'))));

test.each([node, cluster])(
  'a $format file may have fields and members that a newer release added',
  async (manifest) => {
    const saved = await openSavedFile(archiveWith({ ...manifest, later: 1 }), 'cluster', 'node');
    expect(saved.manifest).toEqual({ ...manifest, later: 1 });
    expect(saved.parts.get('keys.json')?.bytes).toBe(2_000);
  },
);

test.each<readonly [string, () => string]>([
  ['cannot be read: ENOENT', () => path.join(directory, 'absent')],
  ['is a directory', () => directory],
  ['is not a saved cluster', () => fileWith('')],
  ['is a JSON or YAML dump; serve its objects with "coxswain control-plane', () => fileWith('kind: Pod\n')],
  ['is a JSON or YAML dump', () => fileWith(Buffer.from('\ufeff{"kind": "Pod"}', 'utf16le'))],
  ['is an etcd snapshot; serve its objects with "coxswain control-plane', () => released('control-plane.db')],
  ['is a dashboard recording; open it with "coxswain dashboard FILE"', () => released('recording.json.gz')],
  ['is a tar archive; decompress or extract it', () => archiveWith({ ...node, format: 'other' })],
  ['compressed with gzip; decompress', () => fileWith(gzipSync(readFileSync(archiveWith(cluster))))],
  ['is truncated', () => fileWith(readFileSync(archiveWith(node)).subarray(0, 3_000))],
  [
    `format version ${savedVersion + 1}, and this release reads`,
    () => archiveWith({ ...node, version: savedVersion + 1 }),
  ],
  ['was saved by a newer release', () => archiveWith({ ...cluster, version: formatVersion + 1 })],
  ['is damaged: it has no keys.json', () => archiveWith(node, ['objects.json.gz'])],
  ['is damaged: it has no disks', () => archiveWith(cluster, [])],
  ['no valid "node"', () => archiveWith({ ...node, node: 1 })],
  ['no valid "quick"', () => archiveWith({ ...cluster, version: 2, quick: [1] })],
  ['no valid "compression"', () => archiveWith({ ...cluster, compression: 'rm -rf' })],
  ['no valid "nodes"', () => archiveWith({ ...cluster, nodes: [{ name: '../w', ip: '' }] })],
])('the error names the file and says: %s', async (message, fileOf) => {
  const file = fileOf();
  const failure = await openSavedFile(file, 'cluster', 'node').then(() => '', describeFailure);
  expect(failure).toContain(`${file} `);
  expect(failure).toContain(message);
});

test('each tar format names the command that restores it', async () => {
  expect(await openSavedFile(released('quick-cluster.tar'), 'node').catch(describeFailure)).toContain(
    'create --from FILE',
  );
  expect(await openSavedFile(nodeSample(), 'cluster').catch(describeFailure)).toContain('withSavedCluster()');
});

test('images of another architecture are rejected', () => {
  expect(() => requireArchitecture('a.tar', { processor: 'riscv64' })).toThrow('contains images for riscv64');
});

test('the objects of a Testcontainers snapshot can be served without containers', async () => {
  const { snapshot } = await openState(nodeSample(), Date.now());
  expect(snapshot.get('/registry/namespaces')?.items.has('/registry/namespaces/default')).toBe(true);
});

test('damaged disks and recordings have no objects to serve', async () => {
  await expect(openState(archiveWith(cluster), 0)).rejects.toThrow('is damaged');
  await expect(openState(released('recording.json.gz'), 0)).rejects.toThrow('"coxswain dashboard FILE"');
});

test.each([
  ['deep.yaml', `a: ${'['.repeat(600)}`, /exceeded max depth/g],
  ['absent.yaml', undefined, /ENOENT/g],
])('the error for %s names its cause once', async (name, text, cause) => {
  const file = path.join(directory, name);
  if (text !== undefined) writeFileSync(file, text);
  const message = await openState(file, 0).then(() => '', errorMessage);
  expect(message.match(cause)).toHaveLength(1);
});

test('a manifest of an earlier version gets the fields of the newest', async () => {
  const stored = { ...cluster, kubernetesVersion: undefined, nodes: undefined, machines: nodes };
  const { manifest } = await openSavedFile(archiveWith(stored), 'cluster');
  expect(manifest).toMatchObject({ nodes, kubernetesVersion: '1.36' });
  expect(manifest).not.toHaveProperty('machines');
});
