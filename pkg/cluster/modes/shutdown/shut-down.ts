import { rm, writeFile } from 'node:fs/promises';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { BringUpOptions } from '../bootstrap.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode, NodeDriver } from '../../model/contracts/node.ts';
import { isControlPlane } from '../../model/contracts/topology.ts';
import { stopWorkloads } from './stop-workloads.ts';
import { withinTime } from './within-time.ts';
import { isFullDisk } from '../../model/state/disk-full.ts';
import { transientFiles } from '../../model/state/layout.ts';

export interface ShutdownHost {
  /** Prints a line for the user. */
  readonly print: (line: Advice) => void;
  /** Calls `listener` instead of exiting when the user presses Ctrl+C. Returns a function that removes it. */
  readonly onInterrupt?: (listener: () => void) => () => void;
}

/** The objects of a cluster that acknowledges writes before they are on disk. */
export interface ObjectsInMemory {
  /** Whether the process that holds them is running. */
  areLoaded(): Promise<boolean>;
  flush(): Promise<void>;
  /** Closes the API server and then writes the objects, so that no acknowledged write is lost. */
  close(control: ClusterNode): Promise<unknown>;
}

export interface ShutdownMode {
  /** Undefined if etcd stores the objects. */
  readonly objectsInMemory?: ObjectsInMemory;
}

export interface ShutdownOptions extends Pick<BringUpOptions, 'stateDirectory' | 'bundle' | 'clock' | 'progress'> {
  readonly driver: Pick<NodeDriver, 'nodes' | 'halt'>;
  readonly mode: ShutdownMode;
}

export interface ShutdownResult {
  /** Whether the user has pressed Ctrl+C, and so does not want the command to continue. */
  readonly isInterrupted: boolean;
  /** Whether the nodes were powered off without waiting for their pods. */
  readonly isForced: boolean;
}

/** How long a quick cluster may take to write its objects. */
const flushMs = { graceful: 120_000, forced: 5_000 };
/** npx and similar wrappers repeat the signal that the terminal has already sent. */
export const repeatedSignalMs = 100;

/** Whether a command was killed during a shutdown, which leaves nodes that run without a kubelet. */
export function isHalfStopped(stateDirectory: string): boolean {
  return transientFiles.stopping.existsIn(stateDirectory);
}

/**
 * Stops the pods gracefully and then powers the nodes off. With `force`, or at the second Ctrl+C, it does not wait for
 * the pods. Throws before it stops anything if a quick cluster cannot write its objects, unless it is forced.
 */
export async function shutDown(options: ShutdownOptions, host: ShutdownHost, force = false): Promise<ShutdownResult> {
  const { driver, progress, clock, stateDirectory } = options;
  const marker = transientFiles.stopping.pathIn(stateDirectory);
  const powerCut = new AbortController();
  let interruptedMs: number | undefined;
  const release = host.onInterrupt?.(() => {
    if (interruptedMs === undefined) progress.note('The cluster is stopping. To power it off now, press Ctrl+C again.');
    interruptedMs ??= clock.monotonicMs();
    if (clock.monotonicMs() - interruptedMs > repeatedSignalMs) powerCut.abort(new Error('interrupted'));
  });
  const { signal } = powerCut;
  try {
    const nodes = force ? [] : (await driver.nodes()).filter(({ isUp }) => isUp);
    await writeObjects(options, host, force, signal);
    if (nodes.length > 0 && !signal.aborted) {
      await writeFile(marker, '');
      await stopWorkloads(nodes, { ...options, print: host.print }, release && signal);
      if (!signal.aborted) await closeObjects(nodes, options, host, signal);
    }
    const isForced = force || signal.aborted;
    await progress.phase('nodes stopped', () => driver.halt({ force: isForced }));
    await rm(marker, { force: true });
    return { isInterrupted: interruptedMs !== undefined, isForced };
  } finally {
    release?.();
  }
}

/** Ends a command that would continue after a shutdown, if the user has interrupted that. */
export function throwIfInterrupted({ isInterrupted }: ShutdownResult): void {
  if (isInterrupted) throw new ClusterError('not-up', 'interrupted; the cluster is stopped', 'run the command again');
}

/** Like `shutDown`, for a command that continues afterwards. */
export async function shutDownFirst(options: ShutdownOptions, host: ShutdownHost): Promise<void> {
  throwIfInterrupted(await shutDown(options, host));
}

/** Writes a quick cluster's objects first, so that they survive even if the user then cuts the power. */
async function writeObjects(
  options: ShutdownOptions,
  { print }: ShutdownHost,
  force: boolean,
  signal: AbortSignal,
): Promise<void> {
  const { objectsInMemory } = options.mode;
  if (objectsInMemory === undefined) return;
  const limit = { clock: options.clock, limitMs: force ? flushMs.forced : flushMs.graceful, signal };
  try {
    if (!(await objectsInMemory.areLoaded())) return;
    await options.progress.phase('state written', () => withinTime(objectsInMemory.flush(), limit));
  } catch (cause) {
    const problem =
      cause instanceof ClusterError ? cause.message : `the cluster cannot write its state: ${errorMessage(cause)}`;
    if (force || signal.aborted) return print(`Warning: ${problem}`);
    const remedy = isFullDisk(cause) ? 'free up disk space' : 'fix the cause';
    const fix = advice`${remedy} and run the command again, or lose the latest changes with ${coxswain('stop', '--force')}`;
    throw new ClusterError(isFullDisk(cause) ? 'disk-full' : 'command-failed', problem, fix, { cause });
  }
}

/** Writes the objects again, with the changes since the pods began to stop. */
async function closeObjects(
  nodes: readonly ClusterNode[],
  { clock, mode }: ShutdownOptions,
  { print }: ShutdownHost,
  signal: AbortSignal,
): Promise<void> {
  const control = nodes.find(isControlPlane);
  if (control === undefined || mode.objectsInMemory === undefined) return;
  const stopped = mode.objectsInMemory.close(control);
  await withinTime(stopped, { clock, limitMs: flushMs.graceful, signal }).catch((err: unknown) =>
    print(`Warning: changes since the pods began to stop may be lost: ${errorMessage(err)}`),
  );
}
