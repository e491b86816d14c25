import { SystemClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SystemRandom } from '../../../base/random.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { connectClient } from '../../../client/connect-client.ts';
import { CriClient } from '../../../cri/client/cri-client.ts';
import { kubeadmPaths } from '../../../kubeadm/config/constants.ts';
import { defaultCriSocket } from '../../../kubeadm/config/defaults.ts';
import { KeyedMutex } from '../../../kubelet/contracts/keyed-mutex.ts';
import { loadAdminConfig } from '../../../cluster/host/admin-kubeconfig.ts';
import { NodeSession } from '../pods/node-session.ts';
import { VolumeCopies } from '../pods/volume-copies.ts';
import { CheckpointFiles } from '../../../cluster/checkpoint/stored/checkpoint-files.ts';
import { ObjectSession } from '../objects/object-session.ts';
import { checkpointPaths } from '../../../cluster/model/state/node-disk.ts';
import { agentServer } from './agent-server.ts';
import { EtcdConnection } from './etcd-connection.ts';
import { agentSocket } from '../../../cluster/checkpoint/agent-protocol.ts';
import { stopControllerManager } from './stop-controller-manager.ts';

const idleMs = 300_000;

/** Runs `coxswain internal checkpoint-agent NODE [CRI-SOCKET]`, until no command has used it for five minutes. */
export async function runCheckpointAgent(nodeName: string, criSocket = defaultCriSocket): Promise<void> {
  const clock = new SystemClock();
  const deps = { clock, logger: silentLogger, random: new SystemRandom() };
  const cri = new CriClient(criSocket, deps);
  const etcd = new EtcdConnection(deps);
  const copies = new VolumeCopies(checkpointPaths.volumes);
  const checkpoints = new CheckpointFiles(checkpointPaths.objects);
  const stuckPods = new Set<string>();
  const sessions = new KeyedMutex();
  const idle = new AbortController();
  let idleTimer = clock.after(idleMs, () => idle.abort());
  let client: ApiClient | undefined;
  const server = agentServer(agentSocket, {
    node: () => new NodeSession({ nodeName, cri, copies, stuckPods, stopControllers: stopControllerManager }),
    objects: async () => {
      const store = await etcd.openStore();
      client ??= connectClient(loadAdminConfig(kubeadmPaths.adminConf), deps);
      return new ObjectSession({ store, checkpoints, client, clock });
    },
    inTurn: (session) =>
      sessions.take('session', async () => {
        idleTimer.cancel();
        try {
          await session();
        } finally {
          idleTimer = clock.after(idleMs, () => idle.abort());
        }
      }),
  });
  await server.run(idle.signal);
  // The connections to etcd and the runtime would keep the process alive.
  process.exit();
}
