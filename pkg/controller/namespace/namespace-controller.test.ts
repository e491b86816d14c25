import { configMaps, namespaces } from '../../client/resources.ts';
import { change, inOrder, remove, type Step } from '../../client/testing/idempotence/steps.ts';
import { runScript } from '../testing/virtual-cluster.ts';

test('a namespace that was stuck for long goes within seconds of its last finalizer', async () => {
  const hold = (finalizers: readonly string[]): Step => change(configMaps, 'one', { metadata: { finalizers } });
  const steps = { 0: inOrder(hold(['example.com/hold']), remove(namespaces, 'default')), 1000: hold([]) };
  const stuck = await runScript('namespace-controller', { steps, seconds: 999 });
  expect(stuck.server.get(namespaces, 'default')).toBeDefined();
  const released = await runScript('namespace-controller', { steps, seconds: 1010 });
  expect(released.server.get(namespaces, 'default')).toBeUndefined();
});

async function existsAfter(seconds: number, manager: string, labels = {}): Promise<boolean> {
  const metadata = { labels, managedFields: [{ manager }] };
  const steps = { 0: inOrder(change(namespaces, 'default', { metadata }), remove(namespaces, 'default')) };
  const { server } = await runScript('namespace-controller', { steps, seconds });
  return server.get(namespaces, 'default') !== undefined;
}

test.each([
  ['kubectl', {}],
  ['kubectl-client-side-apply', {}],
  ['kubectl-create', { app: 'web' }],
])('a namespace from a manifest of %s gives "kubectl delete -f" five seconds', async (manager, labels) => {
  expect(await existsAfter(3, manager, labels)).toBe(true);
  expect(await existsAfter(7, manager, labels)).toBe(false);
});

test.each(['kubectl-create', 'operator'])('another namespace of %s goes at once', async (manager) => {
  expect(await existsAfter(3, manager)).toBe(false);
});
