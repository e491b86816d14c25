import { formatTime } from '../../../api/meta/time.ts';
import { MemoryStorage } from '../../../apiserver/storage/memory-storage.ts';
import type { JsonObject } from '../../../base/json.ts';
import { withoutElapsedTime } from './elapsed-time.ts';
import { MemoryObjectStore } from './memory-store.ts';

const takenAtMs = Date.parse('2027-01-01T00:00:00Z');
const dayMs = 24 * 3_600_000;
const before = formatTime(takenAtMs - 10_000);
const dayLater = formatTime(takenAtMs - 10_000 + dayMs);

/** Returns the object as a rollback after `elapsedMs` restores it. Its key is COLLECTION/kube-system/NAME. */
async function restore(collection: string, object: JsonObject, elapsedMs: number) {
  const storage = new MemoryStorage();
  const resource = { name: collection, group: '', kind: '', namespaced: true, storageVersion: 'v1' };
  const name = 'bootstrap-token-abcdef';
  storage.overwrite({ ...resource, prefix: `/registry/${collection}` }, { namespace: 'kube-system', name }, object);
  const node = { metadata: {}, spec: { taints: [{ effect: 'NoExecute' }] } };
  if (collection === 'pods')
    storage.overwrite(
      { ...resource, namespaced: false, prefix: '/registry/minions' },
      { namespace: '', name: 'tainted' },
      node,
    );
  const saved = await new MemoryObjectStore(storage).read();
  return withoutElapsedTime(saved, takenAtMs, takenAtMs + elapsedMs).get(`${collection}/kube-system/${name}`)?.object;
}

const taint = (timeAdded: string) => ({ effect: 'NoExecute', timeAdded });
const finishedJob = (time: string) => ({
  status: { completionTime: time, conditions: [{ type: 'Complete', status: 'True', lastTransitionTime: time }] },
});
const rollout = (reason: string, lastUpdateTime: string) => ({
  spec: { progressDeadlineSeconds: 600 },
  status: { conditions: [{ type: 'Progressing', reason, lastUpdateTime }] },
});
const approvedRequest = (lastUpdateTime: string) => ({
  status: { conditions: [{ type: 'Approved', lastUpdateTime }] },
});
const token = (time: string) => ({ type: 'bootstrap.kubernetes.io/token', data: { expiration: btoa(time) } });

test.each<[string, string, (time: string) => JsonObject]>([
  ['the TTL of a Job', 'jobs', (time) => ({ spec: { ttlSecondsAfterFinished: 50 }, ...finishedJob(time) })],
  ['the deadline of a Job', 'jobs', (startTime) => ({ spec: { activeDeadlineSeconds: 50 }, status: { startTime } })],
  ['the deadline of a rollout', 'deployments', (time) => rollout('ReplicaSetUpdated', time)],
  ['the taint of a node', 'minions', (time) => ({ spec: { taints: [taint(time)] } })],
  ['the taint of a rule', 'devicetaintrules', (time) => ({ spec: { taint: taint(time) } })],
  ['the taint of a device', 'resourceslices', (time) => ({ spec: { devices: [{ taints: [taint(time)] }] } })],
  [
    'the arrival of a pod on a tainted node',
    'pods',
    (lastTransitionTime) => ({
      spec: { nodeName: 'tainted' },
      status: { conditions: [{ type: 'PodScheduled', lastTransitionTime }] },
    }),
  ],
  ['an approved CSR', 'certificatesigningrequests', approvedRequest],
  ['a pending CSR', 'certificatesigningrequests', (creationTimestamp) => ({ metadata: { creationTimestamp } })],
  ['a bootstrap token', 'secrets', token],
])('%s moves with the time', async (_, collection, objectAt) => {
  expect(await restore(collection, { metadata: {}, ...objectAt(before) }, dayMs)).toMatchObject(objectAt(dayLater));
});

test.each<[string, string, JsonObject]>([
  ['a Job without a TTL', 'jobs', { spec: {}, ...finishedJob(before) }],
  ['a finished rollout', 'deployments', rollout('NewReplicaSetAvailable', before)],
  ['a CSR that is far from its removal', 'certificatesigningrequests', approvedRequest(before)],
  ['a token that is far from its expiry', 'secrets', token(dayLater)],
])('%s keeps its times', async (_, collection, object) => {
  expect(await restore(collection, { metadata: {}, ...object }, 60_000)).toMatchObject(object);
});
