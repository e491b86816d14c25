import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import type { OptionRow, Options } from '../../base/options.ts';
import { SystemRandom } from '../../base/random.ts';
import type { DirectoryLock } from '../../base/files/socket-lock.ts';
import { lockDirectory } from '../directory-lock.ts';
import { isBeingInstalled } from '../origin/install.ts';
import { recoverCluster, type Recovery } from '../recovery/recover-cluster.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { badArgumentsExitCode, CommandError } from './snapshot-file.ts';

/** Long enough for a member that is exiting. */
const lockTimeoutMs = 2000;

export const recoverOptions: readonly OptionRow[] = [
  { name: 'data-dir', type: 'list', description: 'Data directories of all members, comma-separated. Required.' },
  {
    name: 'remove-missing-members',
    type: 'bool',
    default: 'false',
    description: 'Remove the members that --data-dir does not name from the cluster. They must never run again.',
  },
];

/** Recovers a cluster whose log or snapshots are damaged, and prints what was lost. */
export async function recover(options: Options): Promise<void> {
  const directories = [...new Set(options.list('data-dir').map((directory) => path.resolve(directory)))];
  if (directories.length === 0 || options.args.length > 0) {
    throw new CommandError('name the data directories in --data-dir, separated by commas', badArgumentsExitCode);
  }
  const files = new NodeFileSystem();
  const clock = new SystemClock();
  const locks: DirectoryLock[] = [];
  try {
    for (const directory of directories) {
      if (!files.exists(path.join(directory, 'member')) && !isBeingInstalled(files, directory)) {
        throw new CommandError(`${directory} is not the data directory of an etcd member`);
      }
      const signal = AbortSignal.timeout(lockTimeoutMs);
      const lockOptions = { clock, random: new SystemRandom(), logger: silentLogger, signal };
      const lock = await lockDirectory('data-dir', directory, lockOptions);
      if (lock === undefined) throw new CommandError(`a member is running in ${directory}; stop it first`);
      locks.push(lock);
    }
    const undamaged = ["etcd's data is not damaged, so nothing was changed."];
    const recovery = await recoverCluster(directories, files, clock.nowMs(), {
      removesMissingMembers: options.bool('remove-missing-members'),
      onTornTail: (directory) => undamaged.push(tornTailNote(directory)),
    });
    const lines = recovery === undefined ? undamaged : report(recovery);
    process.stdout.write(`${lines.join('\n')}\n`);
  } finally {
    await files.close();
    for (const lock of locks) await lock.release();
  }
}

function tornTailNote(directory: string): string {
  return (
    `The log in ${directory} ends with an incomplete record, which the member will discard. That is harmless after a ` +
    'crash. If the disk has lost the end of the log instead, an unknown number of writes is lost on this member.'
  );
}

function lossSummary({ lostEntries, unknownLoss }: Recovery): string {
  const counted = `Lost log entries: at least ${lostEntries}. Nearly every entry is one write.`;
  if (unknownLoss === undefined)
    return lostEntries > 0 ? counted : 'No write is lost, unless the end of the log is missing.';
  if (lostEntries === 0) return `An unknown number of writes is lost, because ${unknownLoss}.`;
  return `${counted} An unknown number of further writes is lost, because ${unknownLoss}.`;
}

function report(recovery: Recovery): string[] {
  const { damage, recoveredRevision, revision, removedMembers, backups } = recovery;
  const lines = damage.map((error) => `Damage: ${error}`);
  lines.push(`Recovered etcd's data up to revision ${recoveredRevision}. ${lossSummary(recovery)}`);
  if (recovery.losesAuthChanges) {
    lines.push("Changes of etcd's authentication are lost. Check that it is enabled, and check its users and roles.");
  }
  if (removedMembers.length > 0)
    lines.push(`Removed the members ${removedMembers.join(', ')}. Never start them again.`);
  if (recovery.isMembershipInDoubt) {
    lines.push(
      'It is unknown whether members joined in the unreadable entries. If the cluster has members that you did not ' +
        'name, do not start the recovered ones, because they would form a second cluster.',
    );
  }
  lines.push(`The revision is now ${revision}, and all earlier ones are compacted, so clients list again.`);
  return [...lines, ...backups.map((backup) => `The original files are in ${backup}.`)];
}
