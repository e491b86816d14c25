import { parseAllDocuments } from 'yaml';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { parseKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { deployments } from '../../../pkg/client/resources.ts';

export interface TestedCluster {
  readonly client: ApiClient;
  /** Runs a command for this cluster, and returns its output. */
  readonly coxswain: (...args: string[]) => Promise<string>;
}

export function connectToKubeconfig(text: string): ApiClient {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  return connectClient(parseKubeconfig(text, { file: 'kubeconfig' }), deps);
}

/** Applies YAML without starting a process. The plural of each kind must end in a plain "s". */
export async function applyManifests(client: ApiClient, yaml: string): Promise<void> {
  for (const document of parseAllDocuments(yaml)) {
    const object = document.toJS();
    const { apiVersion, kind, metadata } = object;
    const group = apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`;
    const scope = metadata.namespace === undefined ? '' : `/namespaces/${metadata.namespace}`;
    const url = `${group}${scope}/${kind.toLowerCase()}s/${metadata.name}?fieldManager=test&force=true`;
    await client.raw('PATCH', url, object, { contentType: 'application/apply-patch+yaml' });
  }
}

export async function waitUntilTrue(what: string, probe: () => Promise<unknown>): Promise<void> {
  await until(what, async () => (await probe()) !== false, { timeoutMs: 300_000, intervalMs: 50, retriesErrors: true });
}

export function waitForDeployment(client: ApiClient, namespace: string, name: string): Promise<void> {
  return waitUntilTrue(`the Deployment ${namespace}/${name} is available`, async () => {
    const { spec, status } = await client.get(deployments, { namespace, name });
    return status?.availableReplicas === spec.replicas;
  });
}
