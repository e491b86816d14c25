import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { configMaps, secrets } from '../../client/resources.ts';
import { MemoryCluster, type Component } from '../../client/testing/idempotence/memory-cluster.ts';
import { create, remove, serveOnly, type Step } from '../../client/testing/idempotence/steps.ts';
import { managerOf } from '../testing/idempotence/controller-trial.ts';
import { usualOptions } from '../testing/idempotence/options.ts';

const collector: Component = managerOf(['garbage-collector-controller'], usualOptions());
const run = (cluster: MemoryCluster, seconds: number): Promise<void> =>
  cluster.run({ component: collector, seconds, others: () => undefined }, new FaultyRun('no files'));
const left = ({ server }: MemoryCluster): readonly string[] =>
  server.all(secrets).map(({ metadata: { namespace = '', name = '' } }) => `${namespace}/${name}`);

/** The collector cannot watch ConfigMaps here, as if the owner were too new to have been observed. */
function withOwner(): MemoryCluster {
  const cluster = new MemoryCluster();
  serveOnly(secrets, { ...configMaps, verbs: ['get'] })(cluster);
  create(configMaps, 'owner')(cluster);
  return cluster;
}

const ownedAs =
  (name: string, namespace: string, ownerName: string): Step =>
  (cluster) => {
    const uid = cluster.server.get(configMaps, 'default/owner')?.metadata.uid;
    const ownerReferences = [{ apiVersion: 'v1', kind: 'ConfigMap', name: ownerName, uid }];
    create(secrets, name, { metadata: { namespace, ownerReferences } })(cluster);
  };

test.each([
  ['another namespace', ownedAs('copied', 'a-copy', 'owner')],
  ['another name', ownedAs('copied', 'default', 'typo')],
])('deletes only the object whose owner reference is wrong: %s', async (_, addCopy) => {
  const cluster = withOwner();
  addCopy(cluster);
  ownedAs('right', 'default', 'owner')(cluster);
  cluster.clock.after(2000, () => ownedAs('later', 'default', 'owner')(cluster));
  await run(cluster, 10);
  expect(left(cluster)).toEqual(['default/right', 'default/later']);
});

test('deletes the dependents of an owner that was created and deleted unobserved', async () => {
  const cluster = withOwner();
  ownedAs('child', 'default', 'owner')(cluster);
  cluster.clock.after(5000, () => remove(configMaps, 'owner')(cluster));
  await run(cluster, 60);
  expect(left(cluster)).toEqual([]);
});
