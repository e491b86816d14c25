import { isSidecar } from '../../api/pod.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { containerResize, containerResizes, resizeRestarts, type ContainerResize } from './container-resize.ts';
import type { PodAmounts } from './allocated-resources.ts';
import { isHashOf } from '../contracts/labels.ts';
import { afterExit, restartPolicyOf } from '../../api/restart-rules.ts';
import { isRunning, latestContainer, type PodRuntimeState, type RuntimeContainer } from './runtime-state.ts';

/** Probe results of a running container, by container id. */
export interface ProbeVerdicts {
  /** Whether it failed its liveness probe and must be killed. */
  livenessFailed(containerId: string): boolean;
  /** Whether its startup probe has reached the failure threshold. */
  startupFailed(containerId: string): boolean;
  /** Whether it passed its startup probe or has none. */
  started(containerId: string): boolean;
}

export interface ContainerKill {
  readonly container: RuntimeContainer;
  /** The message of the Killing event. */
  readonly message: string;
  /** Set if a probe failed: the probe may have its own grace period. */
  readonly cause?: 'liveness' | 'startup';
}

export interface PodActions {
  /** Whether all containers and sandboxes must be stopped first. */
  readonly killPod: boolean;
  readonly createSandbox: boolean;
  /** The attempt number of the sandbox to create. */
  readonly attempt: number;
  /** The sandbox to use if none is created. */
  readonly sandboxId: string | undefined;
  readonly initToStart: readonly Container[];
  readonly containersToStart: readonly Container[];
  readonly ephemeralToStart: readonly Container[];
  readonly containersToKill: readonly ContainerKill[];
  /** Running containers to resize without a restart. */
  readonly containersToResize: readonly ContainerResize[];
  /** The container whose exit requires a restart of all containers in the same sandbox. */
  readonly restartAll?: RuntimeContainer;
}

const nothing: Omit<PodActions, 'sandboxId' | 'attempt'> = {
  killPod: false,
  createSandbox: false,
  initToStart: [],
  containersToStart: [],
  ephemeralToStart: [],
  containersToKill: [],
  containersToResize: [],
};

const nothingHeld: PodAmounts = { containers: {} };

/** Whether an exited container must be started again. */
export function shouldRestart(pod: Pod, container: Container, last: RuntimeContainer | undefined): boolean {
  if (last === undefined || last.state === 'CONTAINER_CREATED' || last.state === 'CONTAINER_UNKNOWN') return true;
  if (last.state === 'CONTAINER_RUNNING') return false;
  return last.isReplaced === true || afterExit(pod, container, last.exitCode) !== 'stay';
}

/** Returns whether the pod needs a new sandbox, and its attempt number. */
function sandboxChange(
  pod: Pod,
  state: PodRuntimeState,
): { readonly changed: boolean; readonly attempt: number; readonly id: string | undefined } {
  const latest = state.sandboxes[0];
  if (latest === undefined) return { changed: true, attempt: 0, id: undefined };
  const ready = state.sandboxes.filter((sandbox) => sandbox.state === 'SANDBOX_READY').length;
  const next = { changed: true, attempt: latest.metadata.attempt + 1, id: latest.id };
  if (ready > 1 || latest.state !== 'SANDBOX_READY') return next;
  if (latest.hostNetwork !== (pod.spec.hostNetwork === true)) return { ...next, id: undefined };
  if (pod.spec.hostNetwork !== true && latest.ips.length === 0) return next;
  return { changed: false, attempt: latest.metadata.attempt, id: latest.id };
}

/**
 * Computes the actions that make the runtime match the pod's spec, which must contain the allocated resources. `held`:
 * the resources last applied. Pure. Repeated calls after each change converge to no actions.
 */
export function computeActions(
  pod: Pod,
  state: PodRuntimeState,
  probes: ProbeVerdicts,
  held = nothingHeld,
): PodActions {
  const sandbox = sandboxChange(pod, state);
  if (sandbox.changed) return newSandboxActions(pod, state, sandbox.attempt, sandbox.id);
  const current = { ...state, containers: state.containers.filter((container) => container.sandboxId === sandbox.id) };
  const base = { ...nothing, sandboxId: sandbox.id, attempt: sandbox.attempt };
  const restartAll = restartAllCause(pod, current);
  if (restartAll !== undefined) return { ...base, restartAll };
  const ephemeralToStart = (pod.spec.ephemeralContainers ?? []).filter(
    ({ name }) => latestContainer(state, name) === undefined,
  ) as readonly Container[];
  const context: ActionContext = { pod, current, probes, held };
  const init = initActions(context);
  const resizes = (kills: readonly ContainerKill[]): readonly ContainerResize[] =>
    containerResizes(pod, current, held).filter(({ id }) => kills.every(({ container }) => container.id !== id));
  if (init.failed) return { ...base, killPod: true };
  if (!init.done)
    return {
      ...base,
      ephemeralToStart,
      initToStart: init.start,
      containersToKill: init.kill,
      containersToResize: resizes(init.kill),
    };
  const main = mainActions(context, state);
  if (main.keep === 0 && main.start.length === 0) return { ...base, killPod: true, containersToKill: main.kill };
  const containersToKill = [...init.kill, ...main.kill];
  return {
    ...base,
    ephemeralToStart,
    initToStart: init.start,
    containersToStart: main.start,
    containersToKill,
    containersToResize: resizes(containersToKill),
  };
}

interface ActionContext {
  readonly pod: Pod;
  /** The state without containers of earlier sandboxes. */
  readonly current: PodRuntimeState;
  readonly probes: ProbeVerdicts;
  readonly held: PodAmounts;
}

