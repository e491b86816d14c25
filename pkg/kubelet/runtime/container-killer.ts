import { type Clock, sleep, type Timer } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { ignoreCriCodes } from '../../cri/client/cri-error.ts';
import type { Container, LifecycleHandler, Pod } from '../../generated/types/core-v1.ts';
import { podGraceAnnotation, portsAnnotation, preStopAnnotation, stopSignalAnnotation } from '../contracts/labels.ts';
import { type PodRuntimeState, readySandbox, type RuntimeContainer, runningContainers } from '../pod/runtime-state.ts';
import { stopInOrder } from '../pod/stop-order.ts';
import { runtimeSignalName, signalNumber } from '../pod/stop-signal.ts';
import type { PodEvents } from '../contracts/events.ts';
import { runHook, type HookDeps } from './hooks.ts';

type Runtime = Pick<ContainerRuntime, 'containerPid' | 'containerStatus' | 'execSync' | 'stopContainer'>;

const graceSecondsDefault = 30;
/** The minimum time between the stop signal and SIGKILL, whatever the grace period is. */
const stopSecondsMin = 2;
/** The minimum grace period of a whole pod, also for force-deleted pods. */
const forcedSecondsMin = 1;
/** 68 years. The API accepts any 64-bit number, but the runtime's timeouts do not. */
const graceSecondsMax = 2 ** 31 - 1;

function boundedGrace(seconds: number, secondsMin = forcedSecondsMin): number {
  return Math.min(Math.max(secondsMin, Number(seconds)), graceSecondsMax);
}

/** Interval between checks whether a container exited after our own signal. */
const exitPollMs = 100;

/** With --fast-timers, the time after which a container that has ignored its stop signal is killed. */
const earlyKillMs = 1000;
/** The same for a checkpoint. A container with a preStop hook gets the longer time, because the hook may end it. */
const checkpointKillMs = 100;

type IgnoresStopSignal = (container: RuntimeContainer) => Promise<boolean>;

interface Ending {
  readonly containerId: string;
  deadlineMs: number;
  /** Whether the kubelet sent the stop signal itself: the runtime is not called until the deadline. */
  signalled: boolean;
  /** Set while the container waits for its stop signal: called after a change of the deadline. */
  onDeadline?: (() => void) | undefined;
}

export interface KillRequest {
  /** Undefined if the pod no longer exists in any source; the container's annotations are used then. */
  readonly pod: Pod | undefined;
  readonly graceSeconds?: number | undefined;
  /** For a whole pod. Default: one second, so that the preStop hooks of a deleted pod always start. */
  readonly graceSecondsMin?: number;
  readonly message?: string;
  /** A checkpoint never waits for a container that ignores its stop signal. */
  readonly isForCheckpoint?: boolean;
}

export function graceSecondsOf({ pod, graceSeconds }: KillRequest, container: RuntimeContainer | undefined): number {
  const fromPod = pod?.metadata.deletionGracePeriodSeconds ?? pod?.spec.terminationGracePeriodSeconds;
  return Number(graceSeconds ?? fromPod ?? container?.annotations[podGraceAnnotation] ?? graceSecondsDefault);
}

/**
 * Stops containers: preStop hook, stop signal, grace period, SIGKILL. A stop signal in the spec is sent by the runtime
 * if it supports that; for older runtimes the kubelet sends it to the container's first process.
 */
export class ContainerKiller {
  readonly #cri: Runtime;
  readonly #clock: Clock;
  readonly #events: PodEvents;
  readonly #logger: Logger;
  readonly #stopping: AbortSignal;
  readonly #version: HookDeps['version'];
  readonly #sendSignal: (pid: number, signal: number) => void;
  readonly #ignoresStopSignal: IgnoresStopSignal | undefined;
  readonly #keepsGracePeriods: boolean;
  readonly #ending = new Map<string, Set<Ending>>();
  constructor(deps: {
    readonly version: HookDeps['version'];
    readonly cri: Runtime;
    readonly clock: Clock;
    readonly events: PodEvents;
    readonly logger: Logger;
    readonly stopping: AbortSignal;
    readonly sendSignal: (pid: number, signal: number) => void;
    /** Set if the containers for which it is true do not get their grace period. */
    readonly ignoresStopSignal?: IgnoresStopSignal | undefined;
    /** Limits that to checkpoints. */
    readonly keepsGracePeriods?: boolean;
  }) {
    this.#cri = deps.cri;
    this.#clock = deps.clock;
    this.#events = deps.events;
    this.#logger = deps.logger;
    this.#stopping = deps.stopping;
    this.#version = deps.version;
    this.#sendSignal = deps.sendSignal;
    this.#ignoresStopSignal = deps.ignoresStopSignal;
    this.#keepsGracePeriods = deps.keepsGracePeriods ?? false;
  }

