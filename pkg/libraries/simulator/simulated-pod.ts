import { formatTime } from '../../api/meta/time.ts';
import { isPodTerminal } from '../../api/pod.ts';
import { errorMessage } from '../../base/errors.ts';
import { aborted } from '../../base/signals.ts';
import type { Container, Pod, PodCondition, PodStatus } from '../../generated/types/core-v1.ts';
import { observedGeneration, podUid } from '../../kubelet/contracts/labels.ts';
import { ImageError } from '../../kubelet/images/image-puller.ts';
import { computeActions, type PodActions } from '../../kubelet/pod/actions.ts';
import { withForeignConditions } from '../../kubelet/pod/conditions.ts';
import { ContainerHistory } from '../../kubelet/pod/container-history.ts';
import { type ContainerKill, probeGraceSeconds } from '../../kubelet/pod/container-kill.ts';
import type { WaitingReason } from '../../kubelet/pod/container-status.ts';
import { CrashBackoff } from '../../kubelet/pod/crash-backoff.ts';
import { withSourceAnnotations } from '../../kubelet/pod/source-annotations.ts';
import { stopInOrder } from '../../kubelet/pod/stop-order.ts';
import { deadlineExceeded, type PodTermination } from '../../kubelet/pod/termination.ts';
import { type PodAmounts, podAmountsOf as amountsOf } from '../../kubelet/pod/allocated-resources.ts';
import {
  type PodRuntimeState,
  runningContainers,
  type RuntimeContainer,
  sameStates,
} from '../../kubelet/pod/runtime-state.ts';
import { podStatus } from '../../kubelet/pod/status.ts';
import type { KnownContainer } from '../../kubelet/probes/prober.ts';
import { assertNoBackoff } from '../../kubelet/runtime/assert-no-backoff.ts';
import { StartError } from '../../kubelet/runtime/start-error.ts';
import { adoptContainers } from './adopt-containers.ts';
import type { Volume } from './files.ts';
import type { NodeContext } from './node-context.ts';
import { PodContainers } from './pod-containers.ts';
import { runHook } from './run-hook.ts';
import { startContainer } from './start-container.ts';
import { fillVolumes } from './volumes.ts';

const mountRetryMs = 2_000;
const resizeRetryMs = 10_000;
/** The interval at which ConfigMap and Secret volumes are refreshed. */
const refreshMs = 60_000;
const startRetryMs = 10_000;
const graceSecondsDefault = 30;
/** The minimum time between the stop signal and SIGKILL. */
const stopMsMin = 2_000;

/** A pod is `syncing` until termination starts, `ending` until its containers have exited, and then `ended`. */
type Stage = 'syncing' | 'ending' | 'ended';

