import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { SystemClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import {
  findKubernetesVersion,
  newestKubernetesVersion,
  type KubernetesVersion,
} from '../../base/kubernetes-version.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { connectClient } from '../../client/connect-client.ts';
import { loadKubeconfig } from '../../client/kubeconfig.ts';
import { CriClient } from '../../cri/client/cri-client.ts';
import type { Pod, PodList } from '../../generated/types/core-v1.ts';
import { kubeadmPaths } from '../../kubeadm/config/constants.ts';
import { defaultCriSocket } from '../../kubeadm/config/defaults.ts';
import { signalProcess } from '../../cluster/host/proc.ts';
import { joinFile } from '../../cluster/model/config/quick-node.ts';
import { formatPodReport } from '../../cluster/model/contracts/pod-report.ts';
import { stopKubelet } from './stop-kubelet.ts';
import { stopPods } from './stop-pods.ts';

const requestMs = 5_000;
const clock = new SystemClock();

/** Sends a GET request to the API server with the kubelet's credentials. */
async function getAsKubelet<T>(path: string): Promise<T> {
  const kubeconfig = loadKubeconfig(existsSync(joinFile) ? joinFile : kubeadmPaths.kubeletConf);
  const client = connectClient(kubeconfig, { clock, random: new SystemRandom(), logger: silentLogger });
  return await client.raw<T>('GET', path, undefined, { deadlineMs: requestMs }).finally(() => client.close());
}

async function listPods(): Promise<readonly Pod[]> {
  const list = await getAsKubelet<PodList>(`/api/v1/pods?fieldSelector=spec.nodeName=${hostname()}`);
  return list.items;
}

/** Returns the newest version if the API server does not respond. */
async function readVersion(): Promise<KubernetesVersion> {
  const reply = await getAsKubelet<{ readonly gitVersion: string }>('/version').catch(() => undefined);
  return findKubernetesVersion(reply?.gitVersion ?? '') ?? newestKubernetesVersion;
}

/** Runs `coxswain internal stop-pods [CRI-SOCKET]`. */
export async function runStopPods(criSocket = defaultCriSocket): Promise<void> {
  const cri = new CriClient(criSocket, { clock });
  // The pods must still be stopped if the command on the host has been killed.
  process.stdout.on('error', () => undefined);
  try {
    await stopPods({
      cri,
      clock,
      logger: silentLogger,
      listPods: () => listPods().catch(() => []),
      readVersion,
      stopKubelet,
      sendSignal: signalProcess,
      report: (report) => process.stdout.write(formatPodReport(report)),
    });
  } catch (err) {
    process.stderr.write(`${errorMessage(err)}\n`);
    process.exitCode = 1;
  }
  // A preStop hook that outlived its container may still hold a timer or a connection.
  process.stdout.write('', () => process.exit());
}
