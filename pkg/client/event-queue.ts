import { errorMessage } from '../base/errors.ts';
import type { ClientDependencies } from './api-client.ts';

/** When the queue is full, the oldest events are dropped. */
const queueMax = 1000;

/**
 * Writes events in the background, in order. `add` never blocks and never fails. Undelivered events are lost when the
 * process exits. The recorders built on it differ in the API version that they write.
 */
export class EventQueue {
  readonly #deps: Pick<ClientDependencies, 'clock' | 'random' | 'logger'>;
  readonly #waiting: { readonly reason: string; readonly write: () => Promise<void> }[] = [];
  #writing: Promise<void> | undefined;
  constructor(deps: Pick<ClientDependencies, 'clock' | 'random' | 'logger'>) {
    this.#deps = deps;
  }

  add(reason: string, write: () => Promise<void>): void {
    if (this.#waiting.length >= queueMax) this.#waiting.shift();
    this.#waiting.push({ reason, write });
    this.#writing ??= this.#drain();
  }

  /** Resolves when all events are written or dropped. */
  async flush(): Promise<void> {
    while (this.#writing !== undefined) await this.#writing;
  }

  /** Returns a unique event name, made of the object's name and the time. */
  nameFor(object: string): string {
    const { clock, random } = this.#deps;
    const stamp = BigInt(Math.floor(clock.nowMs())) * 1_000_000n + BigInt(Math.floor(random.next() * 1e6));
    return `${object}.${stamp.toString(16)}`;
  }

  async #drain(): Promise<void> {
    for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) {
      const { reason, write } = next;
      await write().catch((err: unknown) => {
        this.#deps.logger.debug({ reason, cause: errorMessage(err) }, 'failed to write event');
      });
    }
    // Reset this in the same tick as the last queue check. Otherwise an event added in between would not be written.
    this.#writing = undefined;
  }
}