  /**
   * Stops all running containers within one grace period. The preStop hooks run at once; sidecars get their stop signals in
   * reverse order, each after the main containers and later sidecars have exited. Rejects if one could not be stopped.
   */
  async killAll(uid: string, state: PodRuntimeState, request: KillRequest): Promise<void> {
    const graceSeconds = boundedGrace(graceSecondsOf(request, state.containers[0]), request.graceSecondsMin);
    const podIp = readySandbox(state)?.ips[0] ?? '127.0.0.1';
    await stopInOrder(request.pod, runningContainers(state), (one, turn) =>
      this.kill(uid, one, { ...request, graceSeconds }, podIp, turn),
    );
  }

  /** Stops one container, with its stop signal after `turn`. Resolves when it has exited. */
  async kill(
    uid: string,
    container: RuntimeContainer,
    request: KillRequest,
    podIp: string,
    turn?: Promise<unknown>,
  ): Promise<void> {
    const { pod } = request;
    const grace = boundedGrace(graceSecondsOf(request, container), 0);
    if (pod !== undefined)
      this.#events.container(
        pod,
        container.name,
        'Normal',
        'Killing',
        request.message ?? `Stopping container ${container.name}`,
      );
    const ending: Ending = {
      containerId: container.id,
      deadlineMs: this.#clock.monotonicMs() + grace * 1000,
      signalled: false,
    };
    const set = this.#ending.get(uid) ?? new Set();
    this.#ending.set(uid, set.add(ending));
    let earlyKill: Timer | undefined;
    try {
      await this.#preStop(container, pod, ending, podIp);
      if (turn !== undefined) await this.#inTime(turn, ending);
      earlyKill = await this.#scheduleEarlyKill(container, request);
      if (await this.#ownSignal(container, pod)) {
        ending.signalled = true;
        ending.deadlineMs = Math.max(ending.deadlineMs, this.#clock.monotonicMs() + stopSecondsMin * 1000);
        await this.#waitForExit(ending);
        await this.#cri.stopContainer(container.id, 0);
        return;
      }
      const left = Math.ceil((ending.deadlineMs - this.#clock.monotonicMs()) / 1000);
      await this.#cri.stopContainer(container.id, Math.max(stopSecondsMin, left));
    } finally {
      earlyKill?.cancel();
      set.delete(ending);
      if (set.size === 0) this.#ending.delete(uid);
    }
  }

  /** Returns undefined if the container gets its grace period even if it ignores its stop signal. */
  #earlyKillMs(container: RuntimeContainer, { isForCheckpoint }: KillRequest): number | undefined {
    const hasHook = container.annotations[preStopAnnotation] !== undefined;
    if (isForCheckpoint === true) return hasHook ? earlyKillMs : checkpointKillMs;
    return hasHook || this.#keepsGracePeriods ? undefined : earlyKillMs;
  }

  /**
   * Kills a container that ignores its stop signal both before that is sent and a moment later. One check is not
   * enough: a program may remove its handler while it shuts down, or install it just before the signal arrives.
   */
  async #scheduleEarlyKill(container: RuntimeContainer, request: KillRequest): Promise<Timer | undefined> {
    const ignoresStopSignal = this.#ignoresStopSignal;
    const delayMs = this.#earlyKillMs(container, request);
    if (ignoresStopSignal === undefined || delayMs === undefined) return undefined;
    const keepGracePeriod = (err: unknown): false => {
      this.#logger.debug({ container: container.id, cause: errorMessage(err) }, 'the container keeps its grace period');
      return false;
    };
    if (!(await ignoresStopSignal(container).catch(keepGracePeriod))) return undefined;
    const killIfIgnored = async (): Promise<void> => {
      if (await ignoresStopSignal(container)) await this.#cri.stopContainer(container.id, 0);
    };
    return this.#clock.after(delayMs, () => void killIfIgnored().catch(keepGracePeriod));
  }

