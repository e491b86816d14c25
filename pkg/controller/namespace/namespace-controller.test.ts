import { configMaps, namespaces, pods } from '../../client/resources.ts';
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

test.each([
  [5, false],
  [1, true],
])('the content of a deleted namespace stays for %d s if fastTimers is %s', async (delaySeconds, fastTimers) => {
  const steps = { 10: remove(namespaces, 'default') };
  const runFor = (seconds: number): ReturnType<typeof runScript> =>
    runScript('namespace-controller', { steps, seconds, fastTimers });
  const before = await runFor(9 + delaySeconds);
  expect(before.server.get(pods, 'default/web')?.metadata).not.toHaveProperty('deletionTimestamp');
  expect(before.server.get(configMaps, 'default/one')).toBeDefined();
  const after = await runFor(12 + delaySeconds);
  expect(after.server.get(namespaces, 'default')).toBeUndefined();
});
