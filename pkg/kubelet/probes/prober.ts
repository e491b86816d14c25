import type { Clock, Timer } from '../../base/clock.ts';
import { Histogram, type Instrument } from '../../base/metrics/instruments.ts';
import type { Random } from '../../base/random.ts';
import type { Container, ContainerStatus, Pod, Probe } from '../../generated/types/core-v1.ts';
import type { ProbeVerdicts } from '../pod/container-kill.ts';
import { podName, podNamespace, podUid } from '../contracts/labels.ts';
import { sortPodIps } from '../pod/pod-ips.ts';
import { latestContainer, type PodRuntimeState, readySandbox } from '../pod/runtime-state.ts';
import type { PodEvents } from '../contracts/events.ts';
import { AdditionalProbes } from './additional-probes.ts';
import type { ProbeResult } from './http-probe.ts';
import type { ProbeTarget } from './run-probe.ts';
import { portsBeforeEarlySuccess } from './serving-ports.ts';

/** Runs one probe once. Never rejects. */
type RunProbe = (probe: Probe, target: ProbeTarget) => Promise<ProbeResult>;

/** Whether other pods can reach the container on all these TCP ports. Never rejects. */
type ListensOn = (ports: readonly number[], target: ProbeTarget) => Promise<boolean>;

type ProbeKind = 'startup' | 'liveness' | 'readiness';
const kinds: readonly ProbeKind[] = ['startup', 'liveness', 'readiness'];
const kindNames: Readonly<Record<ProbeKind, string>> = {
  startup: 'Startup',
  liveness: 'Liveness',
  readiness: 'Readiness',
};
/** Attempts for a probe with an unknown result, which may be caused by the prober itself. */
const attemptsMax = 3;
/** Upstream notices a new container within this time, and then runs its readiness probe. */
const readinessRetryMs = 1000;
const notServing: ProbeResult = { outcome: 'failure', output: 'the container does not serve yet' };

/** The number of times that a running container's probe had a given result. */
export interface ProbeCount {
  readonly pod: Pod;
  readonly container: string;
  readonly type: string;
  readonly result: 'successful' | 'failed' | 'unknown';
  readonly count: number;
}

const resultNames = { success: 'successful', warning: 'successful', failure: 'failed', unknown: 'unknown' } as const;

function isSuccess({ outcome }: ProbeResult): boolean {
  return resultNames[outcome] === 'successful';
}

function newDurations(): Histogram {
  const labels = ['container', 'namespace', 'pod', 'probe_type'];
  return new Histogram('prober_probe_duration_seconds', 'Duration in seconds of a probe.', labels);
}

/** Empty for a container that is not in any status yet. */
export type KnownContainer = Partial<Pick<ContainerStatus, 'ready' | 'started'>>;

/** One probe of one running container. */
interface ContainerProbe {
  readonly uid: string;
  readonly containerId: string;
  readonly kind: ProbeKind;
  readonly probe: Probe;
  readonly startedMs: number;
  pod: Pod;
  container: Container;
  podIp: string;
}

interface Watched extends ContainerProbe {
  /** Undefined while a regular attempt is running. */
  timer: Timer | undefined;
  /** Whether additional attempts begin after the next failure. That happens at most once for each container. */
  wantsAdditional: boolean;
  additionalSeries?: Timer;
  /** Set while an additional attempt is running. */
  additionalAttempt?: Promise<ProbeResult> | undefined;
  /** Whether the next attempt comes before the regular schedule, so that only a success counts. */
  isEarly: boolean;
  /** When the next probe is due; 0 before the first one. */
  tickMs: number;
  /** The number of consecutive attempts with the same result. */
  streak: number;
  readonly results: Record<ProbeCount['result'], number>;
  /** Each probe has its own histogram, so that its series end with its container. */
  readonly durations: Histogram;
  /** The result of the last attempt, or undefined before the first. */
  last: 'success' | 'failure' | undefined;
  /**
   * The result once the threshold is reached. While undefined, the container is not killed, and one with a startup
   * probe does not count as started.
   */
  verdict: 'success' | 'failure' | undefined;
  /** Set when the container has stopped. The result of a pending attempt is discarded. */
  stopped: boolean;
}

