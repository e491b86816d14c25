import type { Clock } from './clock.ts';
import type { Logger } from './log.ts';
import { aborted, linkSignal } from './signals.ts';

/** What every part that waits and reports needs. Tests pass a fake clock and a logger that records. */
export interface ServiceDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
}

/** A long-running service. `run` resolves only when everything that it started has stopped. */
export interface Runnable {
  readonly name: string;
  run(signal: AbortSignal): Promise<void>;
}

/**
 * Runs services until one ends or `signal` aborts, then stops all in reverse order of start, each only after the next
 * has ended. Rejects with the first failure; a service that returns before it is stopped counts as a failure.
 */
export async function runServices(services: readonly Runnable[], signal: AbortSignal): Promise<void> {
  const failures: Error[] = [];
  let wake: () => void = () => undefined;
  const ended = new Promise<void>((resolve) => {
    wake = resolve;
  });
  signal.addEventListener('abort', wake, { once: true });
  if (signal.aborted) wake();
  let stopping = false;
  const running = services.map((service) => {
    const link = linkSignal();
    const done = service
      .run(link.signal)
      .then(
        () => {
          if (!stopping) failures.push(new Error(`${service.name} ended unexpectedly`));
        },
        (cause: unknown) => {
          if (!stopping) failures.push(new Error(`${service.name} failed`, { cause }));
        },
      )
      .finally(wake);
    return { link, done };
  });
  await ended;
  stopping = true;
  signal.removeEventListener('abort', wake);
  for (const { link, done } of running.reverse()) {
    link.abort(new Error('shutting down'));
    await done;
  }
  if (failures[0] !== undefined) throw failures[0];
}

/** Returns a service that starts `service` once `condition` resolves, unless it is stopped before. */
export function startAfter(condition: Promise<void>, service: Runnable): Runnable {
  return {
    name: service.name,
    run: async (signal) => {
      await Promise.race([condition, aborted(signal)]);
      if (!signal.aborted) await service.run(signal);
    },
  };
}
