import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { sleep } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodRejection } from '../pod/admission.ts';
import type { PodTermination } from '../pod/termination.ts';
import { podUid } from '../contracts/labels.ts';
import type { PodEvents } from '../contracts/events.ts';
import { podsByStep, type ShutdownStep } from './grace-periods.ts';

/**
 * Detects a host shutdown and delays it.
 *
 * `watch` calls `onChange(true)` when a shutdown begins, and delays it until the returned promise resolves, for at most
 * `delayMs`. It calls `onChange(false)` if the shutdown is cancelled. Rejects if watching fails at any point.
 */
export interface ShutdownWatch {
  watch(
    delayMs: number,
    onChange: (isShuttingDown: boolean) => Promise<void>,
    options: { readonly signal: AbortSignal },
  ): Promise<void>;
}

const checkMs = 100;
/** How long the API may take to store the last statuses. */
const reportMs = 2_000;
const retryMs = 10_000;
/** The upstream file name. The shutdown metrics are read from it. */
const stateFile = 'graceful_node_shutdown_state';
const notYet = '0001-01-01T00:00:00Z';

export interface ShutdownTimes {
  /** Unix time in seconds, or 0 if there was no shutdown or it did not complete. */
  readonly start: number;
  readonly end: number;
}

export interface ShutdownState {
  /** While true, the node is not ready and rejects new pods. */
  isShuttingDown: boolean;
}

/** Returns why no pod can start now. */
export function shutdownRejection({ isShuttingDown }: Readonly<ShutdownState>): PodRejection | undefined {
  return isShuttingDown
    ? { reason: 'NodeShutdown', message: 'Pod was rejected as the node is shutting down.' }
    : undefined;
}

export interface ShutdownManagerDeps extends ServiceDependencies {
  readonly events: PodEvents;
  readonly nodeName: string;
  readonly rootDir: string;
  /** At least one. */
  readonly steps: readonly ShutdownStep[];
  readonly hostInfo: ShutdownWatch;
  /** The pods that have not terminated. */
  readonly pods: () => readonly Pod[];
  readonly end: (uid: string, ending: PodTermination) => void;
  readonly hasEnded: (uid: string) => boolean;
  /** Whether a terminated pod's final status has been written. */
  readonly isReported: (uid: string) => boolean;
  /** Only this manager modifies it. */
  readonly state: ShutdownState;
  /** Called after each change of `state`. */
  readonly onChange: () => void;
  /** Called after a cancelled shutdown with the pods that were terminated for it. */
  readonly onCancelled: (uids: readonly string[]) => void;
}

/** Terminates pods in priority order before the node shuts down. */
export class ShutdownManager implements Runnable {
  readonly name = 'node shutdown';
  readonly #deps: ShutdownManagerDeps;
  /** The pods that were terminated for the current shutdown. */
  #ended: string[] = [];
  constructor(deps: ShutdownManagerDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { hostInfo, steps, clock, logger } = this.#deps;
    const delayMs = steps.reduce((sum, { graceSeconds }) => sum + graceSeconds * 1000, 0);
    let isTold = false;
    while (!signal.aborted) {
      try {
        await hostInfo.watch(delayMs, async (begins) => (begins ? this.#begin(signal) : this.#cancel()), { signal });
      } catch (err) {
        if (signal.aborted) return;
        const level = isTold ? 'debug' : 'warn';
        isTold = true;
        logger[level]({ cause: errorMessage(err) }, 'graceful node shutdown is unavailable');
      }
      await sleep(clock, retryMs, { signal }).catch(() => undefined);
    }
  }

  async #begin(signal: AbortSignal): Promise<void> {
    const { clock, events, nodeName, steps, pods, state, onChange, logger } = this.#deps;
    logger.info({}, 'node is shutting down; terminating all pods');
    events.node(nodeName, 'Normal', 'NodeShutdown', 'Shutdown manager detected shutdown event');
    state.isShuttingDown = true;
    onChange();
    const startTime = new Date(clock.nowMs()).toISOString();
    await this.#store(startTime, notYet);
    for (const step of podsByStep(steps, pods())) {
      if (step.pods.length > 0) await this.#endPods(step.pods, step.graceSeconds, signal);
    }
    await this.#store(startTime, new Date(clock.nowMs()).toISOString());
  }

  async #endPods(pods: readonly Pod[], graceSeconds: number, signal: AbortSignal): Promise<void> {
    const { clock, end, hasEnded, isReported } = this.#deps;
    const message = 'Pod was terminated in response to imminent node shutdown.';
    const uids = pods.map(podUid);
    for (const uid of uids)
      end(uid, { reason: 'Terminated', message, isDisruption: true, graceSecondsMax: graceSeconds });
    this.#ended.push(...uids);
    const wait = async (deadlineMs: number, done: (uid: string) => boolean): Promise<void> => {
      while (!signal.aborted && clock.monotonicMs() < deadlineMs && !uids.every(done))
        await sleep(clock, checkMs, { signal }).catch(() => undefined);
    };
    const deadlineMs = clock.monotonicMs() + graceSeconds * 1000;
    await wait(deadlineMs, hasEnded);
    await wait(Math.min(deadlineMs, clock.monotonicMs() + reportMs), isReported);
  }

  async #cancel(): Promise<void> {
    const { events, nodeName, state, onChange, onCancelled } = this.#deps;
    if (!state.isShuttingDown) return;
    events.node(nodeName, 'Normal', 'NodeShutdown', 'Shutdown manager detected shutdown cancellation');
    state.isShuttingDown = false;
    onChange();
    onCancelled(this.#ended);
    this.#ended = [];
    return Promise.resolve();
  }

  async #store(startTime: string, endTime: string): Promise<void> {
    const { rootDir, logger } = this.#deps;
    try {
      await replaceFile(path.join(rootDir, stateFile), JSON.stringify({ startTime, endTime }), { mode: 0o644 });
    } catch (err) {
      logger.warn({ cause: errorMessage(err) }, 'failed to save graceful shutdown state');
    }
  }
}

/** Returns when the last graceful shutdown of this node began and ended. */
export async function lastShutdown(rootDir: string): Promise<ShutdownTimes> {
  const seconds = (time: string | undefined): number => Math.max(0, Date.parse(time ?? notYet) / 1000);
  try {
    const { startTime, endTime } = JSON.parse(await readFile(path.join(rootDir, stateFile), 'utf8')) as Partial<
      Record<'startTime' | 'endTime', string>
    >;
    return { start: seconds(startTime), end: seconds(endTime) };
  } catch {
    return { start: 0, end: 0 };
  }
}
