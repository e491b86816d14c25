import { customResourceDefinitions, deployments, pods, resourceQuotas } from '../../client/resources.ts';
import { change, create, inOrder, serveOnly } from '../../client/testing/idempotence/steps.ts';
import { runScript } from '../testing/virtual-cluster.ts';

const name = 'resourcequota-controller';
const counted = 'count/deployments.apps';
const start = inOrder(
  serveOnly(pods),
  change(resourceQuotas, 'few', { spec: { hard: { pods: '5', [counted]: '1' } } }),
);

test('a resource that does not exist has no usage', async () => {
  const { server } = await runScript(name, { steps: { 0: start } });
  expect(server.get(resourceQuotas, 'default/few')?.status.used).toEqual({ pods: '1' });
});

test('a resource is counted as soon as its CRD is installed', async () => {
  const install = inOrder(serveOnly(pods, deployments), create(customResourceDefinitions, 'deployments.apps'));
  const { server } = await runScript(name, { steps: { 0: start, 10: install } });
  expect(server.get(resourceQuotas, 'default/few')?.status.used).toEqual({ pods: '1', [counted]: '0' });
});
