import { existsSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import { loadAdminConfig } from '../../cluster/host/admin-kubeconfig.ts';
import { isRunning, readValue, signalProcess } from '../../cluster/host/proc.ts';
import { mustRun } from '../../cluster/host/run-command.ts';
import { ControlClient } from '../../cluster/host/control-client.ts';
import { adminFile, controlSocket } from '../../cluster/model/config/quick-node.ts';

const exitMs = 5_000;
const pollMs = 20;

/** Stops the kubelet of this node until the next boot. Its containers keep running. */
export async function stopKubelet(): Promise<void> {
  if (existsSync('/run/systemd/system')) await mustRun('systemctl', ['stop', 'kubelet']);
  else if (!(await stopOnlyKubelet())) await Promise.all(['kubelet', 'single-node'].map(stopService));
}

/**
 * On the first node of a quick cluster, the kubelet shares its process with the API server and DNS, which must keep
 * running. Returns false on other nodes, and if the process is down or belongs to a release without this call.
 */
async function stopOnlyKubelet(): Promise<boolean> {
  if (!existsSync(controlSocket)) return false;
  const client = new ControlClient({ socketPath: controlSocket }, loadAdminConfig(adminFile));
  const stopped = client.call('DELETE', '/kubelet').then(
    () => true,
    () => false,
  );
  return Promise.race([stopped, delay(exitMs, false, { ref: false })]).finally(() => client.close());
}

/** Stops a service of deploy/node/supervise.sh. Docker nodes have no `systemctl`. */
async function stopService(name: string): Promise<void> {
  const supervisor = Number.parseInt(readValue(`/run/services/${name}/supervisor`));
  if (!readValue(`/proc/${supervisor}/cmdline`).includes('supervise.sh')) return;
  signalProcess(supervisor, 'SIGTERM');
  // A kubelet that hangs starts no containers either.
  for (let waitedMs = 0; waitedMs < exitMs && isRunning(supervisor); waitedMs += pollMs) await delay(pollMs);
}
