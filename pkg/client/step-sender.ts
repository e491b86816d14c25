import { sleep } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import type { Runnable } from '../base/lifecycle.ts';
import { enableWorkTracking } from '../base/async-work-tracker.ts';
import type { Step, StepRecorder } from '../base/step.ts';
import { stopTracing } from '../base/step-scope.ts';
import type { ApiClient, ClientDependencies } from './api-client.ts';
import { ClientError } from './client-error.ts';

const path = '/debug/steps';
/** Steps wait so long for others, so that a burst is one request. */
const batchMs = 200;
/** Steps that wait to be sent; the oldest are dropped beyond it. */
const waitingMax = 5000;
/** After a lost connection; and where the server has no such path, as upstream's has not, or does not let this process. */
const [retryMs, absentMs] = [5_000, 600_000];

/**
 * Sends the API server what this process does, while a page follows the cluster. The server announces such pages on
 * one open answer, which is silent otherwise. To lose steps is harmless, so nothing ever waits for them.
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

  /** The connection to the API server, which some processes have later than their other parts. */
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
        this.#deps.logger.debug({ cause: errorMessage(err) }, 'nobody can look at the steps of this process');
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
      this.#deps.logger.debug({ cause: errorMessage(err), steps: steps.length }, 'steps were not delivered');
    });
  }
}
