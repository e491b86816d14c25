/**
 * Release 2.4.0 gave a fork hard links to the sockets and databases of its source's build engine. Either engine may have
 * damaged the other's data since, so both clusters discard theirs. The nodes keep all images.
 *
 * The engine's log is the evidence, because it is never replaced.
 */
import { lstatSync, realpathSync, statSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import path from 'node:path';
import { advice, coxswain } from '../../base/advice.ts';
import { attempt } from '../../base/errors.ts';
import { ClusterError } from '../../cluster-model/contracts/cluster-error.ts';
import { poll } from '../../host/poll.ts';
import { allPids, childPids, isRunning, listDirectory, readValue, signalProcess } from '../../host/proc.ts';
import { removePath } from '../../host/removal.ts';
import { withClusterLock } from '../../cluster-model/state/cluster-lock.ts';
import { cacheFiles, cacheOf } from '../../cluster-model/state/layout.ts';

/** All links to a file have the same mode, so this bit reaches the other clusters wherever they are. */
const stickyBit = 0o1000;
const exitMsMax = 60_000;

const builderDirectory = (stateDirectory: string): string => cacheFiles.builder.pathIn(cacheOf(stateDirectory));
const logFile = (stateDirectory: string): string => path.join(builderDirectory(stateDirectory), 'engine.log');

function wasLinked(stateDirectory: string): boolean {
  const log = lstatSync(logFile(stateDirectory), { throwIfNoEntry: false });
  if (log?.isFile() !== true) return false;
  if (log.nlink > 1 || (log.mode & stickyBit) !== 0) return true;
  // A fork whose source is gone has a log that is older than its directory.
  const directory = statSync(builderDirectory(stateDirectory));
  const hasBirthTimes = directory.birthtimeMs !== directory.ctimeMs;
  return hasBirthTimes && log.birthtimeMs < directory.birthtimeMs;
}

/** Call this before the cluster's links are removed, so that the other clusters still discard their engines. */
export async function markLinkedEngine(stateDirectory: string): Promise<void> {
  if (wasLinked(stateDirectory)) await chmod(logFile(stateDirectory), stickyBit | 0o600);
}

/** The socket may lead to the service of the other cluster, so this goes by the command line. */
function isEngineService(pid: number, stateDirectory: string): boolean {
  const directory = /\0cluster\0build-engine\0--state-dir=([^\0]+)/.exec(readValue(`/proc/${pid}/cmdline`))?.[1];
  return directory !== undefined && attempt(() => realpathSync(directory)) === realpathSync(stateDirectory);
}

async function stopEngineService(stateDirectory: string): Promise<void> {
  const services = allPids().filter((pid) => isEngineService(pid, stateDirectory));
  const processes = [...services, ...services.flatMap((pid) => childPids(pid))];
  for (const pid of services) signalProcess(pid, 'SIGTERM');
  if (await poll(() => !processes.some((pid) => isRunning(pid)), exitMsMax)) return;
  throw new ClusterError(
    'timeout',
    'the build engine did not exit',
    advice`run ${coxswain('stop')}, and then ${coxswain('start')}`,
  );
}

/** Removes a build engine that has shared its files with another cluster. Returns whether there was one. */
export async function discardLinkedEngine(stateDirectory: string): Promise<boolean> {
  if (!wasLinked(stateDirectory)) return false;
  const directory = builderDirectory(stateDirectory);
  const discard = async (): Promise<boolean> => {
    if (!wasLinked(stateDirectory)) return false;
    await markLinkedEngine(stateDirectory);
    await stopEngineService(stateDirectory);
    const sockets = listDirectory(path.join(directory, 'sockets')).map((name) => path.join('sockets', name));
    // The log comes last, so that an interrupted repair is repeated.
    for (const name of [...sockets, 'engine', 'unsynced', 'engine.log.1', 'engine.log']) {
      await removePath(path.join(directory, name));
    }
    return true;
  };
  return withClusterLock(directory, () => undefined, discard);
}
