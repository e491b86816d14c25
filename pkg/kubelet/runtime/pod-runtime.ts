import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import type { PodBoots } from '../checkpoint/pod-boots.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { SandboxConfig } from '../../cri/client/messages.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import {
  containerTypeOf,
  startedContainerErrors,
  startedContainers,
  startedPodErrors,
  startedPods,
} from '../contracts/instruments.ts';
import { containerErrorText, errorText } from '../contracts/error-text.ts';
import { RetrySchedule } from '../contracts/retry-schedule.ts';
import { ImageError } from '../images/image-puller.ts';
import { computeActions, type PodActions } from '../pod/actions.ts';
import { probeGraceSeconds, type ProbeVerdicts } from '../pod/container-kill.ts';
import { CrashBackoff } from '../pod/crash-backoff.ts';
import { podDns, podHostname } from '../pod/dns.ts';
import { formatPod, podUid } from '../contracts/labels.ts';
import { requirementsOf } from '../pod/resources.ts';
import {
  latestContainer,
  type PodRuntimeState,
  readySandbox,
  type RuntimeContainer,
  runningContainers,
  sameStates,
} from '../pod/runtime-state.ts';
import { podLogDirectory, sandboxConfig } from '../pod/sandbox-config.ts';
import type { WaitingReason } from '../pod/container-status.ts';
import type { HostImages } from '../images/host-images.ts';
import { nextInstance, removeLog } from '../logs/log-files.ts';
import { linkLog } from '../logs/log-links.ts';
import { assertNoBackoff } from './assert-no-backoff.ts';
import { containerLogPath } from './container-config.ts';
import { type DeadSandboxDeps, isSandboxDead } from './dead-sandbox.ts';
import { killedContainers, settleDelayMs } from './killed-containers.ts';
import type { PodResizer } from './pod-resizer.ts';
import { resizeVolumes } from './resize-volumes.ts';
import { runtimeHandler } from './runtime-handler.ts';
import { createContainer, runPostStart, type ContainerInputs, type CreateContainerDeps } from './create-container.ts';
import type { KillRequest } from './container-killer.ts';
import { sandboxDelayMs } from './sandbox-delay.ts';
import { StartError } from './start-error.ts';
import type { UserNamespaces } from './user-namespaces.ts';

export interface PodRuntimeDeps extends CreateContainerDeps, DeadSandboxDeps {
  readonly cri: CreateContainerDeps['cri'] &
    DeadSandboxDeps['cri'] &
    Pick<
      ContainerRuntime,
      'removeContainer' | 'removePodSandbox' | 'runPodSandbox' | 'startContainer' | 'stopPodSandbox'
    >;
  readonly probes: ProbeVerdicts;
  readonly boots: Pick<PodBoots, 'beforeCreate' | 'beforeStart'>;
  readonly logsDir: string;
  /** The directory where log collectors expect symlinks to the logs. */
  readonly logLinksDir: string;
  readonly resizer: PodResizer;
  readonly restartDelayMsMax: number;
  readonly fastTimers?: boolean;
  readonly defaultSysctls: Readonly<Record<string, string>>;
  readonly userNamespaces: Pick<UserNamespaces, 'of'>;
  readonly hostImages?: Pick<HostImages, 'prepareForUserNamespace'>;
}

export interface SyncInputs extends ContainerInputs {
  readonly cgroupParent: string;
  /** Returns the restart count for a container's next instance, according to the pod's status. */
  readonly restartCount: (name: string) => number;
}

export interface SyncOutcome {
  /** The delay before the next sync; undefined: wait for a change. */
  readonly retryAfterMs: number | undefined;
  /** Whether the pod has stopped, and none of its containers can start again. */
  readonly isFinished?: true;
}

const resizeBackoff = { baseMs: 10_000, factor: 1, maxMs: 10_000, jitter: 0.5 };
/** Upstream waits 10 to 15 seconds after every failure. The first retries come sooner, because many failures pass. */
const startBackoff = { baseMs: 1000, factor: 2, maxMs: 10_000, jitter: 0.5 };

