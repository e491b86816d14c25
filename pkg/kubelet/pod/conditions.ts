import { deferredResize, evaluationCompleted } from '../../api/deferred-resize.ts';
import { formatTime } from '../../api/meta/time.ts';
import { isSidecar } from '../../api/pod.ts';
import { mayRestartAll } from '../../api/restart-rules.ts';
import type { Container, ContainerStatus, Pod, PodCondition } from '../../generated/types/core-v1.ts';
import type { PodPhase } from './phase.ts';
import { resizeConditionTypes } from './resize-conditions.ts';
import { observedGeneration } from '../contracts/labels.ts';

/** Merges the kubelet's conditions from `own` with all other conditions from the API server, which come first. */
export function withForeignConditions(
  own: readonly PodCondition[] | undefined,
  api: readonly PodCondition[] | undefined,
): readonly PodCondition[] {
  const ours = (own ?? []).filter(isKubeletCondition);
  const foreign = (api ?? []).filter(
    (condition) => !isKubeletCondition(condition) && !ours.some(({ type }) => type === condition.type),
  );
  return [...foreign.filter((condition) => !isOutdatedEvaluation(condition, ours)), ...ours];
}

/** The scheduler's evaluation applies to one deferred resize. */
function isOutdatedEvaluation({ type, observedGeneration = 0 }: PodCondition, own: readonly PodCondition[]): boolean {
  if (type !== evaluationCompleted) return false;
  const resize = deferredResize(own);
  return resize === undefined || (resize.observedGeneration ?? 0) > observedGeneration;
}

export interface ConditionInputs {
  readonly pod: Pod;
  readonly phase: PodPhase;
  /** The statuses of init and regular containers, or undefined until one is known. */
  readonly statuses: readonly ContainerStatus[] | undefined;
  /** The existing conditions; those owned by others are kept. */
  readonly previous: readonly PodCondition[];
  /** The current resize conditions. */
  readonly resize: readonly PodCondition[];
  readonly sandboxReady: boolean;
  /** The message for a sandbox that is not ready. */
  readonly sandboxProblem?: string | undefined;
  /** Whether containers remain to be removed for a RestartAllContainers rule. */
  readonly restartsAll?: boolean;
  /** The disruption message, if the pod has failed because of node pressure or shutdown. */
  readonly disruption?: string | undefined;
  readonly nowMs: number;
}

interface Verdict {
  readonly type: string;
  readonly status: 'True' | 'False';
  readonly reason?: string;
  readonly message?: string;
}

const owned: readonly string[] = [
  'PodReadyToStartContainers',
  'Initialized',
  'Ready',
  'ContainersReady',
  'PodScheduled',
  'AllContainersRestarting',
  ...resizeConditionTypes,
];

const disruptionTarget = { type: 'DisruptionTarget', reason: 'TerminationByKubelet' } as const;

/** Whether the kubelet owns this condition of a pod. The API server and controllers set DisruptionTarget, too. */
export function isKubeletCondition({ type, reason }: Pick<PodCondition, 'type' | 'reason'>): boolean {
  return owned.includes(type) || (type === disruptionTarget.type && reason === disruptionTarget.reason);
}

export function podConditions(inputs: ConditionInputs): readonly PodCondition[] {
  const { pod, previous, nowMs, sandboxReady, sandboxProblem, disruption } = inputs;
  const stamped = (verdict: Verdict): PodCondition => {
    const old = previous.find(({ type }) => type === verdict.type);
    return {
      ...verdict,
      ...(verdict.type !== 'AllContainersRestarting' && observedGeneration(pod)),
      lastTransitionTime: (old?.status === verdict.status ? old.lastTransitionTime : undefined) ?? formatTime(nowMs),
    };
  };
  const sandbox: Verdict = {
    type: 'PodReadyToStartContainers',
    status: sandboxReady ? 'True' : 'False',
    ...(!sandboxReady && sandboxProblem !== undefined && { reason: 'PodSandboxNotReady', message: sandboxProblem }),
  };
  // Readiness gates can refer to any of these.
  const first = withForeignConditions(
    [
      ...(disruption === undefined ? [] : [stamped({ ...disruptionTarget, status: 'True', message: disruption })]),
      ...inputs.resize,
      stamped(sandbox),
      stamped(initializedCondition(inputs)),
    ],
    previous,
  );
  const containers = containersReady(inputs);
  const rest: readonly Verdict[] = [
    podReady(pod, first, containers),
    containers,
    { type: 'PodScheduled', status: 'True' },
    ...(mayRestartAll(pod) ? [restartingCondition(inputs)] : []),
  ];
  return [...first, ...rest.map(stamped)];
}

