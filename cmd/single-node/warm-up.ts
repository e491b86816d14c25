/**
 * Runs the code of a start and of a first pod, so that V8's code cache holds it. The build of the nodes has no root
 * privileges and no container runtime, so the control plane is the real one and its node is simulated.
 */
import { SystemClock } from '../../pkg/base/clock.ts';
import { silentLogger } from '../../pkg/base/log.ts';
import { SystemRandom } from '../../pkg/base/random.ts';
import type { ApiClient, ClientDependencies } from '../../pkg/client/api-client.ts';
import { connectClient } from '../../pkg/client/connect-client.ts';
import { parseKubeconfig } from '../../pkg/client/kubeconfig.ts';
import { deployments, services } from '../../pkg/client/resources.ts';
import { watchUntil } from '../../pkg/client/watch-until.ts';
import { createMetricsServer } from '../../pkg/node/quick/add-ons.ts';
import { grantNodeNetwork, nodeKubeconfig } from '../../pkg/node/quick/node-credentials.ts';
import { adminKubeconfig } from '../../pkg/libraries/embedded/admin-kubeconfig.ts';
import { startControlPlane } from '../../pkg/libraries/embedded/control-plane.ts';
import { createIdentity } from '../../pkg/libraries/embedded/identity.ts';
import { ObjectPacker } from '../../pkg/libraries/saved-state/packed-objects.ts';

const address = '127.0.0.1';
const timeoutMs = 60_000;

async function runWorkload(client: ApiClient, deps: ClientDependencies): Promise<void> {
  const key = { namespace: 'default', name: 'web' };
  const labels = { app: key.name };
  const template = { metadata: { labels }, spec: { containers: [{ name: 'main', image: 'nginx' }] } };
  await client.create(deployments, {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: key,
    spec: { selector: { matchLabels: labels }, template },
  });
  await client.create(services, {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: key,
    spec: { selector: labels, ports: [{ port: 80 }] },
  });
  const signal = AbortSignal.timeout(timeoutMs);
  await watchUntil(client, deployments, key, ({ status }) => status.availableReplicas === 1, { ...deps, signal });
}

/** Listens only on the loopback interface, and writes no file. */
export async function warmUp(): Promise<void> {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const identity = await createIdentity([address]);
  const controlPlane = await startControlPlane(
    { nodes: 1, containers: 'simulated', access: { address: '192.0.2.1', identity, podNetworkCidr: '172.16.0.0/16' } },
    { apiserver: (config) => ({ ...config, bindAddress: address }) },
  );
  const credentials = await identity.issue('kubernetes-admin', 'system:masters');
  const kubeconfig = adminKubeconfig(controlPlane.url, identity.ca.certPem, credentials);
  const client = connectClient(parseKubeconfig(kubeconfig, { file: 'warm-up' }), deps);
  try {
    await nodeKubeconfig(identity, controlPlane.url, 'node');
    await grantNodeNetwork(client, controlPlane.kubernetesVersion);
    await createMetricsServer(client, controlPlane.kubernetesVersion);
    await client.raw('GET', '/apis');
    await runWorkload(client, deps);
    await new ObjectPacker().pack(controlPlane.snapshot());
  } finally {
    client.close();
    await controlPlane.stop();
  }
}
