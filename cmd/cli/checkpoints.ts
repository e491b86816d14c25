import { advice, coxswain } from '../../pkg/base/advice.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { ClusterError } from '../../pkg/cluster/model/contracts/cluster-error.ts';
import { defaultCheckpoint } from '../../pkg/cluster/checkpoint/contracts.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';
import { clusterTitle } from '../../pkg/cluster/directories.ts';

export async function checkpoint(line: CommandLine, session: Session): Promise<void> {
  const name = line.text('as') ?? defaultCheckpoint;
  const deletedName = line.text('delete');
  if (deletedName !== undefined && line.text('as') !== undefined) {
    throw new OptionError('--delete: cannot be used together with --as');
  }
  const restartPods = line.boolean('restart-pods');
  if (deletedName !== undefined && restartPods !== undefined) {
    throw new OptionError('--delete: cannot be used together with --restart-pods');
  }
  // It selects the same cluster as a rollback does, and it can replace a checkpoint.
  const selected = selectCluster(line, session, line.args[0], { losesData: true });
  const { cluster } = selected;
  if (deletedName !== undefined) {
    await cluster.service.deleteCheckpoint({ name: deletedName });
    return session.print(`Deleted the checkpoint "${deletedName}" of ${clusterTitle(selected)}.`);
  }
  await cluster.service.checkpoint({ name, restartPods });
  const flags = name === defaultCheckpoint ? [] : [`--to=${name}`];
  session.print(
    advice`Took a checkpoint of ${clusterTitle(selected)}. Run ${coxswain('rollback', ...flags)} to return to this state.`,
  );
}

export async function rollback(line: CommandLine, session: Session): Promise<void> {
  const name = line.text('to') ?? defaultCheckpoint;
  const selected = selectCluster(line, session, line.args[0], { losesData: true });
  const mayReset = line.boolean('or-reset') === true;
  // A test's fixture reads the standard output. It has taken no checkpoint if its installation has failed.
  if (mayReset) session.printsToStandardError = true;
  try {
    await selected.cluster.service.rollback({ name });
  } catch (err) {
    const isUnusable = err instanceof ClusterError && err.code === 'bad-file';
    if (!mayReset || !isUnusable) throw err;
    await selected.clusters.reset(selected.stateDirectory, { force: true, driver: selected.driver });
    session.write('reset\n');
    return;
  }
  session.print(`Rolled ${clusterTitle(selected)} back to the checkpoint "${name}".`);
}
