import { type Runnable, runServices } from '../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../client/api-client.ts';
import { recordersOf } from '../client/event-recorder.ts';
import { InformerSet } from '../client/informer-set.ts';
import type { ControllerContext } from './contracts.ts';
import { unimplementedControllers, type ControllerEntry, type ControllerOptions } from './registry.ts';

export interface ControllerManagerConfig {
  /** Reads for all controllers. */
  readonly client: ApiClient;
  /** Returns the client that a controller writes with, authenticated as this service account. */
  readonly clientOf: (account: string) => ApiClient;
  readonly selected: readonly ControllerEntry[];
  readonly options: ControllerOptions;
}

/**
 * Runs the selected controllers on one set of shared informers until the signal aborts. Rejects when a controller
 * fails: transient errors are retried inside the controllers, so only a bug gets here.
 */
export async function runControllers(
  config: ControllerManagerConfig,
  deps: ClientDependencies,
  signal: AbortSignal,
): Promise<void> {
  const informers = new InformerSet(config.client, deps);
  const services: Runnable[] = [];
  for (const entry of config.selected) {
    if (entry.gate !== undefined && !config.options.features.enabled(entry.gate)) continue;
    const made = entry.make(config.options);
    if ('disabledBecause' in made) {
      deps.logger.warn({ controller: entry.name, cause: made.disabledBecause }, 'controller not started');
      continue;
    }
    services.push(made(contextFor(entry, config, informers, deps)));
  }
  deps.logger.warn({ controllers: unimplementedControllers }, 'some upstream controllers are not implemented');
  deps.logger.info({ controllers: services.map(({ name }) => name) }, 'starting controllers');
  await runServices([informers, ...services], signal);
}

function contextFor(
  entry: ControllerEntry,
  config: ControllerManagerConfig,
  informers: InformerSet,
  deps: ClientDependencies,
): ControllerContext {
  const client = config.clientOf(entry.account);
  return {
    ...deps,
    client,
    reader: config.client,
    informers,
    features: config.options.features,
    tuning: config.options,
    workers: config.options.workers[entry.name],
    logger: deps.logger.child({ controller: entry.name }),
    recorder: recordersOf(client, deps),
  };
}