/** Executes the result of computeActions. The pod worker ensures that there is one call at a time for each pod. */
export class PodRuntime {
  readonly #deps: PodRuntimeDeps;
  readonly #backoff: CrashBackoff;
  readonly #waiting = new Map<string, Map<string, WaitingReason>>();
  /** By pod UID and container name. */
  readonly #startRetries = new Map<string, Map<string, RetrySchedule>>();
  /** By pod UID. */
  readonly #resizeRetries = new Map<string, RetrySchedule>();
  /** The ID of the last sandbox that `stop` has stopped, by pod UID, until `remove` is called. */
  readonly #stoppedSandboxes = new Map<string, string>();
  constructor(deps: PodRuntimeDeps) {
    this.#deps = deps;
    this.#backoff = new CrashBackoff({ maxMs: deps.restartDelayMsMax, fastTimers: deps.fastTimers });
  }

  /** Returns why containers of the pod do not run, by container name. */
  waiting(uid: string): ReadonlyMap<string, WaitingReason> {
    return this.#waiting.get(uid) ?? new Map();
  }

  /** Lets the next sync retry a failed start or resize. Crashes and failed pulls keep their back-off. */
  retryNow(uid: string): void {
    this.#startRetries.delete(uid);
    this.#resizeRetries.delete(uid);
  }

  forgetPod(uid: string): void {
    this.#waiting.delete(uid);
    this.retryNow(uid);
    this.#backoff.forget(`${uid}/`);
  }

  /** Performs one step towards the spec. `onProgress` is called whenever the status may have changed. */
  async sync(
    inputs: SyncInputs,
    state: PodRuntimeState,
    onProgress: (state: PodRuntimeState) => void,
  ): Promise<SyncOutcome> {
    const { pod } = inputs;
    const uid = podUid(pod);
    const { cache } = this.#deps;
    const actions = computeActions(pod, state, this.#deps.probes, this.#deps.allocations.held(uid));
    const killed = killedContainers(actions, state);
    const nowMs = this.#deps.clock.nowMs();
    const delayMs = actions.createSandbox ? sandboxDelayMs(state, nowMs) : settleDelayMs(killed, nowMs);
    if (delayMs > 0) return { retryAfterMs: delayMs };
    if (killed.length > 0 && readySandbox(await cache.refresh(uid)) === undefined) return { retryAfterMs: 1 };
    for (const container of replacedBy(actions, state)) await cache.replace(uid, container);
    if (actions.killPod) {
      if (actions.createSandbox && state.sandboxes.length > 0) {
        this.#deps.events.pod(
          pod,
          'Normal',
          'SandboxChanged',
          'Pod sandbox changed, it will be killed and re-created.',
        );
      }
      await this.stop(uid, state, { pod, graceSecondsMin: 0 });
      if (!actions.createSandbox) {
        onProgress(await cache.refresh(uid));
        return { retryAfterMs: undefined, isFinished: true };
      }
    }
    if (actions.restartAll !== undefined) return this.#restartAll(pod, state, actions.restartAll, onProgress);
    const podIp = readySandbox(state)?.ips[0] ?? '127.0.0.1';
    await Promise.all(
      (actions.killPod ? [] : actions.containersToKill).map(async (kill) => {
        const request = { pod, message: kill.message, graceSeconds: probeGraceSeconds(pod, kill) };
        await this.#deps.killer.kill(uid, kill.container, request, podIp);
      }),
    );
    const config = await this.#forSandbox(pod, async () => this.#sandboxConfig(inputs, actions));
    const sandboxId = actions.createSandbox ? await this.#createSandbox(pod, config) : (actions.sandboxId ?? '');
    const changed = actions.createSandbox || actions.containersToKill.length > 0;
    const current = changed ? await cache.refresh(uid) : state;
    if (changed) onProgress(current);
    const resizeRetryMs = await this.#resize(inputs, actions);
    const retries = resizeRetryMs === undefined ? [] : [resizeRetryMs];
    const toStart = [...actions.ephemeralToStart, ...actions.initToStart, ...actions.containersToStart];
    for (const container of toStart) {
      const retryMs = await this.#tryStart(inputs, container, { sandboxId, config, state: current }, state);
      if (retryMs !== undefined) retries.push(retryMs);
    }
    if (changed || toStart.length > 0 || actions.containersToResize.length > 0) {
      const after = await cache.refresh(uid);
      onProgress(after);
      if (!sameStates(state, after)) cache.expectExit();
    }
    return { retryAfterMs: retries.length === 0 ? undefined : Math.min(...retries) };
  }

