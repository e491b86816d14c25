import type { JsonObject } from '../../../base/json.ts';
import type { Snapshot } from '../../../libraries/embedded/core-types.ts';
import { stateOfObjects } from '../../../libraries/saved-state/state-of-objects.ts';
import { ClusterView } from '../outcome/cluster-view.ts';
import { idleControllers } from './idle-controllers.ts';

const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'c', image: 'nginx' }] } };
const selector = { matchLabels: { app: 'web' } };

function deployment(replicas: number, status: object): JsonObject {
  const metadata = { name: 'web', namespace: 'default', uid: 'd', generation: 2 };
  const spec = { replicas, selector, template };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata, spec, status } as unknown as JsonObject;
}

function replicaSet(name: string, replicas: number): JsonObject {
  const owner = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'd', controller: true };
  const metadata = { name, namespace: 'default', uid: name, ownerReferences: [owner] };
  return {
    apiVersion: 'apps/v1',
    kind: 'ReplicaSet',
    metadata,
    spec: { replicas, selector, template },
  } as unknown as JsonObject;
}

function autoscaler(maxReplicas: number): JsonObject {
  const scaleTargetRef = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web' };
  const metadata = { name: 'web', namespace: 'default', uid: 'h' };
  return {
    apiVersion: 'autoscaling/v2',
    kind: 'HorizontalPodAutoscaler',
    metadata,
    spec: { scaleTargetRef, maxReplicas },
  } as unknown as JsonObject;
}

function claim(metadata: object): JsonObject {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'c', namespace: 'default', uid: 'c', ...metadata },
    spec,
  } as unknown as JsonObject;
}

const quota = {
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'q', namespace: 'default', uid: 'q' },
  spec: {},
};
const done = { observedGeneration: 2, replicas: 2, updatedReplicas: 2 };
const rested = [deployment(2, done), replicaSet('new', 2), replicaSet('old', 0)];
const ownerPod = { apiVersion: 'v1', kind: 'Pod', name: 'p', uid: 'p' };

const idle = (command: string, objects: readonly JsonObject[]): readonly string[] => {
  const { snapshot } = stateOfObjects(objects, 0) as { readonly snapshot: Snapshot };
  return idleControllers(command.split(' '), new ClusterView(snapshot));
};

test('the Deployment and quota controllers are idle when only pods move', () => {
  expect(idle('drain w1', rested)).toContain('deployment-controller');
  expect(idle('upgrade', [...rested, autoscaler(2), claim({})])).toContain('resourcequota-controller');
  expect(idle('upgrade', [...rested, quota as unknown as JsonObject])).not.toContain('resourcequota-controller');
});

test.each([
  ['another command', 'scale deployment/web --replicas=3', rested],
  [
    'a rollout that has not begun',
    'drain w1',
    [deployment(2, { ...done, observedGeneration: 1 }), replicaSet('new', 2)],
  ],
  ['a rollout under way', 'drain w1', [deployment(2, done), replicaSet('new', 2), replicaSet('old', 1)]],
  ['a size that its pods do not have', 'drain w1', [deployment(3, done), replicaSet('new', 2)]],
  ['an autoscaler that wants fewer', 'drain w1', [...rested, autoscaler(1)]],
  ['a claim that goes with its pod', 'drain w1', [...rested, claim({ ownerReferences: [ownerPod] })]],
  [
    'an object that is being deleted',
    'drain w1',
    [...rested, claim({ deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['a/b'] })],
  ],
])('%s: all controllers run', (_, command, objects) => {
  expect(idle(command, objects)).toEqual([]);
});
