/** `coxswain create --exit-with-parent`, which keeps a cluster for as long as its standard input is open. */
import { OptionError } from '../../pkg/base/option-error.ts';
import { setVariable } from '../../pkg/base/shell/set-variable.ts';
import { aborted } from '../../pkg/base/signals.ts';
import { ClusterError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import { kubeconfigOf } from '../../pkg/cluster/model/state/layout.ts';
import type { CommandLine } from './command-line.ts';
import { onInterruption } from './interruption.ts';
import { Session } from './session.ts';
import { Clusters } from '../../pkg/cluster/clusters.ts';
import { createCluster } from '../../pkg/cluster/create.ts';
import { temporaryClusterName } from '../../pkg/cluster/temporary/temporary-name.ts';
import { readRequest } from './create.ts';
import { reportPrivilegedPorts, reportReady } from './reports.ts';
import { givenCluster } from './select-cluster.ts';

function rejectConflicts(line: CommandLine): void {
  if (line.text('config') === '-') {
    throw new OptionError('--config: must be a file, because --exit-with-parent needs the standard input');
  }
  for (const flag of ['retain', 'reuse']) {
    if (line.boolean(flag) !== true) continue;
    throw new OptionError(`--${flag}: cannot be combined with --exit-with-parent, which always deletes the cluster`);
  }
}

/** Gives `work` a signal that aborts when the standard input closes, or on a termination signal. */
async function withParentSignal(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const controller = new AbortController();
  const end = (): void => controller.abort(new Error('interrupted'));
  // After a second signal, the reaper completes the deletion.
  const release = onInterruption((exitCode) => (controller.signal.aborted ? process.exit(exitCode) : end()));
  process.stdin.once('end', end).once('error', end).resume();
  try {
    await work(controller.signal);
  } finally {
    release();
    process.stdin.destroy();
  }
}

function endedEarlyError(): ClusterError {
  return new ClusterError(
    'command-failed',
    'the command was interrupted, or its standard input closed, before the cluster was ready',
    'give the command a pipe as its standard input, and keep the pipe open while you use the cluster',
  );
}

function readyLine(name: string, kubeconfig: string, format: 'json' | 'kubeconfig' | undefined): string {
  if (format === 'kubeconfig') return kubeconfig;
  if (format === 'json') return JSON.stringify({ name, kubeconfig, pid: process.pid });
  return `${setVariable('KUBECONFIG', kubeconfig)}; ${setVariable('COXSWAIN_CLUSTER', name)}`;
}

export async function createTemporary(line: CommandLine): Promise<void> {
  rejectConflicts(line);
  const format = line.choice('output', ['json', 'kubeconfig']);
  // The parent reads the standard output.
  const session = new Session('stderr');
  // Parallel test files share their config file and their environment, so the name comes from neither.
  const request = readRequest(line, session, () => givenCluster(line, line.args[0]) ?? temporaryClusterName());
  const location = session.clusters().locate(request.cluster);
  const { stateDirectory, name = stateDirectory } = location;
  session.select(location);

  const keepCluster = async (signal: AbortSignal): Promise<void> => {
    const clusters = new Clusters({ ...session.host(), signal });
    const cluster = await createCluster(clusters, { ...request, temporary: true }, session).catch((err: unknown) => {
      throw signal.aborted && !(err instanceof OptionError) ? endedEarlyError() : err;
    });
    reportReady(session, location, cluster);
    await reportPrivilegedPorts(cluster);
    process.stdout.write(`${readyLine(name, kubeconfigOf(stateDirectory), format)}\n`);
    await aborted(signal);
    await cluster.remove?.();
  };
  await session.reporting(() => withParentSignal(keepCluster));
}
