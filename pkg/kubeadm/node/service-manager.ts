import { sleep } from '../../base/clock.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { HostProcess } from './host.ts';
import type { RunContext } from './run-context.ts';

type ServiceContext = Pick<RunContext, 'files' | 'host' | 'clock' | 'warn'>;

/**
 * The kubelet is a service. Under systemd kubeadm starts and stops it; elsewhere a supervisor does, which starts a
 * kubelet that has ended again.
 */
export function hasSystemd({ files, host }: Pick<ServiceContext, 'files' | 'host'>): boolean {
  return files.exists('/run/systemd/system') && host.hasProgram('systemctl');
}

function kubelets({ host }: Pick<ServiceContext, 'host'>): readonly HostProcess[] {
  return host.processes().filter(({ words }) => words.includes(`--config=${kubeadmPaths.kubeletConfig}`));
}

/** How long a supervisor may take to start the kubelet. */
const superviseMs = 5_000;
const pollMs = 50;

/**
 * Has the kubelet run with the settings that are on the disk. `flags` are those of the flags file. `changed`: one that
 * has these flags read other settings.
 */
export async function runKubelet(
  context: ServiceContext,
  flags: readonly string[],
  { changed }: { readonly changed: boolean },
): Promise<void> {
  const { host, clock, warn } = context;
  if (hasSystemd(context)) {
    await host.run('systemctl', ['daemon-reload']);
    const result = await host.run('systemctl', ['restart', 'kubelet']);
    if (result.code !== 0)
      warn(
        `[kubelet-start] WARNING: unable to start the kubelet service: [${result.stderr.trim()}]; start it yourself ("systemctl status kubelet" has the reason)`,
      );
    return;
  }
  if (changed) await end(kubelets(context), context);
  // One that was started a moment too early has no flags: it would register under a wrong name, without its taints.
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
