import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { SystemRandom } from '../../../pkg/base/random.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { parseKubeconfig } from '../../../pkg/client/kubeconfig.ts';
import { startControlPlane } from '../../../pkg/embedded/control-plane.ts';
import { FakeKubelets } from './fake-kubelets.ts';

/** An embedded control plane with fake kubelets. */
export interface BrokenCluster {
  readonly client: ApiClient;
  readonly kubeconfig: string;
  /** Runs kubectl and returns its output. Rejects if it fails. */
  readonly kubectl: (...args: readonly string[]) => Promise<string>;
  readonly stop: () => Promise<void>;
}

/** Starts a cluster in which the manifests of `problems/` fail as they do on real nodes. Requires kubectl. */
export async function startBrokenCluster(): Promise<BrokenCluster> {
  const plane = await startControlPlane();
  const deps = { clock: new SystemClock(), random: new SystemRandom(), logger: silentLogger };
  const config = parseKubeconfig(plane.kubeconfig, { file: 'embedded' });
  const client = connectClient(config, deps);
  // The dashboard recognizes kubelets by this user agent.
  const kubeletClient = connectClient({ ...config, userAgent: 'kubelet' }, deps);
  const directory = mkdtempSync(path.join(tmpdir(), 'broken-cluster-'));
  const kubeconfig = path.join(directory, 'kubeconfig');
  writeFileSync(kubeconfig, plane.kubeconfig, { mode: 0o600 });
  const stop = new AbortController();
  const kubelets = new FakeKubelets(kubeletClient, deps).run(stop.signal);
  return {
    client,
    kubeconfig,
    kubectl: async (...args) => (await promisify(execFile)('kubectl', ['--kubeconfig', kubeconfig, ...args])).stdout,
    stop: async () => {
      stop.abort();
      await kubelets;
      kubeletClient.close();
      client.close();
      await plane.stop();
      rmSync(directory, { recursive: true });
    },
  };
}
