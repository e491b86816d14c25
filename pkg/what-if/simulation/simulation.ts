import { VirtualClock } from '../../base/clock.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { SystemRandom } from '../../base/random.ts';
import { ApiClient, type ClientDependencies } from '../../client/api-client.ts';
import { Informer } from '../../client/informer.ts';
import { events, nodes, pods, services as serviceKind } from '../../client/resources.ts';
import type { CoreControlPlane, Snapshot } from '../../embedded/core-types.ts';
import type { Event, Pod } from '../../generated/types/core-v1.ts';
import { isPodReady } from '../../api/pod.ts';
import { runKubectl } from '../../kubectl/run.ts';
import { ClusterView } from '../outcome/cluster-view.ts';
import { EvictionResults } from './eviction-results.ts';
import { idleControllers } from './idle-controllers.ts';
import { pendingTimers } from './pending-timers.ts';
import { ServiceGaps } from './service-gaps.ts';
import { StandInKubelets } from './stand-in-kubelets.ts';
import { FakeProvisioner } from '../../embedded/fake-nodes/fake-provisioner.ts';
import { startIsolatedControlPlane } from './isolated-control-plane.ts';
import type { UncopiedObjects } from './uncopied-objects.ts';

/** Of `kubectl drain` between two requests for the same eviction. */
const stepMs = 5_000;
const minuteMs = 60_000;
/** After so long without a change, time goes on in larger steps. */
const fineMs = 30_000;
/** Some clusters never rest: an operator that is missing, pods that displace one another. */
const restlessMs = 60 * minuteMs;
/** How far ahead timers are followed. */
const horizonMs = 7 * 24 * 60 * minuteMs;
/** Longer than pods stay on a node that is gone (five minutes) and than the scheduler lets them wait. */
export const longPatienceMs = 7 * minuteMs;
/** Enough for an eviction to be asked for again, and for a new pod to be ready. */
export const shortPatienceMs = 20_000;

const masters = 'system:masters';

/** What of a command the user gives. */
export interface CommandEnvironment {
  /** Of the current context. */
  readonly namespace: string;
  readFile(path: string): Promise<string>;
  readonly listDirectory?: (path: string) => Promise<readonly string[] | undefined>;
  /** Is told what is being done: "upgrading w1 (1 of 3)". */
  readonly progress?: (text: string) => void;
}

export interface CommandEnd {
  /** Undefined: the command still waited when nothing changed any more, and was ended. */
  readonly exitCode: number | undefined;
  readonly errors: string;
  readonly evictions: EvictionResults;
}

const stateOf = (pod: Pod): string =>
  [pod.spec.nodeName ?? '', isPodReady(pod), pod.metadata.deletionTimestamp !== undefined].join();

