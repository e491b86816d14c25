import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { apply, eventually, json, kubectl, clusterNode, readyPods, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('shared');

const folders = '/var/lib/coxswain/volumes';
const labels = '{test: snapshots}';

const snapshotOf = (name: string, more = ''): string => `apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: {name: ${name}, labels: ${labels}}
spec: {source: {persistentVolumeClaimName: rows}${more}}
---
`;

/** Returns a PVC, and a pod that uses it and may run on any node. */
const podWithClaim = (name: string, source = ''): string => `apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: ${name}, labels: ${labels}}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}${source}}
---
apiVersion: v1
kind: Pod
metadata: {name: ${name}, labels: {test: snapshots, run: ${name}}}
spec:
  terminationGracePeriodSeconds: 1
  containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"], volumeMounts: [{name: v, mountPath: /v}]}]
  volumes: [{name: v, persistentVolumeClaim: {claimName: ${name}}}]
---
`;

interface Snapshot {
  readonly metadata: { readonly uid: string };
  readonly status?: { readonly readyToUse?: boolean; readonly restoreSize?: string; readonly creationTime?: string };
}
const ready = async (name: string): Promise<Snapshot> =>
  eventually(
    `snapshot ${name} is ready`,
    () => json<Snapshot>('get', 'volumesnapshot', name),
    ({ status }) => status?.readyToUse === true,
  );
const field = (kind: string, name: string, path: string): Promise<string> =>
  kubectl('get', kind, name, '-o', `jsonpath={${path}}`);
const write = (pod: string, text: string): Promise<string> =>
  kubectl('exec', pod, '--', 'sh', '-c', `echo ${text} > /v/rows`);
const read = (pod: string): Promise<string> => kubectl('exec', pod, '--', 'cat', '/v/rows');

beforeAll(async () => {
  await apply(podWithClaim('rows'));
  await readyPods('run=rows', 1);
  await write('rows', 'first');
});

afterAll(async () => {
  const all = 'pod,pvc,volumesnapshot';
  await tryKubectl(['delete', all, '-l', 'test=snapshots', '--ignore-not-found', '--grace-period=1']);
});

test("a snapshot has the PVC's data, and new PVCs can be populated from the snapshot or from the PVC", async () => {
  await apply(snapshotOf('before'));
  expect((await ready('before')).status).toMatchObject({
    restoreSize: '1Gi',
    creationTime: expect.stringMatching(/^20\d\d-/),
  });
  await write('rows', 'second');
  await apply(
    podWithClaim('restored', ', dataSource: {apiGroup: snapshot.storage.k8s.io, kind: VolumeSnapshot, name: before}') +
      podWithClaim('clone', ', dataSource: {kind: PersistentVolumeClaim, name: rows}'),
  );
  await readyPods('run in (restored,clone)', 2);
  expect([await read('rows'), await read('restored'), await read('clone')]).toEqual([
    'second\n',
    'first\n',
    'second\n',
  ]);
  const node = await field('pod', 'rows', '.spec.nodeName');
  expect([await field('pod', 'restored', '.spec.nodeName'), await field('pod', 'clone', '.spec.nodeName')]).toEqual([
    node,
    node,
  ]);
});

test('a deleted snapshot is removed from the disk; a retained one stays and can be bound again', async () => {
  const node = clusterNode(await field('pod', 'rows', '.spec.nodeName'));
  const exists = async ({ metadata }: Snapshot): Promise<boolean> =>
    (await node.exec(['test', '-e', `${folders}/snapshot-${metadata.uid}/rows`])).code === 0;
  await apply(`apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotClass
metadata: {name: kept, labels: ${labels}}
driver: coxswain.local/folder
deletionPolicy: Retain
---
${snapshotOf('passing')}${snapshotOf('kept', ', volumeSnapshotClassName: kept')}`);
  const [passing, kept] = [await ready('passing'), await ready('kept')];
  expect([await exists(passing), await exists(kept)]).toEqual([true, true]);
  await kubectl('delete', 'volumesnapshot', 'passing', 'kept');
  expect([await exists(passing), await exists(kept)]).toEqual([false, true]);
  const handle = await field('volumesnapshotcontent', `snapcontent-${kept.metadata.uid}`, '.status.snapshotHandle');
  await kubectl('delete', 'volumesnapshotcontent', `snapcontent-${kept.metadata.uid}`);
  await apply(`apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshotContent
metadata: {name: found}
spec:
  driver: coxswain.local/folder
  deletionPolicy: Delete
  source: {snapshotHandle: ${handle}}
  volumeSnapshotRef: {name: again, namespace: default}
---
apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: {name: again, labels: ${labels}}
spec: {source: {volumeSnapshotContentName: found}}
`);
  await ready('again');
  await kubectl('delete', 'volumesnapshot', 'again');
  expect(await exists(kept)).toBe(false);
  await kubectl('delete', 'volumesnapshotclass', 'kept');
});

test('the API rejects what the published validation rules reject', async () => {
  const manifest = `apiVersion: snapshot.storage.k8s.io/v1
kind: VolumeSnapshot
metadata: {name: both}
spec: {source: {persistentVolumeClaimName: a, volumeSnapshotContentName: b}}
`;
  expect((await tryKubectl(['apply', '-f', '-'], manifest)).stderr).toContain(
    'exactly one of volumeSnapshotContentName and persistentVolumeClaimName must be set',
  );
});
