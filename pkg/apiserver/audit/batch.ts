import type { Clock, Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import { eventBytes, type AuditEvent, type AuditSink } from './event.ts';
import { eventsLost, requestsRejected } from './counts.ts';

export type AuditMode = 'batch' | 'blocking' | 'blocking-strict';

export interface BatchOptions {
  /** Limit of buffered events; more are dropped, and their number is logged. */
  readonly bufferMax: number;
  readonly batchMax: number;
  /** How long the first event of a batch waits for others; 0: batches are sent at once. */
  readonly waitMs: number;
  /** Batches per second, and the burst after an idle period; absent: no limit. */
  readonly throttle?: { readonly perSecond: number; readonly burst: number };
  /** Maximum number of batches in flight. The default, 1, preserves their order. */
  readonly parallelMax?: number;
}

/** Sends events; rejects when that fails. */
export type Send = (events: readonly AuditEvent[]) => Promise<void>;

/**
 * Writes each event while its request waits. When that fails, blocking-strict mode rejects the request, and blocking
 * mode only logs the error.
 */
export class BlockingSink implements AuditSink {
  readonly #send: Send;
  readonly #strict: boolean;
  readonly #logger: Logger;
  constructor(send: Send, strict: boolean, logger: Logger) {
    this.#send = send;
    this.#strict = strict;
    this.#logger = logger;
  }
  async record(event: AuditEvent): Promise<void> {
    try {
      await this.#send([event]);
    } catch (err) {
      this.#logger.error({ auditId: event.auditID, cause: errorMessage(err) }, 'audit event lost');
      // Only a request that has not started yet can be rejected.
      if (!this.#strict || event.stage !== 'RequestReceived') return;
      requestsRejected.add();
      throw err;
    }
  }
  close(): Promise<void> {
    return Promise.resolve();
  }
}

/** Maximum JSON size of buffered and in-flight events. Further events are dropped, as with `bufferMax`. */
export const auditBufferBytesMax = 64 * 1024 * 1024;

interface Buffered {
  readonly event: AuditEvent;
  readonly bytes: number;
}

/** Buffers events and sends them in batches. Requests never wait. */
export class BatchSink implements AuditSink {
  readonly #send: Send;
  readonly #options: BatchOptions;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  #waiting: Buffered[] = [];
  #timer: Timer | undefined;
  #draining: Promise<void> | undefined;
  readonly #sending = new Set<Promise<void>>();
  #bytes = 0;
  #dropped = 0;
  #closed = false;
  #tokens: number;
  #refilledMs: number;
  constructor(send: Send, options: BatchOptions, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#send = send;
    this.#options = options;
    this.#deps = deps;
    this.#tokens = options.throttle?.burst ?? 0;
    this.#refilledMs = deps.clock.monotonicMs();
  }

  record(event: AuditEvent): Promise<void> {
    const bytes = eventBytes(event);
    if (this.#closed || this.#waiting.length >= this.#options.bufferMax || this.#bytes + bytes > auditBufferBytesMax) {
      this.#dropped++;
      eventsLost.add(['buffered']);
      return Promise.resolve();
    }
    this.#waiting.push({ event, bytes });
    this.#bytes += bytes;
    if (this.#waiting.length >= this.#options.batchMax || this.#options.waitMs === 0) this.#flush();
    else this.#timer ??= this.#deps.clock.after(this.#options.waitMs, () => this.#flush());
    return Promise.resolve();
  }

  #flush(): void {
    this.#timer?.cancel();
    this.#timer = undefined;
    this.#draining ??= this.#drain().finally(() => {
      this.#draining = undefined;
    });
  }

  async #drain(): Promise<void> {
    // Events that are recorded in the same turn of the event loop share a batch.
    await Promise.resolve();
    while (this.#waiting.length > 0) {
      const delayMs = this.#closed ? 0 : this.#delayMs();
      if (delayMs > 0)
        await new Promise<void>((resolve) => {
          this.#deps.clock.after(delayMs, resolve);
        });
      const batch = this.#waiting.splice(0, this.#options.batchMax);
      if (this.#dropped > 0) {
        this.#deps.logger.error({ dropped: this.#dropped }, 'audit events dropped: buffer full');
        this.#dropped = 0;
      }
      const sending = this.#deliver(batch).finally(() => this.#sending.delete(sending));
      this.#sending.add(sending);
      if (this.#sending.size >= (this.#options.parallelMax ?? 1)) await Promise.race(this.#sending);
    }
  }

  async #deliver(batch: readonly Buffered[]): Promise<void> {
    try {
      await this.#send(batch.map(({ event }) => event));
    } catch (err) {
      this.#deps.logger.error({ events: batch.length, cause: errorMessage(err) }, 'audit events lost');
    }
    for (const { bytes } of batch) this.#bytes -= bytes;
  }

  /** Returns how long the next batch must wait, by a token bucket. */
  #delayMs(): number {
    const { throttle } = this.#options;
    if (throttle === undefined) return 0;
    const nowMs = this.#deps.clock.monotonicMs();
    this.#tokens =
      Math.min(throttle.burst, this.#tokens + ((nowMs - this.#refilledMs) * throttle.perSecond) / 1000) - 1;
    this.#refilledMs = nowMs;
    return this.#tokens >= 0 ? 0 : (-this.#tokens * 1000) / throttle.perSecond;
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#flush();
    await this.#draining;
    await Promise.all(this.#sending);
  }
}