/**
 * Runs the probes of all running containers independently:
 *
 *   liveness   `failureThreshold` consecutive failures kill the container
 *   startup    like liveness, and blocks the other two until it succeeds
 *   readiness  starts as failed, uses both thresholds, and never kills the container
 *
 * Periods count from when the pod was first seen, so a new container usually has most of a period before a failure
 * counts against it. Startup and readiness probes also run at once, so that a healthy container does not wait.
 * Until a new container is ready for the first time, its readiness probe also runs between the periods. Only a success
 * of such an additional attempt counts.
 *
 * With `fastTimers`, startup probes have additional attempts too, and both kinds run during their initial delay. Their
 * failures count only from the time at which they would count without the setting.
 *
 * An attempt that upstream would not make succeeds only if the container also serves. See `serving-ports.ts`.
 */
export class Prober implements ProbeVerdicts {
  readonly #runProbe: RunProbe;
  readonly #listensOn: ListensOn;
  readonly #formerPorts: (uid: string) => readonly number[];
  readonly #clock: Clock;
  readonly #random: Random;
  readonly #events: PodEvents;
  readonly #hostIp: () => string;
  readonly #onChange: (uid: string) => void;
  readonly #additional: AdditionalProbes;
  readonly #watched = new Map<string, Watched>();
  /** When each pod was first seen, on the monotonic clock. */
  readonly #seenMs = new Map<string, number>();
  readonly #startedAtMs: number;
  readonly #fastTimers: boolean;
  constructor(deps: {
    readonly runProbe: RunProbe;
    readonly listensOn: ListensOn;
    readonly formerPorts?: (uid: string) => readonly number[];
    readonly clock: Clock;
    readonly random: Random;
    readonly events: PodEvents;
    readonly hostIp: () => string;
    readonly onChange: (uid: string) => void;
    readonly fastTimers?: boolean;
  }) {
    this.#runProbe = deps.runProbe;
    this.#listensOn = deps.listensOn;
    this.#formerPorts = deps.formerPorts ?? (() => []);
    this.#clock = deps.clock;
    this.#random = deps.random;
    this.#events = deps.events;
    this.#hostIp = deps.hostIp;
    this.#onChange = deps.onChange;
    this.#additional = new AdditionalProbes(deps.clock);
    this.#fastTimers = deps.fastTimers ?? false;
    this.#startedAtMs = deps.clock.nowMs();
  }

  livenessFailed(containerId: string): boolean {
    return this.#watched.get(`${containerId}/liveness`)?.verdict === 'failure';
  }
  startupFailed(containerId: string): boolean {
    return this.#watched.get(`${containerId}/startup`)?.verdict === 'failure';
  }
  started(containerId: string): boolean {
    const startup = this.#watched.get(`${containerId}/startup`);
    return startup === undefined || startup.verdict === 'success';
  }
  /** Whether a running container is ready for traffic. */
  ready(containerId: string): boolean {
    const readiness = this.#watched.get(`${containerId}/readiness`);
    return readiness === undefined || readiness.verdict === 'success';
  }

  /** Returns the result counts of all probes. */
  counts(): readonly ProbeCount[] {
    return [...this.#watched.values()].flatMap(({ pod, container, kind, results }) =>
      (['successful', 'failed', 'unknown'] as const)
        .filter((result) => results[result] > 0)
        .map((result) => ({ pod, container: container.name, type: kindNames[kind], result, count: results[result] })),
    );
  }

