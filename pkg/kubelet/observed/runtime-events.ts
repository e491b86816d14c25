import { Backoff } from '../../base/backoff.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { isCriError } from '../../cri/client/cri-error.ts';
import type { EventClient } from '../../cri/client/event-client.ts';
import type { RuntimeCache } from './runtime-cache.ts';

/** A runtime without event support rejects the stream within this time. */
const acceptedMs = 2000;
const retryOptions = { baseMs: 1000, factor: 2, maxMs: 60_000, jitter: 0 };

/** Triggers a relist when a container exits, and slows periodic relists while the runtime reports events. */
export class RuntimeEvents implements Runnable {
  readonly name = 'runtime events';
  readonly #events: Pick<EventClient, 'follow'>;
  readonly #cache: Pick<RuntimeCache, 'relistSoon' | 'relyOnEvents'>;
  readonly #clock: Clock;
  constructor(
    events: Pick<EventClient, 'follow'>,
    cache: Pick<RuntimeCache, 'relistSoon' | 'relyOnEvents'>,
    deps: { readonly clock: Clock },
  ) {
    this.#events = events;
    this.#cache = cache;
    this.#clock = deps.clock;
  }

  async run(signal: AbortSignal): Promise<void> {
    const backoff = new Backoff(retryOptions);
    while (!signal.aborted) {
      const accepted = this.#clock.after(acceptedMs, () => {
        backoff.reset();
        this.#cache.relyOnEvents(true);
      });
      const hasEvents = await this.#events
        .follow(() => this.#cache.relistSoon(), { signal })
        .then(
          () => true,
          (err: unknown) => !isCriError(err, 'unimplemented'),
        );
      accepted.cancel();
      this.#cache.relyOnEvents(false);
      await sleep(this.#clock, hasEvents ? backoff.nextMs() : retryOptions.maxMs, { signal }).catch(() => undefined);
    }
  }
}
