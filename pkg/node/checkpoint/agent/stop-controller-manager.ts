import { once } from 'node:events';
import { createServer, type Socket } from 'node:net';
import { advice, coxswain } from '../../../base/advice.ts';
import { listen } from '../../../base/http/listen.ts';
import { suspensionSignal, suspensionSocket } from '../../../controller/suspension.ts';
import { signalProcess } from '../../../cluster/host/proc.ts';
import { cannotRollBack } from '../../../cluster/checkpoint/contracts.ts';
import { findComponent } from '../pods/pod-processes.ts';

const responseMs = 15_000;

/** Stops the controllers of this node's kube-controller-manager, and returns the function that starts them again. */
export async function stopControllerManager(): Promise<(() => void) | undefined> {
  const pid = findComponent('kube-controller-manager');
  if (pid === undefined) return undefined;
  const server = createServer();
  await listen(server, { path: suspensionSocket });
  try {
    signalProcess(pid, suspensionSignal);
    const [socket] = (await once(server, 'connection', { signal: AbortSignal.timeout(responseMs) })) as [Socket];
    socket.on('error', () => undefined);
    return () => void socket.destroy();
  } catch {
    throw cannotRollBack(
      'kube-controller-manager did not stop its controllers',
      advice`if it is upstream's component, use ${coxswain('reset')}`,
    );
  } finally {
    server.close();
  }
}