function restartAllCause(pod: Pod, current: PodRuntimeState): RuntimeContainer | undefined {
  for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    const last = latestContainer(current, container.name);
    if (last?.state === 'CONTAINER_EXITED' && afterExit(pod, container, last.exitCode) === 'restartAll') return last;
  }
  return undefined;
}

function newSandboxActions(pod: Pod, state: PodRuntimeState, attempt: number, id: string | undefined): PodActions {
  const base = { ...nothing, killPod: true, createSandbox: true, attempt, sandboxId: id };
  // If there is no container, the last attempt failed before creating one, so a run-once pod has not run yet.
  if (!mayRestart(pod) && attempt > 0 && state.containers.length > 0) return { ...base, createSandbox: false };
  const containersToStart = pod.spec.containers.filter((container) => {
    const last = latestContainer(state, container.name);
    return isRunning(last) || shouldRestart(pod, container, last);
  });
  if (containersToStart.length === 0 && isInitialized(pod, state)) return { ...base, createSandbox: false };
  const [first] = pod.spec.initContainers ?? [];
  return first === undefined ? { ...base, containersToStart } : { ...base, initToStart: [first] };
}

/** Whether any container of the pod may run a second time. */
function mayRestart(pod: Pod): boolean {
  return pod.spec.containers.some(
    (container) =>
      restartPolicyOf(pod, container) !== 'Never' ||
      (container.restartPolicyRules ?? []).some(({ action }) => action !== undefined),
  );
}

interface InitActions {
  /** Whether main containers may start. */
  readonly done: boolean;
  readonly failed: boolean;
  readonly start: readonly Container[];
  readonly kill: readonly ContainerKill[];
}

/** Returns true once any main container was created in this sandbox: regular init containers are not run again then. */
export function isInitialized(pod: Pod, current: PodRuntimeState): boolean {
  return pod.spec.containers.some(({ name }) => latestContainer(current, name) !== undefined);
}

function initActions(context: ActionContext): InitActions {
  const { pod, current, probes } = context;
  const initialized = isInitialized(pod, current);
  const start: Container[] = [];
  const kill: ContainerKill[] = [];
  for (const container of pod.spec.initContainers ?? []) {
    const last = latestContainer(current, container.name);
    if (isSidecar(container)) {
      const doomed = isRunning(last) ? killCause(context, container, last) : unknownKill(last, 'Init container');
      if (doomed !== undefined) kill.push(doomed);
      if (doomed !== undefined || !isRunning(last)) start.push(container);
      const up = isRunning(last) && doomed === undefined && probes.started(last.id);
      if (!up && !initialized) return { done: false, failed: false, start, kill };
      continue;
    }
    if (initialized || (last?.state === 'CONTAINER_EXITED' && last.exitCode === 0)) continue;
    if (isRunning(last)) {
      const doomed = killCause(context, container, last);
      return { done: false, failed: false, start, kill: doomed === undefined ? kill : [...kill, doomed] };
    }
    if (last?.state === 'CONTAINER_EXITED' && afterExit(pod, container, last.exitCode) === 'stay')
      return { done: false, failed: true, start: [], kill: [] };
    const unknown = unknownKill(last, 'Init container');
    if (unknown !== undefined && restartPolicyOf(pod, container) === 'Never')
      return { done: false, failed: true, start: [], kill: [] };
    return {
      done: false,
      failed: false,
      start: [...start, container],
      kill: unknown === undefined ? kill : [...kill, unknown],
    };
  }
  return { done: true, failed: false, start, kill };
}

function mainActions(
  context: ActionContext,
  all: PodRuntimeState,
): { keep: number; start: Container[]; kill: ContainerKill[] } {
  const { pod, current } = context;
  const start: Container[] = [];
  const kill: ContainerKill[] = [];
  let keep = 0;
  for (const container of pod.spec.containers) {
    const last = latestContainer(current, container.name);
    if (isRunning(last)) {
      const doomed = killCause(context, container, last);
      if (doomed === undefined) {
        keep++;
        continue;
      }
      kill.push(doomed);
      if (doomed.cause === undefined || restartPolicyOf(pod, container) !== 'Never') start.push(container);
    } else if (shouldRestart(pod, container, last ?? latestContainer(all, container.name))) {
      start.push(container);
      const unknown = unknownKill(last, 'Container');
      if (unknown !== undefined) kill.push(unknown);
    }
  }
  return { keep, start, kill };
}

/**
 * A container in unknown state may still be running. It is killed before its replacement starts, so that two instances
 * never share volumes.
 */
function unknownKill(last: RuntimeContainer | undefined, kind: string): ContainerKill | undefined {
  return last?.state === 'CONTAINER_UNKNOWN'
    ? { container: last, message: `${kind} is in "unknown" state, try killing it before restart` }
    : undefined;
}

function killCause(
  { pod, current, probes, held }: ActionContext,
  container: Container,
  last: RuntimeContainer,
): ContainerKill | undefined {
  if (!isHashOf(last.hash, container))
    return { container: last, message: `Container ${container.name} definition changed, will be restarted` };
  // A previous kubelet started stopping it, and may have run its hook and sent its signal.
  if (last.isReplaced === true)
    return { container: last, message: `Container ${container.name} was being stopped, will be restarted` };
  const fate = restartPolicyOf(pod, container) === 'Never' ? '' : ', will be restarted';
  if (probes.livenessFailed(last.id))
    return {
      container: last,
      message: `Container ${container.name} failed liveness probe${fate}`,
      cause: 'liveness',
    };
  if (probes.startupFailed(last.id))
    return {
      container: last,
      message: `Container ${container.name} failed startup probe${fate}`,
      cause: 'startup',
    };
  const resize = containerResize(pod, container, current, held);
  if (resize !== undefined && resizeRestarts(resize))
    return { container: last, message: `Container ${container.name} resize requires restart` };
  return undefined;
}
