import { SystemClock, type Clock } from '../../base/clock.ts';
import type { Transport } from '../../client/transport.ts';
import type { InProcessSocket } from '../simulator/in-process-socket.ts';
import { packLink } from './cluster-link.ts';
import { initialSnapshot } from './initial-snapshot.ts';
import { RunningClock } from './running-clock.ts';
import { savedStateOf, snapshotOf, type SavedState } from './saved-state.ts';
import { startBrowserControlPlane, type BrowserControlPlane } from './browser-control-plane.ts';

const nodes = 3;

/** What changes later than this before the tab is closed may be lost. */
const saveEveryMs = 300;

/** A cluster that people play with. Its time goes on by itself, and can be ahead of the computer's. */
export interface BrowserCluster {
  /** Requests of the user who made the cluster, and may do everything. */
  readonly transport: Transport;
  /** Joins that user with a container, for `exec` and `attach`. Rejects if it does not run. */
  openSocket(path: string): Promise<InProcessSocket>;
  /** Tells how far its time is ahead, now and whenever that changes. Returns what ends it. */
  followTime(listener: (aheadMs: number) => void): () => void;
  /** What would have happened by then has happened when it resolves. */
  advance(ms: number): Promise<void>;
  /** Its state, as a text for an address. */
  link(): Promise<string>;
  /** Makes it a new cluster. Whoever watches sees everything being deleted. */
  startOver(): Promise<void>;
  stop(): Promise<void>;
}

export interface BrowserClusterOptions {
  /** What to begin with; a new cluster otherwise. */
  readonly from?: SavedState | undefined;
  /** Called again and again while something changes, one call at a time. When it fails, nothing is saved any more. */
  readonly save?: (state: SavedState) => Promise<void>;
  /** The computer's. */
  readonly clock?: Clock;
}

/** Calls `save` after each change, until it fails or the returned function is called. */
function saveChanges(clock: Clock, changes: () => number, save: () => Promise<void>): () => void {
  let saved = -1;
  const look = async (): Promise<void> => {
    const now = changes();
    if (now !== saved) await save();
    saved = now;
    timer = clock.after(saveEveryMs, next);
  };
  const next = (): void => void look().catch(() => undefined);
  let timer = clock.after(saveEveryMs, next);
  return () => timer.cancel();
}

export async function startBrowserCluster(options: BrowserClusterOptions = {}): Promise<BrowserCluster> {
  const { from, save, clock: computer = new SystemClock() } = options;
  const listeners = new Set<(aheadMs: number) => void>();
  const aheadMs = (): number => clock.nowMs() - computer.nowMs();
  /** Changes that no request has made. */
  let moves = 0;
  const moved = (): void => {
    moves++;
    for (const listener of listeners) listener(aheadMs());
  };
  // No object is from the future.
  const clock = new RunningClock(computer, Math.max(computer.nowMs(), from?.nowMs ?? 0), moved);
  const plane: BrowserControlPlane = await startBrowserControlPlane({
    nodes,
    containers: 'played',
    clock,
    ...(from !== undefined && { from: snapshotOf(from) }),
  });
  const transport = plane.transport('kubernetes-admin', 'system:masters');
  const state = (): SavedState => savedStateOf(plane.snapshot(), clock.nowMs());
  const stopSaving =
    save === undefined
      ? () => undefined
      : saveChanges(
          computer,
          () => plane.faults.writes + moves,
          () => save(state()),
        );
  let last: Promise<void> = Promise.resolve();
  const inTurn = (work: () => Promise<void>): Promise<void> => {
    const done = last.then(work);
    last = done.catch(() => undefined);
    return done;
  };
  return {
    transport,
    openSocket: (path) => plane.openSocket(transport, path),
    followTime: (listener) => {
      listeners.add(listener);
      listener(aheadMs());
      return () => listeners.delete(listener);
    },
    advance: (ms) => inTurn(() => plane.advance(ms)),
    link: async () => {
      const plain = await initialSnapshot(nodes, clock.nowMs());
      return packLink(savedStateOf(plane.snapshot(), clock.nowMs(), plain));
    },
    startOver: () =>
      inTurn(async () => {
        await plane.restore(await initialSnapshot(nodes, clock.nowMs()));
        moved();
      }),
    stop: async () => {
      stopSaving();
      await plane.stop();
      clock.stop();
    },
  };
}
