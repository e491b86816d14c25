import { performance } from 'node:perf_hooks';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { type Clock, sleep } from '../clock.ts';
import { relaxed } from '../coalescing-clock.ts';

type Collect = (options?: { readonly type: 'minor' }) => void;

/** Returns V8's function `gc`. It keeps a context of its own alive. */
function exposeGc(): Collect {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as Collect;
  setFlagsFromString('--no-expose-gc');
  return collect;
}

/** Runs a full garbage collection, a pause of some tens of milliseconds. */
export function collectGarbage(): void {
  exposeGc()();
}

let keptGc: Collect | undefined;

/** Collects only the young generation. That is cheap enough to do many times a second. */
export function collectYoungGeneration(): void {
  keptGc ??= exposeGc();
  keptGc({ type: 'minor' });
}

/** `shrinkHeap` collects several times and moves objects, which would pause a larger heap for too long. */
const shrunkBytesMax = 64 * 1024 * 1024;

/**
 * Collects garbage, and also drops the bytecode of functions that have run rarely or never, compacts the heap and
 * shrinks the young generation. A dropped function is compiled again at its next call.
 */
export async function shrinkHeap(): Promise<void> {
  if (!process.features.inspector || getHeapStatistics().used_heap_size > shrunkBytesMax) return collectGarbage();
  // Only the inspector can request a collection that compacts. A session within the process opens no port.
  const { Session } = process.getBuiltinModule('node:inspector');
  const session = new Session();
  session.connect();
  setFlagsFromString('--stress-flush-code');
  await new Promise((resolve) => {
    session.post('HeapProfiler.collectGarbage', resolve);
  });
  setFlagsFromString('--no-stress-flush-code');
  session.disconnect();
}

/** A process counts as idle when its event loop is busy for less than this fraction of the time. */
const idleBelow = 0.2;
const smallHeapBytes = 128 * 1024 * 1024;

/**
 * Reports whether a process is idle enough for a full collection. The pause grows with the heap, and takes seconds in a
 * large cluster, so the limit for a larger heap is lower in proportion.
 */
export function isIdleEnough(utilization: number, heapBytes: number): boolean {
  return utilization < idleBelow * Math.min(1, smallHeapBytes / heapBytes);
}

/**
 * Shrinks the heap once after start-up, after the first `delayMs` in which the process was idle, so that the pause
 * delays no request. V8 would keep the garbage until the heap has grown by half, which in an idle process never
 * happens. The timer does not keep the process alive.
 */
export function collectAfterStart(
  delayMs: number,
  collect = (): void => void shrinkHeap(),
  isIdle = idleSinceLastCall(),
): void {
  setTimeout(() => {
    if (isIdle()) collect();
    else collectAfterStart(delayMs, collect, isIdle);
  }, delayMs).unref();
}

/** The growth of the heap that justifies shrinking it again. */
const regrowthMin = 16 * 1024 * 1024;

/**
 * Like `collectAfterStart`, but also shrinks the heap after each later burst. It replaces V8's memory reducer, which
 * follows every full collection with two or three more, even if there is nothing to free.
 */
export function collectAfterBursts(
  intervalMs: number,
  collect = (): void => void shrinkHeap(),
  isIdle = idleSinceLastCall(),
  heapBytes = (): number => getHeapStatistics().total_heap_size,
): void {
  let leastBytes = -Infinity;
  setInterval(() => {
    const bytes = heapBytes();
    leastBytes = Math.min(leastBytes, bytes);
    if (!isIdle() || bytes - leastBytes < regrowthMin) return;
    leastBytes = bytes;
    collect();
  }, intervalMs).unref();
}

/** How often idleness is checked. */
const checkIntervalMs = 5000;
/**
 * The heap growth that justifies another collection. A collection also discards V8's optimized code for object shapes
 * with no live instance, which slows the next few thousand requests by about 50%.
 */
const growthMin = 32 * 1024 * 1024;

export interface IdleCollection {
  /**
   * Called at every check; returns true when there was no work since the last call. The default measures the
   * utilisation of the event loop.
   */
  readonly isIdle?: () => boolean;
  /**
   * Delay of a second collection after a burst, for caches that release their entries only later. Released entries do
   * not make memory grow, so the growth check would miss them.
   */
  readonly againMs?: number;
  readonly clock: Clock;
  readonly collect?: () => void;
  readonly usedBytes?: () => number;
}

/**
 * Collects garbage once the process is idle after a burst of work. V8 collects only when more is allocated, so an idle
 * process would keep the garbage of its busiest moment. Never collects while there is work, because a full collection
 * is a pause.
 */
export async function collectWhenIdle(
  {
    isIdle = idleSinceLastCall(),
    againMs,
    clock,
    collect = collectGarbage,
    usedBytes = heapAndBuffers,
  }: IdleCollection,
  { signal }: { readonly signal: AbortSignal },
): Promise<void> {
  let collected = usedBytes();
  let againAtMs = Infinity;
  while (!signal.aborted) {
    await sleep(relaxed(clock), checkIntervalMs, { signal }).catch(() => undefined);
    if (signal.aborted) return;
    const grown = usedBytes() - collected >= growthMin;
    if (!isIdle() || (!grown && clock.monotonicMs() < againAtMs)) continue;
    collect();
    collected = usedBytes();
    againAtMs = grown && againMs !== undefined ? clock.monotonicMs() + againMs : Infinity;
  }
}

function idleSinceLastCall(): () => boolean {
  let before = performance.eventLoopUtilization();
  return () => {
    const { utilization } = performance.eventLoopUtilization(before);
    before = performance.eventLoopUtilization();
    return isIdleEnough(utilization, getHeapStatistics().used_heap_size);
  };
}

export function heapAndBuffers(): number {
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}
