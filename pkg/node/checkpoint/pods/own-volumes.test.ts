import { mkdirSync, symlinkSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { StoreEntry } from '../../../cluster/checkpoint/stored/object-store.ts';
import { listVolumeDirectories } from '../objects/volume-directories.ts';
import { readNodeRoles } from './node-paths.ts';
import { findForeignVolumes, findOwnVolumes, type DiskLayout } from './own-volumes.ts';

const parent = temporaryDirectory('own-volumes-');
const root = path.join(parent, 'volumes');
const data = path.join(parent, 'data');
const ownDisk: DiskLayout = {
  roots: [root],
  roles: readNodeRoles(),
  foreignMounts: [],
  readOnlyMounts: [],
  copiedAtMs: -Infinity,
};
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

const withRest = { volumes: [], rest: { root: path.join(parent, 'rest'), skipped: [] } };

test("a volume outside the default StorageClass is the cluster's, together with one inside it", async () => {
  const { paths } = await findOwnVolumes({ ...ownDisk, roots: [] }, named(data, `${data}/inner`, `${parent}/missing`));
  expect(paths).toEqual([data, `${parent}/missing`]);
});

test('a directory that a test has mounted is restored only if the checkpoint has a record of it', async () => {
  const disk = { ...ownDisk, roots: [] };
  expect((await findOwnVolumes(disk, named(data), withRest)).paths).toEqual([data]);
  expect((await findOwnVolumes(disk, named(data), { volumes: [] })).paths).toEqual([]);
  const skipping = { ...withRest, rest: { ...withRest.rest, skipped: [data] } };
  expect((await findOwnVolumes(disk, named(`${data}/inner`), skipping)).paths).toEqual([]);
});

test('a directory is restored around what has the label, a copy of its own, or a mount of the host', async () => {
  const disk = { ...ownDisk, foreignMounts: [`${parent}/host`] };
  const volumes = [...named(parent), { path: `${parent}/kept`, pods: [], isExcluded: true }];
  const saved = { ...withRest, volumes: [`${data}/inner`] };
  const { paths, unrestorable } = await findOwnVolumes(disk, volumes, saved);
  expect(paths.filter((each) => !each.startsWith(root)).sort()).toEqual([`${data}/inner`, link]);
  expect(unrestorable).toEqual([`${parent}/host`]);
});

test.each([
  ['/etc/my-application', ['/etc/my-application'], []],
  ['/etc/kubernetes/manifests', [], ['/etc/kubernetes/manifests']],
  ['/usr/bin', [], ['/usr/bin']],
  ['/var/lib/etcd', [], ['/var/lib/etcd']],
  ['/var/lib/kubelet/pods', [], []],
  ['/sys/fs/bpf', [], []],
])('a test that mounts %s gets %j restored, and must not write to %j', async (mounted, restored, watched) => {
  const { paths, unrestorable } = await findOwnVolumes({ ...ownDisk, roots: [] }, named(mounted), withRest);
  expect(paths).toEqual(restored);
  expect(unrestorable).toEqual(watched);
});

test("a mount of the whole node restores nothing of the node's own", async () => {
  const { paths, unrestorable } = await findOwnVolumes({ ...ownDisk, roots: [] }, named('/'), withRest);
  expect(paths).toContain('/tmp');
  expect(paths.filter((each) => /^\/(etc|usr|run|proc|dev|var\/lib\/(kubelet|containerd))(\/|$)/.test(each))).toEqual(
    [],
  );
  expect(unrestorable).toContain('/etc/kubernetes');
});

test('a volume with the label is left alone', async () => {
  const volumes = [{ path: `${root}/declared`, pods: [], isExcluded: true }];
  const { paths } = await findOwnVolumes(ownDisk, volumes, { volumes: [`${root}/declared`] });
  expect(paths).not.toContain(`${root}/declared`);
});

test.each<[string, Partial<DiskLayout>, boolean]>([
  [data, {}, false],
  [`${parent}/missing`, {}, false],
  [`${root}/declared/part`, {}, false],
  [data, { foreignMounts: [parent], readOnlyMounts: [parent] }, false],
  [data, { foreignMounts: [parent] }, true],
  [`${root}/declared/part`, { foreignMounts: [`${root}/declared/part`] }, true],
  [root, {}, true],
  ...['/var', '/tmp', '/etc/ssl'].map((directory): [string, Partial<DiskLayout>, boolean] => [directory, {}, false]),
  ...['/etc/kubernetes', '/usr/bin', '/dev/loop0', '/var/lib/coxswain/volumes'].map(
    (directory): [string, Partial<DiskLayout>, boolean] => [directory, {}, true],
  ),
])('whether a checkpoint refuses a PersistentVolume, case %#', async (directory, settings, isForeign) => {
  const volume = { path: directory, pods: [], requiredBy: { kind: 'PersistentVolume', name: 'data' } as const };
  expect(await findForeignVolumes({ ...ownDisk, ...settings }, [volume])).toHaveLength(isForeign ? 1 : 0);
});

test.each([
  [data, true],
  ['/var/lib/containerd', true],
  ['/run/containerd/containerd.sock', false],
  ['/etc/cni/net.d', false],
])('a checkpoint refuses a pod that can write to %s: %s', async (directory, isForeign) => {
  const disk = { ...ownDisk, foreignMounts: [parent] };
  expect(await findForeignVolumes(disk, named(directory))).toHaveLength(isForeign ? 1 : 0);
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
