import type { ApiObject } from '../../client/resource.ts';
import { ClusterState } from './cluster-state.ts';

const object = (kind: string): ApiObject => ({ apiVersion: 'v1', kind, metadata: { name: 'a' } });

test('a derived state shares the maps of unchanged resources', () => {
  const [pod, node, later] = [object('Pod'), object('Node'), object('Pod')];
  const first = new ClusterState([
    ['pods/default/a', pod],
    ['nodes//a', node],
  ]);
  const second = first.with([
    ['pods/default/a', later],
    ['pods/default/b', pod],
    ['pods/default/b', undefined],
  ]);
  expect([...first]).toEqual([
    ['pods/default/a', pod],
    ['nodes//a', node],
  ]);
  expect([...second.of('pods')]).toEqual([['pods/default/a', later]]);
  expect(second.of('nodes')).toBe(first.of('nodes'));
  expect(second.get('nodes//a')).toBe(node);
  expect(second.get('services/default/a')).toBeUndefined();
});
