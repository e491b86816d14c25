import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import { until } from '../../../pkg/base/testing/until.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { parseKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { nodes } from '../../../pkg/client/resources.ts';
import { startControlPlane } from '../../../pkg/libraries/embedded/control-plane.ts';

const controlPlaneRole = 'node-role.kubernetes.io/control-plane';

/** An embedded control plane with simulated nodes. `node-1` has the label and taint of a control plane node. */
export interface BrokenCluster {
  readonly client: ApiClient;
  readonly kubeconfig: string;
  /** Runs kubectl and returns its output. Rejects if it fails. */
  readonly kubectl: (...args: readonly string[]) => Promise<string>;
  readonly stop: () => Promise<void>;
}

/** Starts a cluster in which the manifests of `problems/` fail as they do on real nodes. Requires kubectl. */
export async function startBrokenCluster(): Promise<BrokenCluster> {
  const plane = await startControlPlane({ nodes: 3, containers: 'simulated-strict' });
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const config = parseKubeconfig(plane.kubeconfig, { file: 'embedded' });
  const client = connectClient(config, deps);
  const directory = mkdtempSync(path.join(tmpdir(), 'broken-cluster-'));
  const kubeconfig = path.join(directory, 'kubeconfig');
  writeFileSync(kubeconfig, plane.kubeconfig, { mode: 0o600 });
  const kubectl = async (...args: readonly string[]): Promise<string> =>
    (await promisify(execFile)('kubectl', ['--kubeconfig', kubeconfig, ...args])).stdout;
  await until('three nodes', async () => (await client.list(nodes)).items.length === 3);
  await kubectl('label', 'node', 'node-1', `${controlPlaneRole}=`);
  await kubectl('taint', 'node', 'node-1', `${controlPlaneRole}:NoSchedule`);
  return {
    client,
    kubeconfig,
    kubectl,
    stop: async () => {
      client.close();
      await plane.stop();
      rmSync(directory, { recursive: true });
    },
  };
}