  /** Returns the durations of all probes as one metric. */
  durations(): Instrument {
    const { name, help, type } = newDurations();
    return { name, help, type, rows: () => [...this.#watched.values()].flatMap(({ durations }) => durations.rows()) };
  }

  /**
   * Starts probes for running containers and stops the others. `before` returns a container's state in the last status,
   * so that after a kubelet restart a started container stays started, and a ready one stays ready until its probe
   * fails. A terminating pod gets only readiness probes.
   */
  follow(pod: Pod, state: PodRuntimeState, before: (reference: string) => KnownContainer, isEnding = false): void {
    const uid = podUid(pod);
    if (!this.#seenMs.has(uid)) this.#seenMs.set(uid, this.#clock.monotonicMs());
    const wanted = new Set<string>();
    for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
      const last = latestContainer(state, container.name);
      if (last?.state !== 'CONTAINER_RUNNING') continue;
      const podIp = sortPodIps(readySandbox(state)?.ips ?? [], [this.#hostIp()])[0] ?? this.#hostIp();
      for (const kind of kinds) {
        const probe = container[`${kind}Probe`];
        if (probe === undefined || (isEnding && kind !== 'readiness')) continue;
        const key = `${last.id}/${kind}`;
        wanted.add(key);
        const known = this.#watched.get(key);
        if (known !== undefined) Object.assign(known, { pod, container, podIp });
        else
          this.#begin(
            key,
            { uid, containerId: last.id, kind, probe, startedMs: last.startedAtNs / 1e6, pod, container, podIp },
            before(last.reference),
          );
      }
    }
    for (const [key, watched] of this.#watched) {
      if (watched.uid !== uid) continue;
      if (isEnding) this.#endAdditional(watched);
      if (!wanted.has(key)) this.#end(key, watched);
    }
  }

  /** Runs the readiness probes of the pod's unready containers now, and starts their periods again. */
  probeUnready(uid: string): void {
    for (const watched of this.#watched.values()) {
      if (watched.uid !== uid || watched.kind !== 'readiness' || watched.verdict === 'success') continue;
      // Skip a probe that is running, or that still waits for its first attempt.
      if (watched.timer === undefined || watched.tickMs === 0) continue;
      watched.timer.cancel();
      watched.tickMs = 0;
      this.#schedule(watched, 0);
    }
  }

  forgetPod(uid: string): void {
    this.#seenMs.delete(uid);
    for (const [key, watched] of this.#watched) if (watched.uid === uid) this.#end(key, watched);
  }

  stop(): void {
    for (const [key, watched] of this.#watched) this.#end(key, watched);
  }

  #end(key: string, watched: Watched): void {
    watched.stopped = true;
    watched.timer?.cancel();
    this.#endAdditional(watched);
    this.#watched.delete(key);
  }

  #begin(key: string, what: ContainerProbe, { ready: wasReady, started: wasStarted }: KnownContainer): void {
    const adopted = what.startedMs < this.#startedAtMs;
    const initial =
      what.kind === 'readiness'
        ? wasReady === true
          ? 'success'
          : 'failure'
        : what.kind === 'startup' && wasStarted === true
          ? 'success'
          : undefined;
    const watched: Watched = {
      ...what,
      timer: undefined,
      wantsAdditional: !adopted && this.#allowsAdditional(what),
      isEarly: false,
      tickMs: 0,
      streak: 0,
      results: { successful: 0, failed: 0, unknown: 0 },
      durations: newDurations(),
      last: undefined,
      verdict: initial,
      stopped: false,
    };
    this.#watched.set(key, watched);
    const periodMs = (what.probe.periodSeconds ?? 10) * 1000;
    if (adopted) this.#schedule(watched, Math.max(this.#initialDelayMs(watched), periodMs * this.#random.next()));
    else this.#scheduleFirst(watched);
  }

  #allowsAdditional({ uid, kind, probe, container }: ContainerProbe): boolean {
    if (portsBeforeEarlySuccess(probe, container, this.#formerPorts(uid)) === undefined) return false;
    if (kind === 'startup') return this.#fastTimers;
    return kind === 'readiness' && (probe.successThreshold ?? 1) === 1;
  }

  #scheduleFirst(watched: Watched): void {
    const initialMs = this.#initialDelayMs(watched);
    const regularMs = this.#regularDelayMs(watched, initialMs);
    if (watched.kind === 'liveness') return this.#schedule(watched, regularMs);
    const firstMs = this.#fastTimers ? 0 : initialMs;
    watched.isEarly = watched.kind === 'readiness' ? firstMs === 0 : firstMs < regularMs;
    this.#schedule(watched, firstMs);
  }

  /** A failure before the regular schedule causes no event, and only ends a row of successes. */
  #retryEarlyFailure(watched: Watched, periodMs: number): void {
    const initialMs = this.#initialDelayMs(watched);
    watched.last = undefined;
    watched.tickMs = 0;
    if (watched.kind === 'startup') {
      this.#schedule(watched, this.#regularDelayMs(watched, Math.max(1, initialMs)));
    } else {
      this.#schedule(watched, Math.max(readinessRetryMs, Math.min(initialMs, periodMs)));
    }
  }

  /** Returns the time until the first of the pod's periods that begins after at least `leastMs`. */
  #regularDelayMs({ uid, probe }: Watched, leastMs: number): number {
    const periodMs = (probe.periodSeconds ?? 10) * 1000;
    const ageMs = this.#clock.monotonicMs() - (this.#seenMs.get(uid) ?? 0);
    return Math.ceil((ageMs + leastMs) / periodMs) * periodMs - ageMs;
  }

  /** Returns the remaining initial delay of the probe. */
  #initialDelayMs({ probe, startedMs }: Watched): number {
    return Math.max(0, (probe.initialDelaySeconds ?? 0) * 1000 - (this.#clock.nowMs() - startedMs));
  }

  #schedule(watched: Watched, delayMs: number): void {
    if (watched.stopped) return;
    watched.timer = this.#clock.after(delayMs, () => {
      void this.#tick(watched);
    });
  }

  async #tick(watched: Watched): Promise<void> {
    const periodMs = (watched.probe.periodSeconds ?? 10) * 1000;
    // Other probes are scheduled when the container has started.
    if (watched.kind !== 'startup' && !this.started(watched.containerId)) return;
    // Upstream also runs a readiness probe at once, unless it has an initial delay.
    const isAheadOfUpstream =
      watched.kind === 'readiness' ? this.#fastTimers && this.#initialDelayMs(watched) > 0 : watched.isEarly;
    const isEarly = watched.isEarly || isAheadOfUpstream;
    Object.assign(watched, { timer: undefined, isEarly: false });
    if (watched.tickMs === 0) watched.tickMs = this.#clock.monotonicMs() + periodMs;
    // As upstream, a probe never runs twice at the same time.
    if (watched.additionalAttempt !== undefined) await watched.additionalAttempt;
    if (watched.kind === 'startup' && watched.verdict === 'success') return;
    const startMs = this.#clock.monotonicMs();
    const result = await (isAheadOfUpstream ? this.#attemptEarly(watched) : this.#attempt(watched));
    if (watched.stopped) return;
    if (watched.wantsAdditional && !isSuccess(result)) this.#beginAdditional(watched);
    if (isEarly && !isSuccess(result)) return this.#retryEarlyFailure(watched, periodMs);
    watched.results[resultNames[result.outcome]]++;
    // Upstream does not time failures.
    if (result.outcome !== 'failure') {
      const labels = [watched.container.name, podNamespace(watched.pod), podName(watched.pod), kindNames[watched.kind]];
      watched.durations.observeMs(this.#clock.monotonicMs() - startMs, labels);
    }
    if (result.outcome === 'warning')
      this.#report(watched, 'ProbeWarning', `${kindNames[watched.kind]} probe warning: ${result.output}`);
    if (result.outcome === 'failure')
      this.#report(watched, 'Unhealthy', `${kindNames[watched.kind]} probe failed: ${result.output}`);
    if (result.outcome === 'unknown')
      this.#report(
        watched,
        'Unhealthy',
        `${kindNames[watched.kind]} probe errored and resulted in unknown state: ${result.output}`,
      );
    else this.#recordOutcome(watched, result.outcome === 'failure' ? 'failure' : 'success');
    // A container that failed its probe is not probed again while it stops.
    if (watched.kind === 'readiness' || watched.verdict !== 'failure') this.#scheduleNext(watched, periodMs);
  }

  #beginAdditional(watched: Watched): void {
    watched.wantsAdditional = false;
    watched.additionalSeries = this.#additional.start(watched.probe, () => this.#attemptAdditional(watched));
  }

  #endAdditional(watched: Watched): void {
    watched.wantsAdditional = false;
    watched.additionalSeries?.cancel();
  }

  async #attemptAdditional(watched: Watched): Promise<void> {
    const isRegularRunning = watched.timer === undefined;
    if (isRegularRunning) return;
    watched.additionalAttempt = this.#attemptEarly(watched);
    const result = await watched.additionalAttempt;
    watched.additionalAttempt = undefined;
    if (watched.stopped || !isSuccess(result)) return;
    watched.results.successful++;
    this.#recordOutcome(watched, 'success');
  }

  /**
   * If a probe took longer than the period, the next one runs immediately. After that, the regular schedule resumes.
   */
  #scheduleNext(watched: Watched, periodMs: number): void {
    const nowMs = this.#clock.monotonicMs();
    const delayMs = Math.max(0, watched.tickMs - nowMs);
    const missed = Math.max(0, Math.floor((nowMs - watched.tickMs) / periodMs));
    watched.tickMs += (missed + 1) * periodMs;
    this.#schedule(watched, delayMs);
  }

  #report(watched: Watched, reason: string, message: string): void {
    this.#events.container(watched.pod, watched.container.name, 'Warning', reason, message);
  }

  async #attempt(watched: Watched): Promise<ProbeResult> {
    let result: ProbeResult = { outcome: 'unknown', output: '' };
    for (let i = 0; i < attemptsMax && result.outcome === 'unknown' && !watched.stopped; i++)
      result = await this.#runProbe(watched.probe, watched);
    return result;
  }

  async #attemptEarly(watched: Watched): Promise<ProbeResult> {
    const ports = portsBeforeEarlySuccess(watched.probe, watched.container, this.#formerPorts(watched.uid));
    if (ports === undefined) return notServing;
    const result = await this.#runProbe(watched.probe, watched);
    if (!isSuccess(result) || ports.length === 0) return result;
    return (await this.#listensOn(ports, watched)) ? result : notServing;
  }

  #recordOutcome(watched: Watched, outcome: 'success' | 'failure'): void {
    watched.streak = watched.last === outcome ? watched.streak + 1 : 1;
    watched.last = outcome;
    const threshold =
      outcome === 'failure' ? (watched.probe.failureThreshold ?? 3) : (watched.probe.successThreshold ?? 1);
    if (watched.streak < threshold || watched.verdict === outcome) return;
    watched.verdict = outcome;
    this.#endAdditional(watched);
    if (watched.kind === 'startup' && outcome === 'success') this.#releaseOthers(watched.containerId);
    this.#onChange(watched.uid);
  }

  /** Schedules the probes that waited for the container to start. */
  #releaseOthers(containerId: string): void {
    for (const kind of ['liveness', 'readiness'] as const) {
      const waiting = this.#watched.get(`${containerId}/${kind}`);
      if (waiting?.timer === undefined) continue;
      waiting.timer.cancel();
      this.#scheduleFirst(waiting);
    }
  }
}
