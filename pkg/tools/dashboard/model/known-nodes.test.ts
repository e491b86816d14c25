import { ClusterState } from '../../history/cluster-state.ts';
import { modelOf } from '../../diagnosis/model/model.ts';
import { knownNodes } from './known-nodes.ts';

function names(nodes: readonly string[], podNodes: readonly string[]): readonly string[] {
  const pod = (nodeName: string, i: number) => ({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `p${i}` },
    spec: { nodeName, containers: [] },
  });
  const cluster = new ClusterState([
    ...nodes.map((name) => [`nodes//${name}`, { apiVersion: 'v1', kind: 'Node', metadata: { name } }] as const),
    ...podNodes.map((name, i) => [`pods/default/p${i}`, pod(name, i)] as const),
  ]);
  return knownNodes(modelOf(cluster)).map(({ name }) => name);
}

test('takes node names from pods when nodes cannot be listed', () => {
  expect(names(['w1', 'w2'], ['w2'])).toEqual(['w1', 'w2']);
  expect(names([], ['w2', '', 'w1', 'w2'])).toEqual(['w1', 'w2']);
  expect(names([], [])).toEqual([]);
  expect(names(['w1'], ['deleted', 'w1'])).toEqual(['w1', 'deleted']);
});
