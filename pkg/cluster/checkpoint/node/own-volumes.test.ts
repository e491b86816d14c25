import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { StoreEntry } from '../objects/object-store.ts';
import { listVolumeDirectories } from '../objects/pod-volumes.ts';
import { findOwnVolumes, type DiskLayout } from './own-volumes.ts';

const parent = temporaryDirectory('own-volumes-');
const root = path.join(parent, 'volumes');
const link = path.join(parent, 'link');

beforeAll(() => {
  for (const name of ['declared', 'provisioned', 'unnamed']) mkdirSync(path.join(root, name), { recursive: true });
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
  const disk = { roots: [root], foreignMounts: [], copiedAtMs: -Infinity, ...settings };
  const { paths } = await findOwnVolumes(disk, [
    { node: 'node', path: `${disk.roots[0]}/declared`, pods: [] },
    { node: 'node', path: `${disk.roots[0]}/provisioned`, pods: [], provisionedAtMs: 1000 },
  ]);
  expect(paths.map((volume) => path.basename(volume)).sort()).toEqual(expected);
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
  expect(listVolumeDirectories(new Map([[entry.key, entry]]))).toMatchObject([{ provisionedAtMs: expected }]);
});
