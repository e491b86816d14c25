import { SystemClock, type Clock } from '../../../base/clock.ts';
import type { Transport } from '../../../client/transport.ts';
import type { InProcessSocket } from '../../../libraries/simulator/in-process-socket.ts';
import { packLink } from './cluster-link.ts';
import { initialSnapshot } from './initial-snapshot.ts';
import { RunningClock } from './running-clock.ts';
import { toSavedState, fromSavedState, type BrowserState } from './saved-state.ts';
import { startBrowserControlPlane, type BrowserControlPlane } from './browser-control-plane.ts';

const nodes = 3;

/** Interval between saves. Changes made within this time before the tab closes may be lost. */
const saveEveryMs = 300;

/** The playground's cluster. Its clock runs in real time and can be moved ahead of the system clock. */
export interface BrowserCluster {
  /** Sends requests as the cluster administrator. */
  readonly transport: Transport;
  /** Opens an `exec` or `attach` stream as the cluster administrator. Rejects if the container is not running. */
  openSocket(path: string): Promise<InProcessSocket>;
  /**
   * Reports the cluster clock's offset from the system clock, now and on every change. Returns an unsubscribe function.
   */
  watchClockOffset(listener: (aheadMs: number) => void): () => void;
  /** Moves the clock ahead. Resolves after all timers that became due have run. */
  advance(ms: number): Promise<void>;
  /** Returns the cluster's state, encoded for use in a URL. */
  link(): Promise<string>;
  /** Resets the cluster to its initial state. Watchers receive a deletion for every object. */
  reset(): Promise<void>;
  stop(): Promise<void>;
}

export interface BrowserClusterOptions {
  /** The state to restore. Defaults to a new cluster. */
  readonly from?: BrowserState | undefined;
  /** Called after changes, never concurrently. It is not called again after it fails. */
  readonly save?: (state: BrowserState) => Promise<void>;
  /** The system clock. */
  readonly clock?: Clock;
}

/** Polls for changes and calls `save`, until `save` fails or the returned function is called. */
function saveChanges(clock: Clock, changes: () => number, save: () => Promise<void>): () => void {
  let saved = -1;
  const poll = async (): Promise<void> => {
    const now = changes();
    if (now !== saved) await save();
    saved = now;
    timer = clock.after(saveEveryMs, next);
  };
  const next = (): void => void poll().catch(() => undefined);
  let timer = clock.after(saveEveryMs, next);
  return () => timer.cancel();
}

export async function startBrowserCluster(options: BrowserClusterOptions = {}): Promise<BrowserCluster> {
  const { from, save, clock: systemClock = new SystemClock() } = options;
  const listeners = new Set<(aheadMs: number) => void>();
  const aheadMs = (): number => clock.nowMs() - systemClock.nowMs();
  /** Counts clock jumps and resets, which change the state without an API write. */
  let clockChanges = 0;
  const onClockChange = (): void => {
    clockChanges++;
    for (const listener of listeners) listener(aheadMs());
  };
  // Start no earlier than the saved time, so that no object has a timestamp in the future.
  const clock = new RunningClock(systemClock, Math.max(systemClock.nowMs(), from?.nowMs ?? 0), onClockChange);
  const plane: BrowserControlPlane = await startBrowserControlPlane({
    nodes,
    containers: 'simulated',
    clock,
    ...(from !== undefined && { from: fromSavedState(from) }),
  });
  const transport = plane.transport('kubernetes-admin', 'system:masters');
  const state = (): BrowserState => toSavedState(plane.snapshot(), clock.nowMs());
  const stopSaving =
    save === undefined
      ? () => undefined
      : saveChanges(
          systemClock,
          () => plane.faults.writes + clockChanges,
          () => save(state()),
        );
  let last: Promise<void> = Promise.resolve();
  const serialize = (work: () => Promise<void>): Promise<void> => {
    const done = last.then(work);
    last = done.catch(() => undefined);
    return done;
  };
  return {
    transport,
    openSocket: (path) => plane.openSocket(transport, path),
    watchClockOffset: (listener) => {
      listeners.add(listener);
      listener(aheadMs());
      return () => listeners.delete(listener);
    },
    advance: (ms) => serialize(() => plane.advance(ms)),
    link: async () => {
      const baseline = await initialSnapshot(nodes, clock.nowMs());
      return packLink(toSavedState(plane.snapshot(), clock.nowMs(), baseline));
    },
    reset: () =>
      serialize(async () => {
        await plane.restore(await initialSnapshot(nodes, clock.nowMs()));
        onClockChange();
      }),
    stop: async () => {
      stopSaving();
      await plane.stop();
      clock.stop();
    },
  };
}
