import { type Clock, type Timer, VirtualClock } from '../../../base/clock.ts';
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
/** Others who answer each other for ever are stopped by this. */
const answersMax = 100;

/** A program that calls the API server only, such as a controller manager. Resolves when the signal aborts. */
export type Program = (client: ApiClient, deps: ClientDependencies, signal: AbortSignal) => Promise<void>;

export interface Run {
  readonly program: Program;
  readonly seconds: number;
  /** What kubelets, drivers and others do whenever the program has nothing more to do at this moment. */
  readonly others: (cluster: MemoryCluster) => void;
  readonly failedWrite?: FailedWrite;
}

/** A cluster in memory, in virtual time. Programs come and go; the objects stay. */
export class MemoryCluster {
  readonly clock: VirtualClock;
  readonly server: FakeApiServer;
  readonly traffic: Traffic = { reads: 0, watched: new Set(), byName: new Set(), failed: new Set() };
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

  /** Returns a cluster with the same objects at the same time, which goes its own way from now on. */
  copy(): MemoryCluster {
    // Another seed, so that no name is chosen twice.
    const copy = new MemoryCluster(this.#customKinds, { nowMs: this.clock.nowMs(), seed: 8 });
    copy.server.store.copy(this.server.store);
    for (const [path, document] of this.server.documents) copy.server.documents.set(path, document);
    return copy;
  }

  /** Starts a program that remembers nothing, and ends it after its time, or when it is killed. */
  run(run: Run, faultyRun: FaultyRun): Promise<void> {
    // A program that was killed may not have noticed it yet.
    const ended = this.#last.then(() => this.#run(run, faultyRun));
    this.#last = ended.catch(() => undefined);
    return ended;
  }

  async #run({ program, seconds, others, failedWrite }: Run, faultyRun: FaultyRun): Promise<void> {
    const clock = new FaultyClock(this.clock);
    const deps = { clock, random: this.#random, logger: silentLogger };
    const transport = new ComponentTransport(new MemoryTransport(this.server), faultyRun, {
      failedWrite,
      released: (plural) => this.#released(plural),
      traffic: this.traffic,
    });
    const client = new ApiClient({ server: 'http://memory' }, transport, { token: () => undefined }, deps);
    const stop = new AbortController();
    const running = program(client, deps, stop.signal);
    running.catch(() => undefined);
    const settle = async (): Promise<void> => {
      for (let responses = 0; responses < answersMax; responses++) {
        await settled();
        if (faultyRun.wasKilled) throw new Error('killed');
        const { revision } = this.server.store;
        others(this);
        if (this.server.store.revision === revision) return;
      }
      throw new Error('the program and the others answer each other for ever');
    };
    try {
      await this.clock.advanceAsync(seconds * 1000, settle);
    } finally {
      stop.abort(new Error('the program was ended'));
      for (const plural of this.#held.keys()) this.#release(plural);
      await endOf(running, faultyRun);
      clock.end();
      client.close();
    }
  }

  /** Holds back the events of a resource's watches. Returns the function that lets them go on. */
  holdWatches(plural: string): () => void {
    this.#held.set(plural, []);
    return () => this.#release(plural);
  }

  #release(plural: string): void {
    const waiting = this.#held.get(plural) ?? [];
    this.#held.delete(plural);
    for (const release of waiting) release();
  }

  /** Resolves when the watches of the resource go on. */
  async #released(plural: string): Promise<void> {
    for (let waiting = this.#held.get(plural); waiting !== undefined; waiting = this.#held.get(plural))
      await new Promise<void>((resolve) => waiting?.push(resolve));
  }

  /** Changes every object in a way that means nothing, so that everybody looks at them again. */
  touchAll(): void {
    for (const collection of this.server.store.collections)
      for (const [key, object] of collection.objects) {
        const managedFields = [{ manager: `touched at ${String(this.clock.nowMs())}` }];
        this.server.store.put(collection, key, { ...object, metadata: { ...object.metadata, managedFields } } as never);
      }
  }

  /** All that users see: see `plainState`. */
  get state(): PlainState {
    return plainState(this.server.store.collections);
  }
}

/** Ends with the program, or when it is killed: it would wait for the answer to its last write for ever. */
async function endOf(running: Promise<void>, faultyRun: FaultyRun): Promise<void> {
  let hasEnded = false;
  const ended = running.finally(() => {
    hasEnded = true;
  });
  ended.catch(() => undefined);
  while (!hasEnded && !faultyRun.wasKilled)
    await new Promise<void>((resolve) => {
      setImmediate(resolve);
    });
  if (hasEnded) await ended;
}

/** Timers of a process that may have ended. */
class FaultyClock implements Clock {
  readonly #clock: Clock;
  #ended = false;
  constructor(clock: Clock) {
    this.#clock = clock;
  }
  nowMs(): number {
    return this.#clock.nowMs();
  }
  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }
  after(delayMs: number, callback: () => void): Timer {
    return this.#clock.after(delayMs, () => {
      if (!this.#ended) callback();
    });
  }
  end(): void {
    this.#ended = true;
  }
}