/** A copy of a cluster in which time passes as fast as its controllers work. */
export class Simulation {
  readonly gaps: ServiceGaps;
  readonly #plane: CoreControlPlane;
  readonly #clock: VirtualClock;
  readonly #client: ApiClient;
  readonly #pods: Informer<Pod>;
  readonly #refusals: Informer<Event>;
  readonly #stopping = new AbortController();
  readonly #running: Promise<void>;
  readonly #signal: AbortSignal;
  #reading: Promise<unknown> = Promise.resolve();
  #changes = 0;
  #isSettled = true;
  private constructor(plane: CoreControlPlane, clock: VirtualClock, signal: AbortSignal) {
    this.#signal = signal;
    this.#plane = plane;
    this.#clock = clock;
    const deps: ClientDependencies = { clock, random: new SystemRandom(), logger: silentLogger };
    const transport = plane.transport('system:what-if', masters);
    this.#client = new ApiClient({ server: 'https://what-if' }, transport, { token: () => undefined }, deps);
    this.#pods = new Informer(this.#client, pods, {}, deps);
    const observed = { pods: this.#pods, nodes: new Informer(this.#client, nodes, {}, deps) };
    this.#refusals = new Informer(this.#client, events, { fieldSelector: 'reason=FailedCreate' }, deps);
    const services = new Informer(this.#client, serviceKind, {}, deps);
    this.gaps = new ServiceGaps(services, this.#pods);
    this.#pods.onChange(({ kind, object, previous }) => {
      if (kind !== 'updated' || stateOf(previous) !== stateOf(object)) this.#changes++;
    });
    const kubelets = new StandInKubelets(this.#client, observed, deps);
    const provisioner = new FakeProvisioner(this.#client, deps);
    this.#running = runServices(
      [observed.nodes, this.#pods, this.#refusals, services, kubelets, provisioner],
      this.#stopping.signal,
    );
  }

  /** For one command. When the signal aborts, whoever waits for the copy gets its reason; `stop` is needed all the same. */
  static async start(
    from: Snapshot,
    words: readonly string[],
    nowMs: number,
    signal: AbortSignal,
  ): Promise<Simulation> {
    const clock = new VirtualClock(nowMs);
    const plane = await startIsolatedControlPlane(from, clock, idleControllers(words, new ClusterView(from)));
    return new Simulation(plane, clock, signal);
  }

  snapshot(): Snapshot {
    return this.#plane.snapshot();
  }

  /** Why controllers could not create pods, in the last hour. */
  get refusals(): readonly Event[] {
    return this.#refusals.list();
  }

  /** The pods, by uid, that wait for a toleration to expire or for minReadySeconds, with the time that is left. */
  get timers(): ReadonlyMap<string, number> {
    return pendingTimers(new ClusterView(this.snapshot()), this.#clock.nowMs());
  }

  /**
   * Lets the timers of a settled cluster expire, except the `earlier` ones, and what follows from them happen. Returns
   * false if the cluster has not come to rest within the horizon.
   */
  async followTimers(earlier: ReadonlyMap<string, number>): Promise<boolean> {
    const endMs = this.#clock.nowMs() + horizonMs;
    while (this.#isSettled) {
      const nextMs = [...this.timers].reduce(
        (ms, [uid, left]) => (earlier.has(uid) ? ms : Math.min(ms, left)),
        Infinity,
      );
      if (nextMs === Infinity) return true;
      if (this.#clock.nowMs() + nextMs > endMs) break;
      await this.#plane.advance(nextMs, { signal: this.#signal });
      await this.settle(fineMs);
    }
    return false;
  }

  /** Lets time pass until no pod has changed for so long. */
  async settle(patienceMs: number): Promise<void> {
    const endMs = this.#clock.nowMs() + restlessMs;
    let quietMs = 0;
    while (quietMs < patienceMs && this.#clock.nowMs() < endMs) {
      this.#signal.throwIfAborted();
      await this.#reading;
      const before = this.#changes;
      const passedMs = quietMs < fineMs ? stepMs : minuteMs;
      await this.#plane.advance(passedMs);
      this.gaps.look();
      quietMs = this.#changes === before ? quietMs + passedMs : 0;
    }
    this.#isSettled = quietMs >= patienceMs;
  }

  /** Runs a command of kubectl as an administrator, while time passes. */
  async run(
    args: readonly string[],
    world: CommandEnvironment,
    patienceMs: number,
    uncopied?: UncopiedObjects,
  ): Promise<CommandEnd> {
    const transport = this.#plane.transport('kubernetes-admin', masters);
    const evictions = new EvictionResults();
    const ending = new AbortController();
    let [errors, exitCode]: [string, number | undefined] = ['', undefined];
    const terminal = {
      ...world,
      readFile: (path: string) => this.#read(world.readFile(path)),
      transport: evictions.over(uncopied?.over(transport) ?? transport),
      clock: this.#clock,
      out: () => undefined,
      err: (text: string) => void (errors += text),
    };
    const running = runKubectl(args, terminal, ending.signal).then((code) => (exitCode = code));
    try {
      await this.settle(patienceMs);
      return { exitCode, errors, evictions };
    } finally {
      ending.abort(new Error('nothing changes any more'));
      await running;
    }
  }

  /** Time stands still meanwhile: a file may come from a slow program. */
  #read(file: Promise<string>): Promise<string> {
    this.#reading = Promise.allSettled([this.#reading, file]);
    return file;
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the answer is known'));
    await this.#running;
    this.#client.close();
    await this.#plane.stop();
  }
}
