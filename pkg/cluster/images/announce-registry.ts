import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { connectClient } from '../../client/connect-client.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { configMaps } from '../../client/resources.ts';

const key = { namespace: 'kube-public', name: 'local-registry-hosting' };

/** Writes the ConfigMap in which Tilt, Skaffold and ko look for a cluster's local registry (KEP-1755). */
export async function announceRegistry(kubeconfigFile: string, port: number): Promise<void> {
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const client = connectClient(loadKubeconfig(kubeconfigFile), deps);
  const data = { 'localRegistryHosting.v1': `host: "localhost:${port}"\n` };
  try {
    const body = { apiVersion: 'v1', kind: 'ConfigMap', metadata: key, data };
    await client.patch(configMaps, key, { type: 'apply', body, fieldManager: 'coxswain', force: true });
  } finally {
    client.close();
  }
}
