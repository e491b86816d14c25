import type { ApiObject } from '../../client/resource.ts';
import { authorOf } from './author.ts';

interface Parts {
  readonly manager?: string;
  readonly owner?: string;
  readonly generation?: number;
  readonly node?: string;
  readonly deleted?: boolean;
}

const object = ({ manager, owner, generation = 1, node, deleted }: Parts): ApiObject =>
  ({
    apiVersion: 'v1',
    kind: 'Any',
    metadata: {
      name: 'x',
      generation,
      ...(manager !== undefined && { managedFields: [{ manager, time: `2026-12-24T12:00:0${generation}Z` }] }),
      ...(owner !== undefined && { ownerReferences: [{ kind: owner, name: 'o', uid: 'o', controller: true }] }),
      ...(deleted && { deletionTimestamp: '2026-12-24T12:00:00Z' }),
    },
    spec: { ...(node !== undefined && { nodeName: node }) },
  }) as unknown as ApiObject;

const manager = 'kube-controller-manager';

describe('authorOf', () => {
  test.each([
    ['pods/default/x', undefined, object({ manager, owner: 'ReplicaSet' }), 'controller ReplicaSet controller'],
    [
      'replicasets.apps/default/x',
      undefined,
      object({ manager, owner: 'Deployment' }),
      'controller Deployment controller',
    ],
    [
      'replicasets.apps/default/x',
      object({ manager, owner: 'Deployment' }),
      object({ manager, owner: 'Deployment', generation: 2 }),
      'controller Deployment controller',
    ],
    ['deployments.apps/default/x', undefined, object({ manager: 'kubectl-create' }), 'person kubectl-create'],
    ['pods/default/x', object({}), object({ node: 'worker-1' }), 'scheduler Scheduler'],
    ['pods/default/x', object({ node: 'worker-1', deleted: true }), undefined, 'node worker-1'],
    ['pods/default/x', object({ node: 'w1' }), object({ node: 'w1', manager: 'kubelet' }), 'node w1'],
    ['deployments.apps/default/x', object({}), undefined, 'server '],
  ])('infers %s from the object', (id, before, after, expected) => {
    const { role, name } = authorOf(id, before, after);
    expect(`${role} ${name}`).toBe(expected);
  });

  test('prefers the writer that the server reports', () => {
    const writer = { revision: 3, at: 0, user: 'kubernetes-admin', agent: 'kubectl' };
    expect(authorOf('deployments.apps/default/x', object({}), undefined, writer)).toEqual({
      role: 'person',
      name: 'kubernetes-admin',
    });
  });
});
