import { VirtualClock } from '../../../base/clock.ts';
import { runServices } from '../../../base/lifecycle.ts';
import { silentLogger } from '../../../base/log.ts';
import { SystemRandom } from '../../../base/random.ts';
import { ApiClient, type ClientDependencies } from '../../../client/api-client.ts';
import { Informer } from '../../../client/informer.ts';
import { events, nodes, pods, services as serviceKind } from '../../../client/resources.ts';
import type { CoreControlPlane, Snapshot } from '../../../libraries/embedded/core-types.ts';
import type { Event, Pod } from '../../../generated/types/core-v1.ts';
import { isPodReady } from '../../../api/pod.ts';
import { runKubectl } from '../../../kubectl/run.ts';
import { ClusterView } from '../outcome/cluster-view.ts';
import { EvictionResults } from './eviction-results.ts';
import { idleControllers } from './idle-controllers.ts';
import { pendingTimers } from './pending-timers.ts';
import { ServiceGaps } from './service-gaps.ts';
import { FakeKubelet } from '../../../libraries/embedded/fake-nodes/fake-kubelet.ts';
import { kubeletOptions } from './kubelet-options.ts';
import { FakeProvisioner } from '../../../libraries/embedded/fake-nodes/fake-provisioner.ts';
import { startIsolatedControlPlane } from './isolated-control-plane.ts';
import type { UncopiedObjects } from './uncopied-objects.ts';

/** The interval at which `kubectl drain` retries an eviction. */
const stepMs = 5_000;
const minuteMs = 60_000;
/** After this long without a change, time advances in larger steps. */
const fineMs = 30_000;
/** The limit for clusters that never settle, such as when an operator is missing or pods preempt each other. */
const settleLimitMs = 60 * minuteMs;
/** How far ahead timers are followed. */
const horizonMs = 7 * 24 * 60 * minuteMs;
/** Longer than the default toleration of a lost node (five minutes), and than the scheduler's longest retry delay. */
export const longPatienceMs = 7 * minuteMs;
/** Long enough for an eviction to be retried, and for a new pod to become ready. */
export const shortPatienceMs = 20_000;

const masters = 'system:masters';

/** The caller's side of a kubectl command: its namespace, files and progress display. */
export interface CommandEnvironment {
  /** The namespace of the current context. */
  readonly namespace: string;
  readFile(path: string): Promise<string>;
  readonly listDirectory?: (path: string) => Promise<readonly string[] | undefined>;
  /** Receives progress messages, such as "reading the cluster". */
  readonly progress?: (text: string) => void;
}

export interface CommandResult {
  /** Undefined if the command was cancelled because it was still waiting after the cluster had settled. */
  readonly exitCode: number | undefined;
  readonly errors: string;
  readonly evictions: EvictionResults;
}

const stateOf = (pod: Pod): string =>
  [pod.spec.nodeName ?? '', isPodReady(pod), pod.metadata.deletionTimestamp !== undefined].join();

/** A copy of a cluster that runs on a virtual clock. */
export class Simulation {
  readonly gaps: ServiceGaps;
  readonly #plane: CoreControlPlane;
  readonly #clock: VirtualClock;
  readonly #client: ApiClient;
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
    const podInformer = new Informer(this.#client, pods, {}, deps);
    const observed = { pods: podInformer, nodes: new Informer(this.#client, nodes, {}, deps) };
    this.#refusals = new Informer(this.#client, events, { fieldSelector: 'reason=FailedCreate' }, deps);
    const services = new Informer(this.#client, serviceKind, {}, deps);
    this.gaps = new ServiceGaps(services, podInformer);
    podInformer.onChange(({ kind, object, previous }) => {
      if (kind !== 'updated' || stateOf(previous) !== stateOf(object)) this.#changes++;
    });
    const version = plane.kubernetesVersion;
    const kubelets = new FakeKubelet(this.#client, { ...kubeletOptions, version, informers: observed }, deps);
    const provisioner = new FakeProvisioner(this.#client, deps);
    this.#running = runServices(
      [observed.nodes, podInformer, this.#refusals, services, kubelets, provisioner],
      this.#stopping.signal,
    );
  }

  /** Starts a simulation for one command. If the signal aborts, pending calls reject; `stop` must still be called. */
  static async start(from: Snapshot, args: readonly string[], nowMs: number, signal: AbortSignal): Promise<Simulation> {
    const clock = new VirtualClock(nowMs);
    const plane = await startIsolatedControlPlane(from, clock, idleControllers(args, new ClusterView(from)));
    return new Simulation(plane, clock, signal);
  }

  snapshot(): Snapshot {
    return this.#plane.snapshot();
  }

  /** The FailedCreate events of the last hour. */
  get refusals(): readonly Event[] {
    return this.#refusals.list();
  }

  /** The remaining time, by pod UID, until a toleration expires or minReadySeconds is satisfied. */
  get timers(): ReadonlyMap<string, number> {
    return pendingTimers(new ClusterView(this.snapshot()), this.#clock.nowMs());
  }

  /**
   * Advances time until all timers except the `earlier` ones have expired and the cluster has settled again. Returns
   * false if that does not happen within the horizon.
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

  /** Advances time until no pod has changed for `patienceMs`. */
  async settle(patienceMs: number): Promise<void> {
    const endMs = this.#clock.nowMs() + settleLimitMs;
    let quietMs = 0;
    while (quietMs < patienceMs && this.#clock.nowMs() < endMs) {
      this.#signal.throwIfAborted();
      await this.#reading;
      const before = this.#changes;
      const passedMs = quietMs < fineMs ? stepMs : minuteMs;
      await this.#plane.advance(passedMs);
      this.gaps.sample();
      quietMs = this.#changes === before ? quietMs + passedMs : 0;
    }
    this.#isSettled = quietMs >= patienceMs;
  }

  /** Runs a kubectl command as an admin while time advances. */
  async run(
    args: readonly string[],
    environment: CommandEnvironment,
    patienceMs: number,
    uncopied?: UncopiedObjects,
  ): Promise<CommandResult> {
    const transport = this.#plane.transport('kubernetes-admin', masters);
    const evictions = new EvictionResults();
    const ending = new AbortController();
    let [errors, exitCode]: [string, number | undefined] = ['', undefined];
    const terminal = {
      ...environment,
      readFile: (path: string) => this.#read(environment.readFile(path)),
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
      ending.abort(new Error('the cluster has settled'));
      await running;
    }
  }

  /** Pauses virtual time during a read, because the input may come from a slow process. */
  #read(file: Promise<string>): Promise<string> {
    this.#reading = Promise.allSettled([this.#reading, file]);
    return file;
  }

  async stop(): Promise<void> {
    this.#stopping.abort(new Error('the simulation is finished'));
    await this.#running;
    this.#client.close();
    await this.#plane.stop();
  }
}
