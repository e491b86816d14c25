import { afterExit, mayRestartAll, restartPolicyOf } from '../../api/restart-rules.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type { PodAmounts } from './allocated-resources.ts';
import {
  type ActionContext,
  type ContainerKill,
  type ProbeVerdicts,
  runningKill,
  unknownKill,
} from './container-kill.ts';
import { containerResizes, type ContainerResize, resizeRestarts } from './container-resize.ts';
import { initActions } from './init-actions.ts';
import {
  hasMainContainer,
  inSandbox,
  isRunning,
  latestContainer,
  type PodRuntimeState,
  type RuntimeContainer,
} from './runtime-state.ts';
import { lostEnd } from './terminated-statuses.ts';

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
  if (last === undefined || last.state === 'CONTAINER_CREATED') return true;
  if (last.state === 'CONTAINER_RUNNING') return false;
  const isUnknown = last.state === 'CONTAINER_UNKNOWN';
  if (last.isReplaced === true || (isUnknown && last.startedAtNs === 0)) return true;
  return afterExit(pod, container, isUnknown ? lostEnd.exitCode : last.exitCode) !== 'stay';
}

/** Returns whether the pod needs a new sandbox, and its attempt number. */
export function sandboxChange(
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
  const current = inSandbox(state, sandbox.id);
  const base = { ...nothing, sandboxId: sandbox.id, attempt: sandbox.attempt };
  const restartAll = restartAllCause(pod, state);
  if (restartAll !== undefined) return { ...base, restartAll };
  const ephemeralToStart = (pod.spec.ephemeralContainers ?? []).filter(
    ({ name }) => latestContainer(state, name) === undefined,
  ) as readonly Container[];
  const context: ActionContext = { pod, current, probes, held };
  const init = initActions(context);
  const resizes = (kills: readonly ContainerKill[]): readonly ContainerResize[] =>
    containerResizes(pod, current, held).filter(
      // A sidecar that needs a restart for its resize gets it after its startup probe.
      (resize) => !resizeRestarts(resize) && kills.every(({ container }) => container.id !== resize.id),
    );
  if (init.failed) return { ...base, killPod: true };
  const main = mainActions(context, state);
  // Sidecars do not keep a pod alive.
  if (main.keep === 0 && main.start.length === 0 && (init.done || hasMainContainer(pod, current)))
    return { ...base, killPod: true, containersToKill: main.kill };
  const containersToKill = init.done ? [...init.kill, ...main.kill] : init.kill;
  return {
    ...base,
    ephemeralToStart,
    initToStart: init.start,
    containersToStart: init.done ? main.start : [],
    containersToKill,
    containersToResize: resizes(containersToKill),
  };
}

/** Returns the container whose exit matches a RestartAllContainers rule. A new sandbox restarts everything anyway. */
export function restartAllCause(pod: Pod, state: PodRuntimeState): RuntimeContainer | undefined {
  if (!mayRestartAll(pod)) return undefined;
  const sandbox = sandboxChange(pod, state);
  if (sandbox.changed) return undefined;
  const current = inSandbox(state, sandbox.id);
  for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    const last = latestContainer(current, container.name);
    if (last?.state !== 'CONTAINER_EXITED' || last.isReplaced === true) continue;
    if (afterExit(pod, container, last.exitCode) === 'restartAll') return last;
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
  if (containersToStart.length === 0 && hasMainContainer(pod, state)) return { ...base, createSandbox: false };
  const [first] = pod.spec.initContainers ?? [];
  return first === undefined ? { ...base, containersToStart } : { ...base, initToStart: [first] };
}

/** Whether any container of the pod may run a second time. */
function mayRestart(pod: Pod): boolean {
  if (pod.spec.restartPolicy !== 'Never') return true;
  return pod.spec.containers.some(
    (container) =>
      restartPolicyOf(pod, container) !== 'Never' ||
      (container.restartPolicyRules ?? []).some(({ action }) => action !== undefined),
  );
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
      const restartsAfterProbe = restartPolicyOf(pod, container) !== 'Never';
      const doomed = runningKill(context, container, last, { kind: 'Container', restartsAfterProbe });
      if (doomed === undefined) {
        keep++;
        continue;
      }
      kill.push(doomed);
      if (doomed.cause === undefined || restartsAfterProbe) start.push(container);
    } else {
      if (shouldRestart(pod, container, last ?? latestContainer(all, container.name))) start.push(container);
      const unknown = unknownKill(last, 'Container');
      if (unknown !== undefined) kill.push(unknown);
    }
  }
  return { keep, start, kill };
}
