import { OptionError } from '../../pkg/base/option-error.ts';
import { defaultCheckpoint } from '../../pkg/cluster/checkpoint/contracts.ts';
import type { CommandLine } from './command-line.ts';
import { selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';

export async function checkpoint(line: CommandLine, session: Session): Promise<void> {
  const name = line.text('as') ?? defaultCheckpoint;
  const deletedName = line.text('delete');
  if (deletedName !== undefined && line.text('as') !== undefined) {
    throw new OptionError('--delete: cannot be used together with --as');
  }
  // It selects the same cluster as a rollback does, and it can replace a checkpoint.
  const { cluster } = selectCluster(line, session, line.args[0], { losesData: true });
  if (deletedName !== undefined) return cluster.deleteCheckpoint(deletedName);
  await cluster.checkpoint(name);
  const flag = name === defaultCheckpoint ? '' : ` --to=${name}`;
  session.print(`Run "coxswain rollback${flag}" to return to this state.`);
}

export async function rollback(line: CommandLine, session: Session): Promise<void> {
  const { cluster } = selectCluster(line, session, line.args[0], { losesData: true });
  await cluster.rollback(line.text('to') ?? defaultCheckpoint);
}