  /** A sandbox whose pause process has died keeps its address and its host ports until it is stopped. */
  async #releaseNetwork(pod: Pod | undefined, { name, sandboxes: [last] }: PodRuntimeState): Promise<void> {
    if (last?.state !== 'SANDBOX_NOTREADY' || last.hostNetwork || last.ips.length === 0) return;
    const { cri, gate, logger } = this.#deps;
    await gate
      .run(pod, async () => cri.stopPodSandbox(last.id))
      .catch((err: unknown) =>
        logger.warn({ pod: name, cause: errorMessage(err) }, 'failed to stop the previous sandbox'),
      );
  }

  /**
   * Resizes running containers first, because starting containers may need the freed resources. After a failure,
   * it returns the time until the next attempt.
   */
  async #resize(inputs: SyncInputs, actions: PodActions): Promise<number | undefined> {
    const { containersToResize, createSandbox, attempt } = actions;
    const { pod } = inputs;
    const { resizer, allocations } = this.#deps;
    const uid = podUid(pod);
    const remainingMs = this.#resizeRetries.get(uid)?.remainingMs ?? 0;
    if (remainingMs > 0) return remainingMs;
    // A new cgroup already has the current limits.
    const isNew = createSandbox && attempt === 0;
    try {
      await resizeVolumes(this.#deps, inputs, 'shrink');
      if (!isNew)
        await resizer.apply(pod, containersToResize, async ({ container }, amounts) =>
          allocations.holdContainer(uid, container.name, requirementsOf(amounts)),
        );
      await allocations.holdPod(uid, pod.spec.resources);
      await resizeVolumes(this.#deps, inputs, 'grow');
      this.#resizeRetries.delete(uid);
      return undefined;
    } catch (err) {
      this.#deps.stopping.throwIfAborted();
      allocations.failed(pod, errorText(err));
      return this.#resizeRetries.getOrInsertComputed(uid, () => new RetrySchedule(this.#deps)).fail(resizeBackoff);
    }
  }

  /**
   * Removes all non-ephemeral containers, so that the next sync finds an empty sandbox and starts with the first init
   * container. There is no grace period and no back-off. The logs remain.
   */
  async #restartAll(
    pod: Pod,
    state: PodRuntimeState,
    cause: RuntimeContainer,
    onProgress: (state: PodRuntimeState) => void,
  ): Promise<SyncOutcome> {
    const uid = podUid(pod);
    const { killer, cache, cri } = this.#deps;
    const names = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map(({ name }) => name);
    const doomed = state.containers.filter(({ name }) => names.includes(name));
    await Promise.all(
      runningContainers({ ...state, containers: doomed }).map(async (container) =>
        killer.kill(uid, container, { pod, message: 'killing', graceSeconds: 0 }, ''),
      ),
    );
    // Remove the triggering container last. Without it, a restarted kubelet would not know to remove the others.
    const isCause = ({ id }: RuntimeContainer): boolean => id === cause.id;
    for (const some of [doomed.filter((each) => !isCause(each)), doomed.filter(isCause)])
      await Promise.all(some.map(async ({ id }) => cri.removeContainer(id)));
    this.#waiting.delete(uid);
    onProgress(await cache.refresh(uid));
    return { retryAfterMs: 1 };
  }

  /** Stops all containers and sandboxes of the pod. */
  async stop(uid: string, state: PodRuntimeState, request: KillRequest): Promise<void> {
    const { pod } = request;
    await this.#deps.killer.killAll(uid, state, request);
    await Promise.all(
      state.sandboxes
        .filter(({ state: sandbox }) => sandbox === 'SANDBOX_READY')
        .map(async ({ id }) => {
          await this.#deps.gate.run(pod, async () => this.#deps.cri.stopPodSandbox(id));
          this.#stoppedSandboxes.set(uid, id);
        }),
    );
    await this.#releaseNetwork(pod, state);
  }

  /** Removes containers, sandboxes and logs of a terminated pod. */
  async remove(state: PodRuntimeState, logDir: string | undefined): Promise<void> {
    const { cri, gate } = this.#deps;
    const stoppedId = this.#stoppedSandboxes.get(state.uid);
    this.#stoppedSandboxes.delete(state.uid);
    await Promise.all(state.containers.map(async ({ id }) => gate.run(undefined, async () => cri.removeContainer(id))));
    await Promise.all(
      state.sandboxes.map(async ({ id }) =>
        gate.run(undefined, async () => {
          // Each stop runs all CNI plugins again.
          if (id !== stoppedId) await cri.stopPodSandbox(id);
          await cri.removePodSandbox(id);
        }),
      ),
    );
    if (logDir !== undefined) await removeTree(path.join(this.#deps.logsDir, logDir));
  }

  async #sandboxConfig(inputs: SyncInputs, actions: PodActions): Promise<SandboxConfig> {
    const { userNamespaces, objects, events } = this.#deps;
    const dns = this.#deps.dns();
    return sandboxConfig({
      pod: inputs.pod,
      attempt: actions.attempt,
      cgroupParent: inputs.cgroupParent,
      logDirectory: path.join(this.#deps.logsDir, podLogDirectory(inputs.pod)),
      dns: podDns(inputs.pod, dns, (reason, message) => {
        if (actions.createSandbox) events.containerWaits(inputs.pod, '', 'Warning', reason, message);
      }),
      hostname: podHostname(inputs.pod, dns.domain).kernelName,
      userNamespace: await userNamespaces.of(inputs.pod, async () => runtimeHandler(inputs.pod, objects)),
      rules: this.#deps.rules,
      defaultSysctls: this.#deps.defaultSysctls,
      mappedIds: this.#deps.security.mappedIds,
    });
  }

  async #createSandbox(pod: Pod, config: SandboxConfig): Promise<string> {
    try {
      await this.#deps.devices.prepare(pod);
    } catch (err) {
      const message = `Failed to prepare dynamic resources: ${errorText(err)}`;
      this.#deps.events.pod(pod, 'Warning', 'FailedPrepareDynamicResources', message);
      throw new StartError('FailedPrepareDynamicResources', message, { cause: err });
    }
    return this.#forSandbox(pod, async () => {
      await mkdir(config.log_directory, { recursive: true, mode: 0o755 });
      const handler = await runtimeHandler(pod, this.#deps.objects);
      const id = await this.#deps.gate.begin(pod, async () => this.#deps.cri.runPodSandbox(config, handler));
      startedPods.add();
      this.#startRetries.delete(podUid(pod));
      return id;
    });
  }

  /** Runs `work` and reports a failure as a sandbox creation error. */
  async #forSandbox<T>(pod: Pod, work: () => Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (err) {
      const message = `Failed to create pod sandbox: ${errorText(err)}`;
      startedPodErrors.add();
      this.#deps.events.pod(pod, 'Warning', 'FailedCreatePodSandBox', message);
      throw new StartError('CreatePodSandboxError', message, { cause: err });
    }
  }

  /**
   * Starts one container. On failure, stores the reason and returns the retry delay. Rejects with the signal's reason
   * if the pod must terminate. `before` is the state before this sync killed any container.
   */
  async #tryStart(
    inputs: SyncInputs,
    container: Container,
    where: { readonly sandboxId: string; readonly config: SandboxConfig; readonly state: PodRuntimeState },
    before: PodRuntimeState,
  ): Promise<number | undefined> {
    // Start nothing in a terminating pod.
    inputs.signal.throwIfAborted();
    const uid = podUid(inputs.pod);
    const waiting = this.#waiting.get(uid) ?? new Map<string, WaitingReason>();
    this.#waiting.set(uid, waiting);
    const schedules = this.#startRetries.getOrInsertComputed(uid, () => new Map<string, RetrySchedule>());
    const schedule = schedules.getOrInsertComputed(container.name, () => new RetrySchedule(this.#deps));
    if (schedule.remainingMs > 0) return schedule.remainingMs;
    try {
      assertNoBackoff(inputs.pod, container, before, { ...this.#deps, backoff: this.#backoff });
      await this.#start(inputs, container, where);
      waiting.delete(container.name);
      schedule.reset();
      return undefined;
    } catch (err) {
      if (err instanceof ImageError || err instanceof StartError) {
        waiting.set(container.name, { reason: err.code, message: err.message });
        this.#deps.logger.debug(
          { pod: formatPod(inputs.pod), container: container.name, reason: err.code, cause: err.message },
          'failed to start container',
        );
        return err.backOffMs ?? schedule.fail(startBackoff);
      }
      throw err;
    }
  }

  async #start(
    inputs: SyncInputs,
    container: Container,
    {
      sandboxId,
      config,
      state,
    }: { readonly sandboxId: string; readonly config: SandboxConfig; readonly state: PodRuntimeState },
  ): Promise<void> {
    const { pod } = inputs;
    const { events, cri, gate, boots } = this.#deps;
    const last = latestContainer(state, container.name);
    const restartCount = Math.max(
      inputs.restartCount(container.name),
      last === undefined ? await nextInstance(path.join(config.log_directory, container.name)) : last.restartCount + 1,
    );
    const type = containerTypeOf(pod, container.name);
    await boots.beforeCreate(pod, sandboxId);
    const id = await createContainer(this.#deps, inputs, container, { sandboxId, config, state, restartCount }).catch(
      (err: unknown) => {
        startedContainerErrors.add([type, err instanceof StartError ? err.code : 'CreateContainerError']);
        throw err;
      },
    );
    const logFile = path.join(config.log_directory, containerLogPath(container.name, restartCount));
    try {
      if (pod.spec.hostUsers === false) await this.#deps.hostImages?.prepareForUserNamespace(id);
      const sandbox = { id: sandboxId, ips: readySandbox(state)?.ips ?? [] };
      await boots.beforeStart(pod, { name: container.name, id, sandbox });
      await gate.run(pod, async () => cri.startContainer(id));
      startedContainers.add([type]);
    } catch (err) {
      if (await isSandboxDead(this.#deps, sandboxId)) {
        // The container is not at fault, so this attempt counts neither as a restart nor as a crash.
        await removeLog(logFile);
        await cri.removeContainer(id);
        this.#backoff.forget(`${podUid(pod)}/${container.name}/`);
        throw new StartError('ContainerCreating', "the pod's sandbox has exited", { cause: err });
      }
      const message = containerErrorText(err);
      // With the id, the events of repeated attempts could not be combined.
      events.container(pod, container.name, 'Warning', 'Failed', `Error: ${message.replaceAll(id, container.name)}`);
      startedContainerErrors.add([type, 'RunContainerError']);
      throw new StartError('RunContainerError', message, { cause: err });
    }
    events.container(pod, container.name, 'Normal', 'Started', 'Container started');
    await linkLog(this.#deps.logLinksDir, pod, container.name, { id, file: logFile });
    const postStart = container.lifecycle?.postStart;
    if (postStart !== undefined)
      await runPostStart(this.#deps, inputs, container, postStart, id, readySandbox(state)?.ips[0] ?? '127.0.0.1');
  }
}

/**
 * Returns the containers that are stopped in order to be restarted, which is all of them if the sandbox is replaced.
 */
function replacedBy(actions: PodActions, state: PodRuntimeState): readonly RuntimeContainer[] {
  if (actions.createSandbox) return runningContainers(state);
  const toStart = new Set([...actions.initToStart, ...actions.containersToStart].map(({ name }) => name));
  return actions.containersToKill.map(({ container }) => container).filter(({ name }) => toStart.has(name));
}