function restartingCondition({ phase, restartsAll }: ConditionInputs): Verdict {
  const type = 'AllContainersRestarting';
  if (phase === 'Succeeded') return { type, status: 'False', reason: 'PodCompleted' };
  if (phase === 'Failed') return { type, status: 'False', reason: 'PodFailed' };
  if (restartsAll !== true) return { type, status: 'False' };
  return {
    type,
    status: 'True',
    reason: 'RestartAllContainersStarted',
    message: 'container exited with restart policy rule',
  };
}

/** Describes the containers with an unknown or incomplete status, or returns undefined if there are none. */
function shortfall(
  containers: readonly Container[],
  { statuses = [] }: ConditionInputs,
  what: string,
  isDone: (status: ContainerStatus, container: Container) => boolean,
): { readonly unknown: boolean; readonly message: string | undefined } {
  const unknown: string[] = [];
  const open: string[] = [];
  for (const container of containers) {
    const status = statuses.find(({ name }) => name === container.name);
    if (status === undefined) unknown.push(container.name);
    else if (!isDone(status, container)) open.push(container.name);
  }
  const parts = [
    ...(unknown.length === 0 ? [] : [`containers with unknown status: [${unknown.join(' ')}]`]),
    ...(open.length === 0 ? [] : [`containers with ${what} status: [${open.join(' ')}]`]),
  ];
  return { unknown: unknown.length > 0, message: parts.length === 0 ? undefined : parts.join(', ') };
}

const noStatuses = { status: 'False', reason: 'UnknownContainerStatuses' } as const;

function initializedCondition(inputs: ConditionInputs): Verdict {
  const type = 'Initialized';
  const { pod, phase, statuses } = inputs;
  const { initContainers = [], containers } = pod.spec;
  if (statuses === undefined && initContainers.length > 0) return { type, ...noStatuses };
  const { unknown, message } = shortfall(initContainers, inputs, 'incomplete', (status, container) =>
    isSidecar(container) ? status.started === true : status.ready,
  );
  if (phase === 'Succeeded' && !unknown) return { type, status: 'True', reason: 'PodCompleted' };
  const started = statuses?.some(
    ({ name, state }) =>
      (state?.running !== undefined || state?.terminated !== undefined) &&
      containers.some((container) => container.name === name),
  );
  // It stays true while init containers run again, for a RestartAllContainers rule or in a new sandbox.
  const wasTrue = inputs.previous.some((condition) => condition.type === type && condition.status === 'True');
  if (started === true || wasTrue || message === undefined) return { type, status: 'True' };
  return { type, status: 'False', reason: 'ContainersNotInitialized', message };
}

function containersReady(inputs: ConditionInputs): Verdict {
  const type = 'ContainersReady';
  const { pod, phase, statuses } = inputs;
  if (statuses === undefined) return { type, ...noStatuses };
  const { initContainers = [], containers } = pod.spec;
  const { unknown, message } = shortfall(
    [...initContainers.filter(isSidecar), ...containers],
    inputs,
    'unready',
    ({ ready }) => ready,
  );
  if (phase === 'Succeeded' && !unknown) return { type, status: 'False', reason: 'PodCompleted' };
  if (phase === 'Failed') return { type, status: 'False', reason: 'PodFailed' };
  return message === undefined
    ? { type, status: 'True' }
    : { type, status: 'False', reason: 'ContainersNotReady', message };
}

function podReady(pod: Pod, conditions: readonly PodCondition[], containers: Verdict): Verdict {
  if (containers.status === 'False') return { ...containers, type: 'Ready' };
  const missing = (pod.spec.readinessGates ?? []).flatMap(({ conditionType }) => {
    const found = conditions.find(({ type }) => type === conditionType);
    if (found === undefined)
      return [`corresponding condition of pod readiness gate "${conditionType}" does not exist.`];
    return found.status === 'True'
      ? []
      : [`the status of pod readiness gate "${conditionType}" is not "True", but ${found.status}`];
  });
  if (missing.length > 0)
    return { type: 'Ready', status: 'False', reason: 'ReadinessGatesNotReady', message: missing.join(', ') };
  return { type: 'Ready', status: 'True' };
}
