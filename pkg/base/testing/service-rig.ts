// Runs long-lived services in a Jest test, and stops them at its end.
import { VirtualClock } from '../clock.ts';
import type { Runnable } from '../lifecycle.ts';
import { type Logger, silentLogger } from '../log.ts';
import { SeededRandom } from '../random.ts';

const stopFunctions: (() => Promise<void>)[] = [];

afterEach(async () => {
  for (const stop of stopFunctions.splice(0).reverse()) await stop();
});

/** Returns a function that stops the service before the end of the test. */
export function runDuringTest(service: Pick<Runnable, 'run'>): () => Promise<void> {
  const controller = new AbortController();
  const running = service.run(controller.signal);
  const stop = async (): Promise<void> => {
    controller.abort(new Error('stopped by the test'));
    await running;
  };
  stopFunctions.push(stop);
  return stop;
}

/** The usual dependencies of a service, with virtual time. */
export class VirtualDependencies {
  readonly clock = new VirtualClock(Date.parse('2026-01-01T00:00:00Z'));
  readonly random = new SeededRandom(1);
  /** The messages of the levels info and warn. */
  readonly logged: string[] = [];
  readonly logger: Logger = {
    ...silentLogger,
    info: (_fields, message) => void this.logged.push(message),
    warn: (_fields, message) => void this.logged.push(message),
    child: () => this.logger,
  };
}
