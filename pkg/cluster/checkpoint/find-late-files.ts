/**
 * Most containers start well with their saved files, as they do after `docker restart`. A command such as
 * `mkdir /www && httpd` needs fresh ones, and gets the saved files once it has started. Only a trial tells the two apart,
 * and an exit alone proves nothing, because a container also exits while its database is not up yet. So the first rollback
 * to a checkpoint boots the cluster several times if it has to.
 */
import type { Clock } from '../../base/clock.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { FileSetId } from '../../kubelet/contracts/rollback-calls.ts';
import { type Judge, readyMs, type Stall } from './wait-until-ready.ts';

/** How long a container may go on exiting if all else is ready, and if something else is not. */
const aloneMs = 1_000;
const togetherMs = 15_000;
/** A boot with fewer late files may take this much longer than the one that has succeeded. */
const slownessFactor = 1.5;

/** Rolls back with these late files. Resolves with those that the judge has blamed, or with none if all is ready. */
export type Boot = (lateFiles: readonly FileSetId[], judge: Judge) => Promise<readonly FileSetId[]>;

function blameFiles({ suspects, unreadyFiles, areOthersReady, waitedMs }: Stall): readonly FileSetId[] {
  const patienceMs = areOthersReady ? aloneMs : togetherMs;
  if (suspects.length > 0) return waitedMs > patienceMs ? suspects : [];
  // A script can go on after a failed step, and never start its server.
  return waitedMs > readyMs ? unreadyFiles : [];
}

/** A kubelet reports a file that a running program cannot get. That matters only if the file has to be late. */
async function bootDespiteFiles(boot: Boot, lateFiles: readonly FileSetId[], judge: Judge): ReturnType<Boot> {
  try {
    return await boot(lateFiles, judge);
  } catch (err) {
    if (err instanceof ClusterError && err.code === 'bad-file' && lateFiles.length > 0) return [];
    throw err;
  }
}

/** Returns the fewest files with which the pods start. The cluster has booted with them. */
export async function findLateFiles(boot: Boot, clock: Clock): Promise<readonly FileSetId[]> {
  let lateFiles: readonly FileSetId[] = [];
  let bootMs = 0;
  for (;;) {
    const startMs = clock.monotonicMs();
    const blamed = await bootDespiteFiles(boot, lateFiles, blameFiles);
    bootMs = clock.monotonicMs() - startMs;
    if (blamed.length === 0) break;
    lateFiles = [...lateFiles, ...blamed];
  }
  if (lateFiles.length === 0) return [];

  for (const candidate of lateFiles) {
    const others = lateFiles.filter((id) => id !== candidate);
    const deadlineMs = clock.monotonicMs() + bootMs * slownessFactor + aloneMs;
    const isTooLate = ({ waitedMs }: Stall): boolean => waitedMs === Infinity || clock.monotonicMs() > deadlineMs;
    const blamed = await bootDespiteFiles(boot, others, (stall) => (isTooLate(stall) ? [candidate] : []));
    if (blamed.length === 0) lateFiles = others;
  }
  await boot(lateFiles, () => []);
  return lateFiles;
}