/** The kubelet's sync loop for one simulated pod. */
export class SimulatedPod {
  readonly containers: PodContainers;
  pod: Pod;
  readonly #node: NodeContext;
  readonly #volumes = new Map<string, Volume>();
  readonly #waiting = new Map<string, WaitingReason>();
  readonly #history = new ContainerHistory(undefined);
  readonly #backoff = new CrashBackoff();
  /** Aborts when termination starts, which cancels image pulls and hooks. */
  readonly #ending = new AbortController();
  #held: PodAmounts = { containers: {} };
  #status: PodStatus | undefined;
  #stage: Stage = 'syncing';
  #failure: PodTermination | undefined;
  #resizeProblem: PodCondition | undefined;
  #isAdopted = false;
  #resolveFirstStep: () => void = () => undefined;
  /** Resolves when the first sync has adopted the restored containers, or has failed. */
  readonly firstStep = new Promise<void>((resolve) => (this.#resolveFirstStep = resolve));
  constructor(pod: Pod, ip: string, node: NodeContext) {
    this.pod = withSourceAnnotations(pod, undefined, node.clock.nowMs());
    this.#node = node;
    const { clock, random, enqueue } = node;
    this.containers = new PodContainers(pod, ip, { clock, random, onChange: () => enqueue(podUid(pod)) });
  }

  update(pod: Pod): void {
    this.pod = withSourceAnnotations(pod, this.pod, this.#node.clock.nowMs());
    if (pod.metadata.deletionTimestamp !== undefined) this.#ending.abort(new Error('pod is terminating'));
  }

  get hasEnded(): boolean {
    return this.#stage === 'ended';
  }

  /** Runs one sync, and returns the delay until the next one is due. */
  async step(): Promise<number> {
    return this.#step().finally(() => this.#resolveFirstStep());
  }

  async #step(): Promise<number> {
    if (this.#stage === 'ended') return Infinity;
    if (this.#shouldTerminate()) return this.#end();
    try {
      const sources = { ...this.#node, facts: this.#node.facts([this.containers.ip]) };
      await fillVolumes(this.pod, this.#volumes, sources);
      if (!this.#isAdopted) await adoptContainers(this.pod, this.containers, this.#volumes, this.#node);
      if (!this.#isAdopted) this.#history.noteRestartCounts(this.pod.status);
      this.#isAdopted = true;
      this.#resolveFirstStep();
    } catch (err) {
      this.#report();
      this.#node.events.pod(this.pod, 'Warning', 'FailedMount', errorMessage(err));
      return mountRetryMs;
    }
    const before = this.containers.state;
    const retryMs = await this.#sync().catch((err: unknown) => {
      if (this.#ending.signal.aborted) return 0;
      throw err;
    });
    this.#report();
    if (this.#shouldTerminate()) return this.#end();
    return sameStates(before, this.containers.state) ? Math.min(retryMs, refreshMs, this.#deadlineMs()) : 0;
  }

  #shouldTerminate(): boolean {
    if (this.#deadlineMs() <= 0 && this.#failure === undefined) {
      this.#failure = deadlineExceeded;
      this.#node.events.pod(this.pod, 'Normal', deadlineExceeded.reason, deadlineExceeded.message);
    }
    const { phase } = this.#status ?? {};
    const isOver = phase === 'Succeeded' || phase === 'Failed';
    return (
      this.pod.metadata.deletionTimestamp !== undefined ||
      isPodTerminal(this.pod) ||
      isOver ||
      this.#failure !== undefined
    );
  }

  #deadlineMs(): number {
    const [seconds, start] = [this.pod.spec.activeDeadlineSeconds, this.#status?.startTime];
    if (seconds === undefined || start === undefined) return Infinity;
    return Date.parse(start) + Number(seconds) * 1000 - this.#node.clock.nowMs();
  }

  async #sync(): Promise<number> {
    const { pod, containers } = this;
    const before = containers.state;
    const actions = computeActions(pod, before, this.#node.prober, this.#held);
    if (actions.restartAll !== undefined) return this.#restartAll();
    const again = new Set([...actions.initToStart, ...actions.containersToStart].map(({ name }) => name));
    if (actions.killPod) await this.#stopAll();
    else await Promise.all(actions.containersToKill.map((kill) => this.#kill(kill, again.has(kill.container.name))));
    if (actions.createSandbox) {
      containers.openSandbox(actions.attempt);
      this.#report();
    }
    const retries = [this.#resize(actions)];
    for (const container of [...actions.ephemeralToStart, ...actions.initToStart, ...actions.containersToStart])
      retries.push(await this.#start(container, before));
    return Math.min(...retries);
  }

  /** Applies an in-place resize, and returns the retry delay. A memory limit below the current usage is deferred. */
  #resize({ containersToResize }: PodActions): number {
    const problem = containersToResize
      .map(({ id, container, to }) => ({
        to: to.memoryLimitBytes,
        used: this.containers.byId(id)?.memoryBytes,
        container,
      }))
      .find(({ to, used = 0 }) => to > 0 && used >= to);
    if (problem !== undefined) {
      const { to, used, container } = problem;
      const text = `attempting to set container "${container.name}" memory limit (${to}) below current usage (${String(used)})`;
      const condition = { type: 'PodResizeInProgress', status: 'True', reason: 'Error' } as const;
      const since = this.#resizeProblem?.lastTransitionTime ?? formatTime(this.#node.clock.nowMs());
      const message = `cannot decrease memory limits: ${text}`;
      this.#resizeProblem = { ...condition, ...observedGeneration(this.pod), lastTransitionTime: since, message };
      return resizeRetryMs;
    }
    this.#resizeProblem = undefined;
    for (const { id, to } of containersToResize)
      this.containers.byId(id)?.limitMemory(to.memoryLimitBytes > 0 ? to.memoryLimitBytes : undefined);
    this.#held = amountsOf(this.pod);
    return Infinity;
  }

  /** Starts a container, and returns the retry delay: Infinity on success. */
  async #start(container: Container, before: PodRuntimeState): Promise<number> {
    const { pod, containers } = this;
    const [node, signal] = [this.#node, this.#ending.signal];
    signal.throwIfAborted();
    const restartCount = this.#history.nextRestartCount(container.name);
    try {
      assertNoBackoff(pod, container, before, { ...node, backoff: this.#backoff });
      await startContainer(container, { pod, containers, node, signal, volumes: this.#volumes, restartCount });
      this.#waiting.delete(container.name);
      return Infinity;
    } catch (err) {
      if (!(err instanceof ImageError || err instanceof StartError)) throw err;
      this.#waiting.set(container.name, { reason: err.code, message: err.message });
      return err.backOffMs ?? startRetryMs;
    } finally {
      this.#report();
    }
  }

  async #kill(kill: ContainerKill, isReplaced: boolean): Promise<void> {
    if (isReplaced) this.containers.replace(kill.container.id);
    await this.#stop(kill.container, kill.message, probeGraceSeconds(this.pod, kill));
  }

  /** Runs the preStop hook and then sends the stop signal, both within the grace period. */
  async #stop(
    container: RuntimeContainer,
    message: string,
    graceSeconds?: number,
    turn?: Promise<unknown>,
  ): Promise<void> {
    const { pod, containers } = this;
    const { clock, events } = this.#node;
    const seconds =
      graceSeconds ??
      pod.metadata.deletionGracePeriodSeconds ??
      pod.spec.terminationGracePeriodSeconds ??
      graceSecondsDefault;
    const spec = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].find(
      ({ name }) => name === container.name,
    );
    events.container(pod, container.name, 'Normal', 'Killing', message);
    const deadlineMs = clock.monotonicMs() + Number(seconds) * 1000;
    const { preStop, stopSignal = 'SIGTERM' } = spec?.lifecycle ?? {};
    const over = new AbortController();
    const timer = clock.after(Number(seconds) * 1000, () => over.abort(new Error('grace period expired')));
    if (spec !== undefined && preStop !== undefined && Number(seconds) > 0) {
      const place = { container: spec, id: container.id, containers, node: this.#node, signal: over.signal };

      const hook = runHook(preStop, place).catch(() => {
        if (!over.signal.aborted)
          events.container(pod, container.name, 'Warning', 'FailedPreStopHook', 'PreStopHook failed');
      });
      await Promise.race([hook, aborted(over.signal)]);
    }
    await turn;
    timer.cancel();
    const leftMs = Math.max(stopMsMin, deadlineMs - clock.monotonicMs());
    await containers.stop(container.id, leftMs, stopSignal.replace(/^SIG/, ''));
  }

  /** Stops the main containers first, and then the sidecars in reverse order. */
  async #stopAll(): Promise<void> {
    await stopInOrder(this.pod, runningContainers(this.containers.state), (one, turn) =>
      this.#stop(one, `Stopping container ${one.name}`, undefined, turn),
    );
  }

  /** Removes all but ephemeral containers, so that the next sync starts again with the init containers. */
  async #restartAll(): Promise<number> {
    const names = [...(this.pod.spec.initContainers ?? []), ...this.pod.spec.containers].map(({ name }) => name);
    this.#report();
    const running = runningContainers(this.containers.state).filter(({ name }) => names.includes(name));
    await Promise.all(running.map((one) => this.#stop(one, 'killing', 0)));
    this.containers.remove(names);
    this.#waiting.clear();
    return 0;
  }

  async #end(): Promise<number> {
    const wasEnded = isPodTerminal(this.pod) && this.#status === undefined;
    this.#stage = 'ending';
    this.#ending.abort(new Error('pod is terminating'));
    if (!wasEnded) this.#report();
    await this.#stopAll();
    this.containers.closeSandbox();
    this.#stage = 'ended';
    this.#node.prober.forgetPod(podUid(this.pod));
    if (!wasEnded) this.#report();
    return 0;
  }

  /** Computes the pod's status and queues it for writing. */
  #report(): void {
    const { pod, containers } = this;
    const { prober, statuses, hostIp, clock } = this.#node;
    const state = containers.state;
    const known =
      this.#status === undefined
        ? pod.status
        : { ...this.#status, conditions: withForeignConditions(this.#status.conditions, pod.status?.conditions) };
    const before = (reference: string): KnownContainer =>
      [...(known?.containerStatuses ?? []), ...(known?.initContainerStatuses ?? [])].find(
        ({ containerID }) => containerID === reference,
      ) ?? {};
    if (this.#stage !== 'ended') prober.follow(pod, state, before, this.#stage === 'ending');
    const status = podStatus({
      pod,
      held: this.#held,
      resizeConditions: this.#resizeProblem === undefined || this.#stage === 'ended' ? [] : [this.#resizeProblem],
      state,
      previous: known,
      waiting: this.#waiting,
      ready: (id) => prober.ready(id),
      started: (id) => prober.started(id),
      hostIps: [hostIp],
      version: this.#node.version,
      nowMs: clock.nowMs(),
      terminated: this.#stage === 'ended',
      ...(this.#failure !== undefined && { verdict: this.#failure }),
    });
    this.#status = status;
    this.#history.noteRestartCounts(status);
    const isOver = status.phase === 'Succeeded' || status.phase === 'Failed';
    // Report a terminal phase only after all containers have stopped.
    const phase = isOver && this.#stage !== 'ended' ? (pod.status?.phase ?? 'Running') : status.phase;
    statuses.set(pod, { ...status, phase });
  }

  /** Kills the containers of a deleted pod without writing a status. */
  forget(): void {
    this.#stage = 'ended';
    this.#resolveFirstStep();
    this.#ending.abort(new Error('pod was deleted'));
    this.containers.killAll();
    this.#node.prober.forgetPod(podUid(this.pod));
    this.#node.statuses.forget(podUid(this.pod));
    this.#node.images.forgetPod(podUid(this.pod));
  }
}
