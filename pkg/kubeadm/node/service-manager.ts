import { sleep } from '../../base/clock.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { HostProcess } from './host.ts';
import type { RunContext } from './run-context.ts';

type ServiceContext = Pick<RunContext, 'files' | 'host' | 'clock' | 'warn'>;

/**
 * Under systemd, and on a node of a local cluster, whose `systemctl` stands in for it, kubeadm starts and stops the
 * kubelet. Otherwise a supervisor restarts the kubelet whenever it exits.
 */
export function hasSystemd({ files, host }: Pick<ServiceContext, 'files' | 'host'>): boolean {
  const hasUnits = files.exists('/run/systemd/system') || files.exists('/run/services/kubelet');
  return hasUnits && host.hasCommand('systemctl');
}

function kubelets({ host }: Pick<ServiceContext, 'host'>): readonly HostProcess[] {
  return host.processes().filter(({ words }) => words.includes(`--config=${kubeadmPaths.kubeletConfig}`));
}

/** How long a supervisor may take to start the kubelet. */
const superviseMs = 5_000;
const pollMs = 50;

/**
 * Makes the next `runKubelet` restart the kubelet. Call this before you change its settings. The request is a file, so
 * that it still holds in a second run if this one is killed.
 */
export function requestKubeletRestart({ files }: Pick<ServiceContext, 'files'>): Promise<void> {
  return files.write(kubeadmPaths.kubeletRestart, '');
}

export function isKubeletRestartRequested({ files }: Pick<ServiceContext, 'files'>): boolean {
  return files.exists(kubeadmPaths.kubeletRestart);
}

/** Makes the kubelet run with the settings on disk. `flags` are those in the flags file. */
export async function runKubelet(context: ServiceContext, flags: readonly string[]): Promise<void> {
  const { files, host, clock, warn } = context;
  if (hasSystemd(context)) {
    await host.run('systemctl', ['daemon-reload']);
    const result = await host.run('systemctl', ['restart', 'kubelet']);
    if (result.code !== 0)
      warn(
        `[kubelet-start] WARNING: unable to start the kubelet service: [${result.stderr.trim()}]; start it manually (see "systemctl status kubelet")`,
      );
    await files.remove(kubeadmPaths.kubeletRestart);
    return;
  }
  if (isKubeletRestartRequested(context)) {
    await end(kubelets(context), context);
    await files.remove(kubeadmPaths.kubeletRestart);
  }
  // A kubelet that started too early has no flags, and would register with the wrong name and without its taints.
  const deadline = clock.monotonicMs() + superviseMs;
  while (clock.monotonicMs() < deadline) {
    const running = kubelets(context);
    const early = running.filter(({ words }) => !flags.every((flag) => words.includes(flag)));
    if (running.length > early.length && early.length === 0) return;
    await end(early, context);
    await sleep(clock, pollMs);
  }
  warn('[kubelet-start] WARNING: no kubelet is running; start it with the flags of /var/lib/kubelet/kubeadm-flags.env');
}

async function end(processes: readonly HostProcess[], { host }: Pick<ServiceContext, 'host'>): Promise<void> {
  for (const { pid } of processes) await host.run('kill', ['-TERM', pid]);
}

export async function stopKubelet(context: ServiceContext): Promise<void> {
  if (hasSystemd(context)) await context.host.run('systemctl', ['stop', 'kubelet']);
  await end(kubelets(context), context);
}
