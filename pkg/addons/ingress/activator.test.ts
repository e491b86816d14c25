import type { Resource } from '../../client/resource.ts';
import { customResourceDefinitions, deployments, ingressClasses, ingresses } from '../../client/resources.ts';
import { runTrial } from '../../client/testing/idempotence/conflicts.ts';
import { MemoryCluster } from '../../client/testing/idempotence/memory-cluster.ts';
import { create, type Step } from '../../client/testing/idempotence/steps.ts';
import { kindRow } from '../../client/testing/kind-row.ts';
import { gatewayClasses, gateways } from './gateway/types.ts';
import { activator, unusedAddOn } from './testing/activator-trial.ts';

/** Runs the activator, and takes the step ten seconds later. */
async function run(start: Step, step: Step) {
  const cluster = new MemoryCluster([gatewayClasses, gateways].map((row) => kindRow(row as Resource)));
  start(cluster);
  cluster.clock.after(10_000, () => step(cluster));
  await runTrial(cluster, activator, { start });
  return { server: cluster.server, deployment: cluster.server.get(deployments, 'kube-system/ingress') };
}
const gateway = (gatewayClassName: string): Step => create(gateways, 'web', { spec: { gatewayClassName } });

test('an unused controller has no pod, but its Gateway API is installed and its class is accepted', async () => {
  const { server, deployment } = await run(unusedAddOn(), gateway('istio'));
  expect(deployment?.spec.replicas).toBe(0);
  expect(server.all(customResourceDefinitions)).not.toEqual([]);
  expect(server.all(gatewayClasses)).toMatchObject([
    { status: { conditions: [{ type: 'Accepted', status: 'True' }] } },
  ]);
});

test.each([
  ['an Ingress', create(ingresses, 'web', { spec: {} })],
  ['a Gateway', gateway('coxswain')],
  ['another IngressClass', create(ingressClasses, 'nginx', { spec: {} })],
])('%s starts the controller for good', async (_, step) => {
  const { deployment } = await run(unusedAddOn(), step);
  expect([deployment?.spec.replicas, deployment?.metadata.annotations ?? {}]).toEqual([1, {}]);
});

test('a controller that the user has scaled to zero stays stopped', async () => {
  const { server, deployment } = await run(unusedAddOn({}), create(ingresses, 'web', { spec: {} }));
  expect(deployment?.spec.replicas).toBe(0);
  expect(server.requests.filter((request) => !request.endsWith('/deployments'))).toEqual([]);
});
