// A tenant chooses the text of events and the size of workloads, and an administrator's dashboard reads them.
import { ClusterState } from '../../history/cluster-state.ts';
import { modelOf } from '../model/model.ts';
import { problemsOf } from '../problems.ts';

const resources = { Pod: 'pods', Event: 'events', Node: 'nodes', StatefulSet: 'statefulsets.apps' };

function problems(...objects: readonly (readonly [keyof typeof resources, object])[]) {
  const entries = objects.map(([kind, rest]) => {
    const namespace = kind === 'Node' ? '' : 'shop';
    const metadata = { name: 'web', namespace, uid: kind };
    return [`${resources[kind]}/${namespace}/web`, { apiVersion: 'v1', kind, metadata, ...rest }] as const;
  });
  return problemsOf(modelOf(new ClusterState(entries)), { now: 3_600_000 });
}

const event = (kind: string, reason: string, message: string, fieldPath = '') =>
  [
    'Event',
    { involvedObject: { kind, namespace: 'shop', name: 'web', fieldPath }, reason, message, count: 9 },
  ] as const;

const exceeded = (amount: string) =>
  event('StatefulSet', 'FailedCreate', `exceeded quota: q, requested: ${amount}, used: pods=1, limited: pods=1`);

test('computes the quota for two billion replicas', () => {
  const [problem] = problems(['StatefulSet', { spec: { replicas: 2_000_000_000 } }], exceeded('pods=1'));
  expect(problem?.suggestion).toContain('"pods":"2000000001"');
});

test.each(['pods=many', 'pods'])('suggests no command for the quota message "%s"', (amount) => {
  const [problem] = problems(['StatefulSet', { spec: { replicas: 2 } }], exceeded(amount));
  expect(problem).toMatchObject({ key: 'admission/statefulsets.apps/shop/web' });
  expect(problem?.command ?? problem?.suggestion).toBeUndefined();
});

test.each(['__proto__', 'constructor'])('ignores an event with the reason %s', (reason) => {
  expect(problems(['Pod', { spec: { nodeName: 'web', containers: [] } }], event('Pod', reason, ''))).toEqual([]);
});

test('blames the container whose probe failed', () => {
  const containers = ['app', 'proxy'].map((name) => ({ name, readinessProbe: { tcpSocket: { port: 80 } } }));
  const failed = event('Pod', 'Unhealthy', 'Readiness probe failed: refused', 'spec.containers{proxy}');
  const containerStatuses = containers.map(({ name }) => ({ name, ready: false, state: { running: {} } }));
  const pod = { spec: { nodeName: 'web', containers }, status: { containerStatuses } };
  expect(problems(['Pod', pod], failed)).toMatchObject([{ container: 'proxy' }]);
});

test('does not suggest uncordon for a pod that tolerates the cordon', () => {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
  const [problem] = problems(
    ['Node', { spec: { unschedulable: true }, status: { allocatable: { pods: '10' } } }],
    ['Pod', { spec: { containers: [], tolerations: [{ operator: 'Exists' }] }, status: { conditions } }],
  );
  expect(problem).toMatchObject({ key: 'unschedulable/pods/shop/web' });
  expect(problem?.command ?? problem?.suggestion).toBeUndefined();
});
