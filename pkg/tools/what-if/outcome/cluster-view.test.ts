import { ClusterView, workloadOf } from './cluster-view.ts';

const object = (kind: string, name: string, owner?: string) => ({
  apiVersion: 'v1',
  kind,
  metadata: {
    name,
    namespace: 'shop',
    uid: name,
    ...(owner !== undefined && {
      ownerReferences: [{ apiVersion: 'apps/v1', kind: 'ReplicaSet', name: owner, uid: owner, controller: true }],
    }),
  },
});

const viewOf = (...objects: object[]) =>
  new ClusterView(new Map([['all', { items: new Map(objects.map((one, key) => [key, { object: one }])) }]]) as never);

test('a pod belongs to its top-level controller', () => {
  const view = viewOf(object('ReplicaSet', 'web-1', 'web'), object('Deployment', 'web'));
  expect(workloadOf(object('Pod', 'p', 'web-1'), [view])).toEqual({
    kind: 'Deployment',
    namespace: 'shop',
    name: 'web',
  });
});

test('a pod whose owners form a cycle belongs to its direct controller', () => {
  const view = viewOf(object('ReplicaSet', 'a', 'b'), object('ReplicaSet', 'b', 'a'));
  expect(workloadOf(object('Pod', 'p', 'a'), [view])).toEqual({ kind: 'ReplicaSet', namespace: 'shop', name: 'a' });
});
