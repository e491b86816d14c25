import { existsSync } from 'node:fs';
import { hostname } from 'node:os';
import { SystemClock } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import { silentLogger } from '../../../base/log.ts';
import { SystemRandom } from '../../../base/random.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { loadKubeconfig } from '../../../client/kubeconfig.ts';
import { CriClient } from '../../../cri/client/cri-client.ts';
import type { Pod, PodList } from '../../../generated/types/core-v1.ts';
import { kubeadmPaths } from '../../../kubeadm/config/constants.ts';
import { defaultCriSocket } from '../../../kubeadm/config/defaults.ts';
import { signalProcess } from '../../host/proc.ts';
import { joinFile } from '../../config/quick-node.ts';
import { formatPodReport } from '../pod-report.ts';
import { stopKubelet } from './stop-kubelet.ts';
import { stopPods } from './stop-pods.ts';

const listMs = 5_000;
const clock = new SystemClock();

/** Lists this node's pods with the kubelet's credentials. */
async function listPods(): Promise<readonly Pod[]> {
  const kubeconfig = loadKubeconfig(existsSync(joinFile) ? joinFile : kubeadmPaths.kubeletConf);
  const client = connectClient(kubeconfig, { clock, random: new SystemRandom(), logger: silentLogger });
  const path = `/api/v1/pods?fieldSelector=spec.nodeName=${hostname()}`;
  const list = client.raw<PodList>('GET', path, undefined, { deadlineMs: listMs });
  return (await list.finally(() => client.close())).items;
}

/** Runs `coxswain cluster stop-pods [CRI-SOCKET]`. */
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
