import type { TraceEvent } from '../../base/tracing/step.ts';

/**
 * Maximum bytes queued for one client; more than the journal holds. A client that falls further behind is disconnected
 * and resumes from its last revision.
 */
export const outboxBytesMax = 32 * 1024 * 1024;
/** Above this size, producers that support backpressure wait. */
const enoughBytes = 512 * 1024;
/** Maximum size of one batch, which is sent as one WebSocket message. */
const batchBytes = 128 * 1024;

export const entryLine = (entries: TraceEvent): string => `${JSON.stringify(entries)}\n`;

/** The lines that one client has not been sent yet, in order. */
export class Outbox {
  #waiting: string[] = [];
  #bytes = 0;
  #closed = false;
  #wake = (): void => undefined;
  #hasRoom: (() => void)[] = [];
  readonly #overflowed: () => void;
  /** `overflowed` is called when the outbox has closed because the client is too far behind. */
  constructor(known: readonly string[], overflowed: () => void) {
    this.#overflowed = overflowed;
    for (const line of known) this.add(line);
  }

  /** Queues a live entry without blocking. */
  readonly add = (line: string): void => {
    if (this.#closed) return;
    this.#waiting.push(line);
    this.#bytes += line.length;
    this.#wake();
    if (this.#bytes <= outboxBytesMax) return;
    this.close();
    this.#overflowed();
  };

  /** Queues entries that are buffered elsewhere. Resolves when the client has read most of the earlier lines. */
  async addLater(entries: readonly TraceEvent[]): Promise<void> {
    while (this.#bytes > enoughBytes && !this.#closed)
      await new Promise<void>((resolve) => {
        this.#hasRoom.push(resolve);
      });
    for (const one of entries) this.add(entryLine(one));
  }

  /** The next lines to send; none when the outbox is closed. */
  async next(): Promise<readonly string[]> {
    if (this.#waiting.length === 0 && !this.#closed)
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    let [count, bytes] = [0, 0];
    while (count < this.#waiting.length && bytes < batchBytes) bytes += this.#waiting[count++]?.length ?? 0;
    this.#bytes -= bytes;
    for (const go of this.#hasRoom.splice(0)) go();
    return this.#waiting.splice(0, count);
  }

  readonly close = (): void => {
    this.#closed = true;
    this.#waiting = [];
    this.#bytes = 0;
    this.#wake();
    for (const go of this.#hasRoom.splice(0)) go();
  };
}
