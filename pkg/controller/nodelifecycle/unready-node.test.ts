import { isPodReady } from '../../api/pod.ts';
import { events, nodes, pods } from '../../client/resources.ts';
import { change } from '../../client/testing/idempotence/steps.ts';
import { runScript } from '../testing/virtual-cluster.ts';

const name = 'node-lifecycle-controller';

test.each(['False', 'Unknown'])('the pods of a node that reports Ready=%s stay ready', async (status) => {
  const conditions = [{ type: 'Ready', status, reason: 'KubeletNotReady' }];
  const { server } = await runScript(name, { steps: { 10: change(nodes, 'node-2', { status: { conditions } }) } });
  expect(server.get(nodes, 'node-2')?.spec.taints).toHaveLength(2);
  expect(server.all(pods).map(isPodReady)).toEqual([true]);
  expect(server.all(events).map(({ reason }) => reason)).not.toContain('NodeNotReady');
});

test('the pods of a node without heartbeats are marked as not ready', async () => {
  const { server } = await runScript(name, { seconds: 100 });
  expect(server.all(pods).map(isPodReady)).toEqual([false]);
  expect(server.all(events).map(({ message }) => message)).toContain('Node node-2 status is now: NodeNotReady');
});

test('the beta labels follow the stable ones', async () => {
  const stable = { 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'arm64' };
  const labels = { ...stable, 'beta.kubernetes.io/os': 'other' };
  const { server } = await runScript(name, { steps: { 0: change(nodes, 'node-2', { metadata: { labels } }) } });
  expect(server.get(nodes, 'node-2')?.metadata.labels).toEqual({
    ...stable,
    'beta.kubernetes.io/os': 'linux',
    'beta.kubernetes.io/arch': 'arm64',
  });
});
