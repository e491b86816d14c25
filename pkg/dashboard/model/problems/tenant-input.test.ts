// A tenant chooses the text of events and the size of workloads, and an administrator's dashboard reads them.
import { World } from '../../../recording/history/cluster-state.ts';
import { modelOf } from '../model.ts';
import { troublesOf } from '../problems.ts';

const resources = { Pod: 'pods', Event: 'events', Node: 'nodes', StatefulSet: 'statefulsets.apps' };

function troubles(...objects: readonly (readonly [keyof typeof resources, object])[]) {
  const entries = objects.map(([kind, rest]) => {
    const namespace = kind === 'Node' ? '' : 'shop';
    const metadata = { name: 'web', namespace, uid: kind };
    return [`${resources[kind]}/${namespace}/web`, { apiVersion: 'v1', kind, metadata, ...rest }] as const;
  });
  return troublesOf(modelOf(new World(entries)));
}

const event = (kind: string, reason: string, message: string, fieldPath = '') =>
  [
    'Event',
    { involvedObject: { kind, namespace: 'shop', name: 'web', fieldPath }, reason, message, count: 9 },
  ] as const;

const exceeded = (amount: string) =>
  event('StatefulSet', 'FailedCreate', `exceeded quota: q, requested: ${amount}, used: pods=1, limited: pods=1`);

test('computes the quota for two billion replicas', () => {
  const [trouble] = troubles(['StatefulSet', { spec: { replicas: 2_000_000_000 } }], exceeded('pods=1'));
  expect(trouble?.command).toContain('"pods":"2000000001"');
});

test.each(['pods=many', 'pods'])('suggests no command for the quota message "%s"', (amount) => {
  const [trouble] = troubles(['StatefulSet', { spec: { replicas: 2 } }], exceeded(amount));
  expect(trouble).toMatchObject({ key: 'admission/statefulsets.apps/shop/web' });
  expect(trouble?.command).toBeUndefined();
});

test.each(['__proto__', 'constructor'])('ignores an event with the reason %s', (reason) => {
  expect(troubles(['Pod', { spec: { nodeName: 'web', containers: [] } }], event('Pod', reason, ''))).toEqual([]);
});

test('blames the container whose probe failed', () => {
  const containers = ['app', 'proxy'].map((name) => ({ name, readinessProbe: { tcpSocket: { port: 80 } } }));
  const failed = event('Pod', 'Unhealthy', 'Readiness probe failed: refused', 'spec.containers{proxy}');
  expect(troubles(['Pod', { spec: { nodeName: 'web', containers } }], failed)).toMatchObject([{ container: 'proxy' }]);
});

test('does not suggest uncordon for a pod that tolerates the cordon', () => {
  const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
  const [trouble] = troubles(
    ['Node', { spec: { unschedulable: true }, status: { allocatable: { pods: '10' } } }],
    ['Pod', { spec: { containers: [], tolerations: [{ operator: 'Exists' }] }, status: { conditions } }],
  );
  expect(trouble).toMatchObject({ key: 'no-machine/pods/shop/web' });
  expect(trouble?.command).toBeUndefined();
});
