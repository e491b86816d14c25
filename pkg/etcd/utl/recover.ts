import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import type { OptionRow, Options } from '../../base/options.ts';
import { SystemRandom } from '../../base/random.ts';
import { lockDirectory, type DirectoryLock } from '../directory-lock.ts';
import { isBeingInstalled } from '../origin/install.ts';
import { recoverCluster, type Recovery } from '../recovery/recover-cluster.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { badArgumentsExitCode, CommandError } from './snapshot-file.ts';

/** Long enough for a member that is exiting. */
const lockTimeoutMs = 2000;

export const recoverOptions: readonly OptionRow[] = [
  { name: 'data-dir', type: 'list', description: 'Data directories of all members, comma-separated. Required.' },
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
    const recovery = await recoverCluster(directories, files, clock.nowMs());
    const lines = recovery === undefined ? ["etcd's data is not damaged, so nothing was changed."] : report(recovery);
    process.stdout.write(`${lines.join('\n')}\n`);
  } finally {
    await files.close();
    for (const lock of locks) await lock.release();
  }
}

function report({ damage, recoveredRevision, revision, lostEntries, backups }: Recovery): string[] {
  const loss =
    lostEntries === 0
      ? 'No write is lost, unless the end of the log is missing.'
      : `Lost log entries: at least ${lostEntries}. Nearly every entry is one write.`;
  return [
    ...damage.map((error) => `Damage: ${error}`),
    `Recovered etcd's data up to revision ${recoveredRevision}. ${loss}`,
    `The revision is now ${revision}, and all earlier ones are compacted, so clients list again.`,
    ...backups.map((backup) => `The original files are in ${backup}.`),
  ];
}
