import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { StoreEntry } from '../objects/object-store.ts';
import { listVolumeDirectories } from '../objects/volume-directories.ts';
import { findForeignVolumes, findOwnVolumes, type DiskLayout } from './own-volumes.ts';

const parent = temporaryDirectory('own-volumes-');
const root = path.join(parent, 'volumes');
const data = path.join(parent, 'data');
const ownDisk: DiskLayout = { roots: [root], foreignMounts: [], readOnlyMounts: [], copiedAtMs: -Infinity };
const link = path.join(parent, 'link');

beforeAll(() => {
  for (const name of ['declared', 'provisioned', 'unnamed']) mkdirSync(path.join(root, name), { recursive: true });
  mkdirSync(path.join(data, 'inner'), { recursive: true });
  symlinkSync(root, link);
});

test.each<[string, Partial<DiskLayout>, string[]]>([
  ["on the node's disk", {}, ['declared', 'provisioned', 'unnamed']],
  ['in a mount', { foreignMounts: [root] }, ['provisioned']],
  ['below a mount', { foreignMounts: [parent] }, ['provisioned']],
  ['behind a symbolic link', { roots: [link] }, ['provisioned']],
  ['that are mounted one by one', { foreignMounts: [`${root}/declared`, `${root}/provisioned`] }, ['unnamed']],
  ['in a mount that a fork shares with its original', { foreignMounts: [root], copiedAtMs: 2000 }, []],
  ["on a fork's disk", { copiedAtMs: 2000 }, ['declared', 'provisioned', 'unnamed']],
])('the cluster owns only its part of the directories %s', async (_, settings, expected) => {
  const disk = { ...ownDisk, ...settings };
  const { paths } = await findOwnVolumes(disk, [
    { path: `${disk.roots[0]}/declared`, pods: [] },
    { path: `${disk.roots[0]}/provisioned`, pods: [], provisionedAtMs: 1000 },
  ]);
  expect(paths.map((volume) => path.basename(volume)).sort()).toEqual(expected);
});

const named = (...paths: string[]) => paths.map((directory) => ({ path: directory, pods: [] }));

test("a volume outside the default StorageClass is the cluster's, together with one inside it", async () => {
  const { paths } = await findOwnVolumes({ ...ownDisk, roots: [] }, named(data, `${data}/inner`, `${parent}/missing`));
  expect(paths).toEqual([data]);
});

test('a directory from before the checkpoint does not count as new', async () => {
  const { paths, includes } = await findOwnVolumes({ ...ownDisk, roots: [] }, named(data), Date.now() + 1000);
  expect(paths).toEqual([]);
  expect(includes(data)).toBe(true);
});

test('a volume with the label is left alone', async () => {
  const { paths, includes } = await findOwnVolumes(ownDisk, [{ path: `${root}/declared`, pods: [], isExcluded: true }]);
  expect(paths).not.toContain(`${root}/declared`);
  expect(includes(`${root}/declared`)).toBe(false);
});

test.each<[string, Partial<DiskLayout>, boolean]>([
  [data, {}, false],
  [`${parent}/missing`, {}, false],
  [`${root}/declared/part`, {}, false],
  [data, { foreignMounts: [parent], readOnlyMounts: [parent] }, false],
  [data, { foreignMounts: [parent] }, true],
  [`${root}/declared/part`, { foreignMounts: [`${root}/declared/part`] }, true],
  [link, {}, true],
  [`${link}/declared`, {}, true],
  [root, {}, true],
  ...['/', '/var', '/tmp', '/etc/ssl', '/dev/loop0', '/var/lib/coxswain/volumes'].map(
    (directory): [string, Partial<DiskLayout>, boolean] => [directory, {}, true],
  ),
])('whether a rollback must leave a directory alone, case %#', async (directory, settings, isForeign) => {
  expect(await findForeignVolumes({ ...ownDisk, ...settings }, named(directory))).toHaveLength(isForeign ? 1 : 0);
});

test.each([
  ['was created for its claim', 'pvc-1_shop_data', 'Bound', 1000],
  ['was exported from another cluster', 'pvc-1_shop_data', 'Released', undefined],
  ['reuses the directory of another claim', 'pvc-2_shop_data', 'Bound', undefined],
])('the time of provisioning tells whether a volume %s', (_, name, phase, expected) => {
  const annotations = { 'pv.kubernetes.io/provisioned-by': 'rancher.io/local-path' };
  const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions: [{ values: ['node'] }] }] } };
  const object = {
    metadata: { annotations, creationTimestamp: '1970-01-01T00:00:01Z' },
    spec: { hostPath: { path: `/var/local-path-provisioner/${name}` }, claimRef: { uid: '1' }, nodeAffinity },
    status: { phase },
  };
  const entry = { key: 'persistentvolumes/data', object } as unknown as StoreEntry;
  expect(listVolumeDirectories(new Map([[entry.key, entry]]), true)).toMatchObject([{ provisionedAtMs: expected }]);
});
