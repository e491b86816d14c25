import { controllerOf } from '../../api/meta/accessors.ts';
import { ClientError } from '../../client/client-error.ts';
import type { ApiObject, Resource } from '../../client/resource.ts';
import { pods, replicaSets, replicationControllers } from '../../client/resources.ts';
import type { ReplicaSet } from '../../generated/types/apps-v1.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { controllerReferenceTo, PodControl } from '../pod-control.ts';
import { ControllerRig, withRig } from '../testing/rig.ts';
import { replicaSetController } from './replicaset-controller.ts';
import { replicationController } from './replication-controller.ts';

const labels = { app: 'web' };
const template = { metadata: { labels }, spec: { containers: [{ name: 'c', image: 'nginx' }] } };

function pod(name: string, phase: string, metadata: object): Pod {
  const { spec } = template;
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { namespace: 'x', name, ...metadata },
    spec,
    status: { phase },
  } as Pod;
}

test.each([
  ['ReplicaSet', 'apps/v1', replicaSets, replicaSetController, { matchLabels: labels }],
  ['ReplicationController', 'v1', replicationControllers, replicationController, labels],
])('a %s adopts and releases only active pods', async (kind, apiVersion, resource, controller, selector) => {
  const rig = new ControllerRig();
  try {
    const owners = resource as unknown as Resource<ApiObject>;
    const spec = { replicas: 1, selector, template };
    rig.server.seed(owners, {
      apiVersion,
      kind,
      metadata: { namespace: 'x', name: 'web' },
      spec,
      status: {},
    } as ApiObject);
    const relabelled = { labels: { app: 'other' }, ownerReferences: rig.server.all(owners).map(controllerReferenceTo) };
    for (const phase of ['Running', 'Succeeded', 'Failed']) {
      rig.server.seed(pods, pod(`orphan-${phase.toLowerCase()}`, phase, { labels }));
      rig.server.seed(pods, pod(`relabelled-${phase.toLowerCase()}`, phase, relabelled));
    }
    const deletionTimestamp = '2020-01-01T00:00:00Z';
    rig.server.seed(pods, pod('relabelled-terminating', 'Running', { ...relabelled, deletionTimestamp }));

    await rig.start(controller);
    await rig.until('the status is written', () =>
      JSON.stringify(rig.server.all(owners)).includes('observedGeneration'),
    );
    const owned = rig.server.all(pods).filter((each) => controllerOf(each) !== undefined);
    expect(owned.map(({ metadata }) => metadata.name).sort()).toEqual([
      'orphan-running',
      'relabelled-failed',
      'relabelled-succeeded',
      'relabelled-terminating',
    ]);
  } finally {
    await rig.end();
  }
});

test('a ReplicaSet that is being deleted no longer reports that it cannot create pods', async () => {
  await withRig([replicaSetController], async (rig) => {
    rig.server.seed(replicaSets, {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { namespace: 'x', name: 'web', deletionTimestamp: '2020-01-01T00:00:00Z', finalizers: ['a/b'] },
      spec: { replicas: 1, selector: { matchLabels: labels }, template },
      status: { replicas: 0, conditions: [{ type: 'ReplicaFailure', status: 'True', reason: 'FailedCreate' }] },
    } as unknown as ReplicaSet);
    const conditions = (): readonly unknown[] => rig.server.get(replicaSets, 'x/web')?.status.conditions ?? [];
    await rig.until('the condition is removed', () => conditions().length === 0);
  });
});

test('a ReplicaSet in a terminating namespace does not ask for a pod again at each event', async () => {
  const details = { causes: [{ reason: 'NamespaceTerminating' }] };
  const rejection = new ClientError('forbidden', 'terminating', { status: 403, reason: 'Forbidden', details });
  const create = jest.spyOn(PodControl.prototype, 'create').mockRejectedValue(rejection);
  await withRig([replicaSetController], async (rig) => {
    rig.server.seed(replicaSets, {
      apiVersion: 'apps/v1',
      kind: 'ReplicaSet',
      metadata: { namespace: 'x', name: 'web' },
      spec: { replicas: 5, selector: { matchLabels: labels }, template },
      status: { replicas: 0 },
    } as ReplicaSet);
    await rig.until('a pod is requested', () => create.mock.calls.length > 0);
    rig.server.seed(pods, pod('orphan', 'Running', { labels }));
    await rig.until('the pod is counted', () => rig.server.get(replicaSets, 'x/web')?.status.replicas === 1);
    expect(create).toHaveBeenCalledTimes(1);
  }).finally(() => create.mockRestore());
});