  async #preStop(container: RuntimeContainer, pod: Pod | undefined, ending: Ending, podIp: string): Promise<void> {
    const text = container.annotations[preStopAnnotation];
    const leftMs = ending.deadlineMs - this.#clock.monotonicMs();
    if (text === undefined || leftMs <= 0 || container.state !== 'CONTAINER_RUNNING') return;
    const own = [...(pod?.spec.initContainers ?? []), ...(pod?.spec.containers ?? [])];
    const spec: Pick<Container, 'name' | 'ports'> = own.find(({ name }) => name === container.name) ?? {
      name: container.name,
      ports: JSON.parse(container.annotations[portsAnnotation] ?? '[]') as Container['ports'],
    };
    const hook = JSON.parse(text) as LifecycleHandler;
    const running = runHook(
      { cri: this.#cri, clock: this.#clock, events: this.#events, stopping: this.#stopping, version: this.#version },
      hook,
      { containerId: container.id, container: spec, podIp, pod },
      // A hook command that times out keeps running until its container is killed.
      hook.exec === undefined ? leftMs : leftMs + 2 * stopSecondsMin * 1000,
    ).catch((err: unknown) => {
      if (this.#stopping.aborted) return;
      this.#logger.debug({ container: container.id, cause: errorMessage(err) }, 'preStop hook failed');
      if (pod !== undefined)
        this.#events.container(pod, container.name, 'Warning', 'FailedPreStopHook', 'PreStopHook failed');
    });
    await this.#inTime(running, ending);
  }

  /** Waits for `work`, which must not reject, until the grace period expires. The period may be shortened meanwhile. */
  async #inTime(work: Promise<unknown>, ending: Ending): Promise<void> {
    let timer: Timer | undefined;
    await new Promise<void>((resolve) => {
      ending.onDeadline = () => {
        timer?.cancel();
        timer = this.#clock.after(Math.max(0, ending.deadlineMs - this.#clock.monotonicMs()), resolve);
      };
      ending.onDeadline();
      void work.then(() => resolve());
    });
    timer?.cancel();
    ending.onDeadline = undefined;
    this.#stopping.throwIfAborted();
  }

  /** Sends the stop signal of the spec if the runtime does not support it. Returns whether it was sent. */
  async #ownSignal(container: RuntimeContainer, pod: Pod | undefined): Promise<boolean> {
    const name = container.annotations[stopSignalAnnotation];
    if (
      name === undefined ||
      container.stopSignal === runtimeSignalName(name) ||
      container.state !== 'CONTAINER_RUNNING'
    )
      return false;
    try {
      const [number, pid] = [signalNumber(name), await this.#cri.containerPid(container.id)];
      if (number === undefined || pid === undefined)
        throw new Error(
          number === undefined ? `unknown signal ${name}` : "the runtime does not report the container's PID",
        );
      this.#sendSignal(pid, number);
      return true;
    } catch (err) {
      this.#stopping.throwIfAborted();
      const message = `Failed to send stop signal ${name}, using the runtime's default: ${errorMessage(err)}`;
      this.#logger.warn(
        { container: container.id, signal: name, cause: errorMessage(err) },
        'failed to send stop signal',
      );
      if (pod !== undefined) this.#events.container(pod, container.name, 'Warning', 'FailedStopSignal', message);
      return false;
    }
  }

  async #waitForExit(ending: Ending): Promise<void> {
    while (this.#clock.monotonicMs() < ending.deadlineMs) {
      const status = await this.#cri.containerStatus(ending.containerId).catch(ignoreCriCodes('notFound'));
      if (status?.state !== 'CONTAINER_RUNNING') return;
      await sleep(this.#clock, Math.min(exitPollMs, Math.max(1, ending.deadlineMs - this.#clock.monotonicMs())), {
        signal: this.#stopping,
      });
    }
  }

  /** Shortens the grace period of containers that are being stopped to this time from now. */
  shortenGracePeriod(uid: string, graceSeconds: number): void {
    const deadlineMs = this.#clock.monotonicMs() + boundedGrace(graceSeconds) * 1000;
    for (const ending of this.#ending.get(uid) ?? []) {
      if (ending.deadlineMs <= deadlineMs) continue;
      ending.deadlineMs = deadlineMs;
      ending.onDeadline?.();
      if (ending.signalled || ending.onDeadline !== undefined) continue;
      this.#cri.stopContainer(ending.containerId, boundedGrace(graceSeconds, stopSecondsMin)).catch((err: unknown) => {
        this.#logger.warn(
          { container: ending.containerId, cause: errorMessage(err) },
          "failed to shorten the container's grace period",
        );
      });
    }
  }
}
