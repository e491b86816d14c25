import { checkDns1123Subdomain } from '../api/names.ts';
import { sleep } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import { UntilRollback } from '../base/rollbacks.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { hasCode, isNamespaceTerminating } from './client-error.ts';
import { countDroppedEvent, type DropReason } from './dropped-events.ts';
import { rejectedEvents } from './rejected-events.ts';

/** When the queue is full, the oldest Normal event is dropped, or else the oldest Warning. */
const queueMax = 1000;
const attemptsMax = 12;
const retryMs = 10_000;

export interface QueuedEvent {
  readonly type: 'Normal' | 'Warning';
  readonly reason: string;
  /** The name of the object that the event is about. */
  readonly object: string;
  /** Must be idempotent, because it is repeated after a request whose response was lost. */
  readonly write: () => Promise<void>;
}

type Dependencies = Pick<ClientDependencies, 'clock' | 'random' | 'logger'>;

/**
 * Writes events in the background, in order for each object. `add` never blocks and never fails. While the API server is unavailable, a
 * write is retried until the client is closed, for about two minutes. Every event that is not written is counted. The
 * recorders built on the queue differ in the API version that they write.
 */
export class EventQueue {
  readonly #client: Pick<ApiClient, 'closed'>;
  readonly #deps: Dependencies;
  readonly #waiting = new UntilRollback((): QueuedEvent[] => []);
  readonly #writersMax: number;
  /** The writes in progress, by the name of their object. */
  readonly #writing = new Map<string, Promise<void>>();
  #isOverflowing = false;
  constructor(client: Pick<ApiClient, 'closed'>, deps: Dependencies, writersMax = 1) {
    this.#writersMax = writersMax;
    this.#client = client;
    this.#deps = deps;
  }

  add(event: QueuedEvent): void {
    this.#waiting.value.push(event);
    if (this.#waiting.value.length > queueMax) this.#evict();
    this.#startWrites();
  }

  /** Resolves when all events are written or dropped. */
  async flush(): Promise<void> {
    while (this.#writing.size > 0) await Promise.all(this.#writing.values());
  }

  /** Returns a unique event name: the object's name and the time, or a UUID if that is too long or invalid. */
  nameFor(object: string): string {
    const { clock, random } = this.#deps;
    const stamp = BigInt(Math.floor(clock.nowMs())) * 1_000_000n + BigInt(Math.floor(random.next() * 1e6));
    const name = `${object}.${stamp.toString(16)}`;
    return checkDns1123Subdomain(name).length === 0 ? name : random.uuid();
  }

  #evict(): void {
    const oldestNormal = this.#waiting.value.findIndex(({ type }) => type === 'Normal');
    this.#waiting.value.splice(Math.max(0, oldestNormal), 1);
    countDroppedEvent('queue_full');
    if (!this.#isOverflowing) this.#deps.logger.warn({ queued: queueMax }, 'too many queued events; dropping some');
    this.#isOverflowing = true;
  }

  #startWrites(): void {
    while (this.#writing.size < this.#writersMax) {
      const index = this.#waiting.value.findIndex(({ object }) => !this.#writing.has(object));
      const [event] = index < 0 ? [] : this.#waiting.value.splice(index, 1);
      if (event === undefined) break;
      const written = this.#deliver(event).finally(() => {
        this.#writing.delete(event.object);
        this.#startWrites();
      });
      this.#writing.set(event.object, written);
    }
    if (this.#writing.size === 0) this.#isOverflowing = false;
  }

  async #deliver(event: QueuedEvent): Promise<void> {
    const { clock, random } = this.#deps;
    for (let attempt = 1; ; attempt++) {
      try {
        await event.write();
        return;
      } catch (err) {
        const reason = this.#reasonOf(err);
        if (reason !== 'unavailable' || attempt === attemptsMax) {
          this.#drop(event, reason, err);
          return;
        }
      }
      // The first delay is random, so that the clients of a restarted server do not all return at once.
      const delayMs = attempt === 1 ? retryMs * random.next() : retryMs;
      await sleep(clock, delayMs, { signal: this.#client.closed }).catch(() => undefined);
    }
  }

  #reasonOf(err: unknown): DropReason {
    if (this.#client.closed.aborted) return 'shutdown';
    if (hasCode(err, 'unavailable')) return 'unavailable';
    return isNamespaceTerminating(err) || hasCode(err, 'notFound') ? 'namespace_deleted' : 'rejected';
  }

  #drop({ reason, object }: QueuedEvent, why: DropReason, err: unknown): void {
    countDroppedEvent(why);
    const level = why === 'rejected' || why === 'unavailable' ? 'warn' : 'debug';
    this.#deps.logger[level]({ reason, object, cause: errorMessage(err) }, 'failed to write event');
    if (why === 'rejected') rejectedEvents.onRejected?.(`${reason} of ${object}`, err);
  }
}
