import type { Features } from '../../api/features/features.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { SystemClock } from '../../base/clock.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { connectClient } from '../../client/connect-client.ts';
import { recordersOf } from '../../client/event-recorder.ts';
import { InformerSet } from '../../client/informer-set.ts';
import { events } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { until } from '../../base/testing/until.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { defaultTuning } from '../tuning.ts';

/** Runs complete controllers against the fake API server, over real HTTP on the loopback interface. */
export class ControllerRig {
  readonly clock = new SystemClock();
  readonly random = new SeededRandom(11);
  readonly server: FakeApiServer;
  readonly #stop = new AbortController();
  #client: ApiClient | undefined;
  #running: Promise<void> = Promise.resolve();

  /** The server also serves these kinds of CustomResourceDefinitions. */
  constructor(customKinds: readonly KindRow[] = []) {
    this.server = new FakeApiServer({ clock: this.clock, random: this.random }, customKinds);
  }

  async start(...factories: readonly ControllerFactory[]): Promise<void> {
    await this.server.start();
    const deps = { clock: this.clock, random: this.random, logger: silentLogger };
    const client = connectClient({ server: this.server.url }, deps);
    this.#client = client;
    const informers = new InformerSet(client, deps);
    const context: ControllerContext = {
      ...deps,
      client,
      reader: client,
      informers,
      features: defaultFeatures,
      tuning: defaultTuning,
      recorder: recordersOf(client, deps),
    };
    const services: readonly Runnable[] = factories.map((factory) => factory(context));
    this.#running = runServices([informers, ...services], this.#stop.signal);
  }

  async end(): Promise<void> {
    this.#stop.abort(new Error('test over'));
    try {
      await this.#running;
    } finally {
      this.#client?.close();
      await this.server.stop();
    }
  }

  async until(what: string, condition: () => boolean): Promise<void> {
    await until(what, condition);
  }

  /** "Reason: message" of every event, oldest first. */
  events(): readonly string[] {
    return this.server.all(events).map(({ reason, message }) => `${reason ?? ''}: ${message ?? ''}`);
  }
}

/** Runs the controller with another Kubernetes version or other feature gates. */
export function withFeatures(features: Features, factory: ControllerFactory): ControllerFactory {
  return (context) => factory({ ...context, features });
}

export async function withRig(
  factories: readonly ControllerFactory[],
  body: (rig: ControllerRig) => Promise<void>,
  customKinds: readonly KindRow[] = [],
): Promise<void> {
  const rig = new ControllerRig(customKinds);
  await rig.start(...factories);
  try {
    await body(rig);
  } finally {
    await rig.end();
  }
}
