import type { Clock } from '../../base/clock.ts';
import { HighResolutionTime } from '../../base/tracing/high-resolution-time.ts';
import { stopTracing } from '../../base/tracing/step-scope.ts';
import { Ring } from '../../base/collections/ring.ts';
import type { Step, StepRecorder, WriteRecord } from '../../base/tracing/step.ts';
import { entryLine } from './outbox.ts';

/** How many writes are kept, and how many steps: a few minutes of a busy cluster. */
const keptMax = 20_000;
/** The limit of the kept writes, and of the kept steps, as JSON. */
export const journalBytesMax = 8 * 1024 * 1024;
/** Larger steps are dropped. The largest usual ones are the scheduler's results for 200 nodes. */
export const stepBytesMax = 1024 * 1024;

type Listener = (line: string) => void;

/** Entries are kept as the lines that clients get. A line shares no memory with the request that it describes. */
interface Entry {
  readonly line: string;
  /** When the write was made, or the step ended. */
  readonly at: number;
}

/**
 * Records the authors of this server's recent writes and, once a client has started watching, the steps of all
 * components.
 */
export class Journal implements StepRecorder {
  readonly #time: HighResolutionTime;
  readonly #writes = new Ring<Entry & { readonly revision: number }>(keptMax, journalBytesMax);
  readonly #steps = new Ring<Entry>(keptMax, journalBytesMax);
  readonly #listeners = new Set<Listener>();
  readonly #wantedListeners = new Set<(wanted: boolean) => void>();

  constructor(clock: Clock) {
    this.#time = new HighResolutionTime(clock);
  }

  /** Milliseconds since 1970, with a fraction. */
  nowMs(): number {
    return this.#time.nowMs();
  }

  get wanted(): boolean {
    return this.#listeners.size > 0;
  }

  wrote(made: Omit<WriteRecord, 'at'>): void {
    const write = { ...made, at: this.nowMs() };
    const line = entryLine({ write });
    this.#writes.push({ line, at: write.at, revision: write.revision }, line.length);
    for (const listener of this.#listeners) listener(line);
  }

  note(step: Step): void {
    const line = entryLine({ step });
    if (line.length > stepBytesMax) return;
    this.#steps.push({ line, at: step.at + step.tookMs }, line.length);
    for (const listener of this.#listeners) listener(line);
  }

  /** Writes after a revision, then the steps that ended after it was written, as lines of JSON. */
  since(revision: number): readonly string[] {
    const writes = this.#writes.items();
    const from = writes.findLast((write) => write.revision <= revision)?.at ?? 0;
    const steps = this.#steps.items().filter(({ at }) => at >= from);
    return [...writes.filter((write) => write.revision > revision), ...steps].map(({ line }) => line);
  }

  /** Calls `listener` with each new entry until the signal aborts. Steps are collected while there is a listener. */
  listen(listener: Listener, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#listeners.add(listener);
    if (this.#listeners.size === 1) this.#notifyWanted();
    signal.addEventListener(
      'abort',
      () => {
        if (this.#listeners.delete(listener) && this.#listeners.size === 0) this.#notifyWanted();
      },
      { once: true },
    );
  }

  onWanted(tell: () => void, signal: AbortSignal): void {
    this.followWanted((wanted) => {
      if (wanted) tell();
    }, signal);
  }

  /** Calls `listener` immediately, and whenever the first watcher arrives or the last one leaves. */
  followWanted(listener: (wanted: boolean) => void, signal: AbortSignal): void {
    if (signal.aborted) return;
    this.#wantedListeners.add(listener);
    signal.addEventListener('abort', () => this.#wantedListeners.delete(listener), { once: true });
    listener(this.wanted);
  }

  #notifyWanted(): void {
    if (!this.wanted) stopTracing();
    for (const listener of this.#wantedListeners) listener(this.wanted);
  }
}
