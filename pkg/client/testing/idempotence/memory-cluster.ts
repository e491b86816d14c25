import { setImmediate as nextTurn } from 'node:timers/promises';
import { DerivedClock, type Timer, VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { SeededRandom } from '../../../base/random.ts';
import type { FaultyRun } from '../../../base/testing/faulty-run.ts';
import { ApiClient, type ClientDependencies } from '../../api-client.ts';
import { FakeApiServer } from '../fake-api-server.ts';
import { MemoryTransport } from '../memory-transport.ts';
import { settled } from '../virtual-time.ts';
import type { KindRow } from '../../../generated/schema-types.ts';
import { type FailedWrite, ComponentTransport, type Traffic } from './component-transport.ts';
import { type PlainState, plainState } from './plain-state.ts';

/** A Wednesday. */
const startMs = Date.parse('2030-01-09T12:00:00Z');
/** Stops actors that would otherwise react to each other forever. */
const reactionsMax = 100;

/** A component that talks only to the API server, such as a controller manager. Resolves when the signal aborts. */
export type Component = (client: ApiClient, deps: ClientDependencies, signal: AbortSignal) => Promise<void>;

export interface Run {
  readonly component: Component;
  readonly seconds: number;
  /** Simulates kubelets, drivers and other actors whenever the component is idle. */
  readonly others: (cluster: MemoryCluster) => void;
  readonly failedWrite?: FailedWrite;
  /** A call, such as "create pods", that always fails. */
  readonly refusedCall?: string | undefined;
}

/** An in-memory cluster with virtual time. Its objects persist across component restarts. */
export class MemoryCluster {
  readonly clock: VirtualClock;
  readonly server: FakeApiServer;
  readonly traffic: Traffic = { reads: 0, watched: new Set(), byName: new Set(), failed: new Set(), requests: [] };
  readonly #random: SeededRandom;
  readonly #customKinds: readonly KindRow[];
  readonly #held = new Map<string, (() => void)[]>();
  #last: Promise<unknown> = Promise.resolve();
  constructor(customKinds: readonly KindRow[] = [], { nowMs, seed } = { nowMs: startMs, seed: 7 }) {
    this.clock = new VirtualClock(nowMs);
    this.#random = new SeededRandom(seed);
    this.#customKinds = customKinds;
    this.server = new FakeApiServer({ clock: this.clock, random: this.#random }, customKinds);
  }

  /** Returns an independent copy with the same objects and the same time. A new seed avoids repeated names. */
  copy(seed = 8): MemoryCluster {
    const copy = new MemoryCluster(this.#customKinds, { nowMs: this.clock.nowMs(), seed });
    copy.server.store.copy(this.server.store);
    for (const [path, document] of this.server.documents) copy.server.documents.set(path, document);
    return copy;
  }

  /** Runs a fresh instance of the component until its time is up or it is killed. */
  run(run: Run, faultyRun: FaultyRun): Promise<void> {
    // A killed component may not have stopped yet.
    const ended = this.#last.then(() => this.#run(run, faultyRun));
    this.#last = ended.catch(() => undefined);
    return ended;
  }

  async #run({ component, seconds, others, failedWrite, refusedCall }: Run, faultyRun: FaultyRun): Promise<void> {
    const clock = new FaultyClock(this.clock);
    const deps = { clock, random: this.#random, logger: silentLogger };
    const transport = new ComponentTransport(new MemoryTransport(this.server), faultyRun, {
      failedWrite,
      refusedCall,
      released: (plural) => this.#released(plural),
      touchAll: () => this.touchAll(),
      traffic: this.traffic,
    });
    const client = new ApiClient({ server: 'http://memory' }, transport, { token: () => undefined }, deps);
    const stop = new AbortController();
    const running = component(client, deps, stop.signal);
    running.catch(() => undefined);
    const settle = async (): Promise<void> => {
      for (let responses = 0; responses < reactionsMax; responses++) {
        await settled();
        if (faultyRun.wasKilled) throw new Error('killed');
        const { revision } = this.server.store;
        others(this);
        if (this.server.store.revision === revision) return;
      }
      throw new Error('the component and the other actors never converge');
    };
    try {
      await this.clock.advanceAsync(seconds * 1000, settle);
    } finally {
      stop.abort(new Error('the component was stopped'));
      for (const plural of this.#held.keys()) this.#release(plural);
      await endOf(running, faultyRun);
      clock.end();
      client.close();
    }
  }

  /** Holds back watch events for a resource. Returns a function that releases them. */
  holdWatches(plural: string): () => void {
    this.#held.set(plural, []);
    return () => this.#release(plural);
  }

  #release(plural: string): void {
    const waiting = this.#held.get(plural) ?? [];
    this.#held.delete(plural);
    for (const release of waiting) release();
  }

  /** Resolves when watch events for the resource are released. */
  async #released(plural: string): Promise<void> {
    for (let waiting = this.#held.get(plural); waiting !== undefined; waiting = this.#held.get(plural))
      await new Promise<void>((resolve) => waiting?.push(resolve));
  }

  /** Makes a no-op change to every object, so that all controllers reconcile it again. */
  touchAll(): void {
    for (const collection of this.server.store.collections)
      for (const [key, object] of collection.objects) {
        const managedFields = [{ manager: `touched at ${String(this.clock.nowMs())}` }];
        this.server.store.put(collection, key, { ...object, metadata: { ...object.metadata, managedFields } } as never);
      }
  }

  /** The user-visible state. See `plainState`. */
  get state(): PlainState {
    return plainState(this.server.store.collections);
  }
}

/** Settles when the component exits or is killed. A killed component would wait forever for its last write. */
async function endOf(running: Promise<void>, faultyRun: FaultyRun): Promise<void> {
  let hasEnded = false;
  const ended = running.finally(() => {
    hasEnded = true;
  });
  ended.catch(() => undefined);
  while (!hasEnded && !faultyRun.wasKilled) await nextTurn();
  if (hasEnded) await ended;
}

/** A clock whose timers stop when the process is killed. */
class FaultyClock extends DerivedClock {
  #ended = false;

  after(delayMs: number, callback: () => void): Timer {
    return this.source.after(delayMs, () => {
      if (!this.#ended) callback();
    });
  }
  end(): void {
    this.#ended = true;
  }
}
