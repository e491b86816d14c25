import { sleep } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import type { Runnable } from '../base/lifecycle.ts';
import { enableWorkTracking } from '../base/tracing/async-work-tracker.ts';
import type { Step, StepRecorder } from '../base/tracing/step.ts';
import { stopTracing } from '../base/tracing/step-scope.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { ClientError } from './client-error.ts';

const path = '/debug/steps';
/** Steps are batched for this long, so that a burst takes one request. */
const batchMs = 200;
/** The maximum number of unsent steps. The oldest are dropped first. */
const waitingMax = 5000;
/** Retry delays: after a lost connection, and when the endpoint is forbidden or missing (as in upstream Kubernetes). */
const [retryMs, absentMs] = [5_000, 600_000];

/**
 * Sends this component's steps to the API server while a dashboard is connected. The server announces dashboards on one
 * streaming response that is otherwise idle. Losing steps is harmless, so delivery never blocks anything.
 */
export class StepSender implements StepRecorder {
  wanted = false;
  readonly #deps: Pick<ClientDependencies, 'clock' | 'logger'>;
  #client: ApiClient | undefined;
  readonly #began = new Set<() => void>();
  #waiting: Step[] = [];
  #sending = false;
  constructor(deps: Pick<ClientDependencies, 'clock' | 'logger'>) {
    this.#deps = deps;
    enableWorkTracking();
  }

  /** Sets the API client, which some components create only after their other parts. */
  through(client: ApiClient): Runnable {
    this.#client = client;
    return { name: 'steps', run: (signal) => this.#listen(client, signal) };
  }

  onWanted(notify: () => void, signal: AbortSignal): void {
    this.#began.add(notify);
    signal.addEventListener('abort', () => this.#began.delete(notify), { once: true });
  }

  note(step: Step): void {
    if (!this.wanted) return;
    this.#waiting.push(step);
    if (this.#waiting.length > waitingMax) this.#waiting.shift();
    if (this.#sending) return;
    this.#sending = true;
    this.#deps.clock.after(batchMs, () => void this.#send());
  }

  async #listen(client: ApiClient, signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      let pauseMs = retryMs;
      try {
        for await (const line of client.lines(`${path}/wanted?watch=1`, { signal }))
          this.#want((JSON.parse(line) as { readonly wanted: boolean }).wanted);
      } catch (err) {
        if (err instanceof ClientError && (err.code === 'notFound' || err.code === 'forbidden')) pauseMs = absentMs;
        this.#deps.logger.debug({ cause: errorMessage(err) }, 'step tracing is unavailable');
      }
      this.#want(false);
      await sleep(this.#deps.clock, pauseMs, { signal }).catch(() => undefined);
    }
  }

  #want(wanted: boolean): void {
    const begins = wanted && !this.wanted;
    this.wanted = wanted;
    if (!wanted) {
      this.#waiting = [];
      stopTracing();
    }
    if (begins) for (const notify of this.#began) notify();
  }

  async #send(): Promise<void> {
    const steps = this.#waiting;
    this.#waiting = [];
    this.#sending = false;
    if (steps.length === 0) return;
    await this.#client?.raw('POST', path, steps).catch((err: unknown) => {
      this.#deps.logger.debug({ cause: errorMessage(err), steps: steps.length }, 'failed to send steps');
    });
  }
}
