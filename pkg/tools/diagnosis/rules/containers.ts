import { isPodTerminal, isSidecar, podCondition } from '../../../api/pod.ts';
import type { Container, ContainerStateTerminated, ContainerStatus } from '../../../generated/types/core-v1.ts';
import { isMasked } from '../../history/value-mask.ts';
import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { isRecent, text, timeOf, type Context, type PodOfWorkload } from './problem.ts';

/** How long the kubelet may take to notice a new sandbox. */
const statusDelayMs = 2000;

export interface ContainerView {
  readonly pod: PodOfWorkload;
  readonly spec: Container;
  readonly status: ContainerStatus;
  /** True for an entry of `initContainers`, including a sidecar. */
  readonly isInit: boolean;
}

/** Returns the pods that are expected to run, newest revision first. */
export const activePods = ({ pods }: Workload): readonly PodOfWorkload[] =>
  pods.filter(({ state, pod }) => state !== 'stopping' && !isPodTerminal(pod)).sort((a, b) => b.version - a.version);

/** Returns the containers of a pod that have a status, init containers first. */
export function containersOf(pod: PodOfWorkload): readonly ContainerView[] {
  const views = (isInit: boolean, specs: readonly Container[] = [], statuses: readonly ContainerStatus[] = []) =>
    specs.flatMap((spec) => {
      const status = statuses.find(({ name }) => name === spec.name);
      return status === undefined ? [] : [{ pod, spec, status, isInit }];
    });
  const { spec, status } = pod.pod;
  return [
    ...views(true, spec?.initContainers, status?.initContainerStatuses),
    ...views(false, spec?.containers, status?.containerStatuses),
  ];
}

export const activeContainers = (workload: Workload): readonly ContainerView[] =>
  activePods(workload).flatMap(containersOf);

export const containerName = ({ spec, isInit }: ContainerView): Text =>
  isInit
    ? text(`init container ${spec.name}`, `초기화 컨테이너 ${spec.name}`)
    : text(`container ${spec.name}`, `컨테이너 ${spec.name}`);

/** Prefixes the reason of an init container, as the STATUS column of kubectl does. */
export const statusReason = ({ isInit }: ContainerView, reason: string): string => (isInit ? `Init:${reason}` : reason);

/** Returns the pod spec fragment that patches one container. */
export const containerPatch = ({ spec, isInit }: ContainerView, fields: object): object => ({
  [isInit ? 'initContainers' : 'containers']: [{ name: spec.name, ...fields }],
});

export const commandLine = ({ command = [], args = [] }: Container): string => [...command, ...args].join(' ');

const settingsOf = (container: Container): readonly string[] => [
  commandLine(container),
  ...(container.env ?? []).map(({ value = '' }) => value),
];

/** Reports whether a recording hides a part of a container's command or environment, which can name any port. */
export const hasMaskedSettings = (container: Container): boolean => settingsOf(container).some(isMasked);

/** Reports whether a port number appears in a container's command or environment, so that it may be listening there. */
export const mentionsPort = (container: Container, port: number): boolean =>
  hasMaskedSettings(container) || settingsOf(container).some((words) => words.split(/\D+/).includes(String(port)));

export function runTimeMs({ startedAt, finishedAt }: ContainerStateTerminated): number | undefined {
  const [from, to] = [timeOf(startedAt), timeOf(finishedAt)];
  // A container that never started has the epoch as its start time.
  return from && to ? to - from : undefined;
}

/**
 * Reports whether a container ended with its pod's sandbox, as all do when their node stops. Its exit code then shows
 * only how it handles SIGTERM.
 */
function endedWithSandbox({ pod }: ContainerView, exit: ContainerStateTerminated): boolean {
  // The runtime reports Unknown for containers that were running when the node lost power.
  if (exit.reason === 'Unknown') return true;
  // The OOM killer can take the sandbox too.
  if (exit.reason === 'OOMKilled') return false;
  const changedAt = timeOf(podCondition(pod.pod, 'PodReadyToStartContainers')?.lastTransitionTime);
  const startedAt = timeOf(exit.startedAt);
  const finishedAt = timeOf(exit.finishedAt);
  if (changedAt === undefined || !startedAt || finishedAt === undefined) return false;
  // Times are in whole seconds, and the condition can follow the first start of a container by a moment.
  return changedAt >= finishedAt && changedAt - startedAt > statusDelayMs;
}

/**
 * Returns how a container last exited, unless the exit was expected or the container has recovered. A restarted
 * container has recovered once it has run for a minute and for twice as long as before, or for ten minutes.
 */
export function unexpectedExit(view: ContainerView, context: Context): ContainerStateTerminated | undefined {
  const { state, lastState, restartCount } = view.status;
  const last = lastState?.terminated;
  if (state?.waiting !== undefined)
    return /^(CrashLoopBackOff|RunContainerError)$/.test(state.waiting.reason ?? '') ? last : undefined;
  if (state?.terminated !== undefined) {
    const mustKeepRunning = view.isInit ? false : view.pod.pod.spec?.restartPolicy === 'Always';
    const isExpected =
      state.terminated.exitCode === 0 && !((mustKeepRunning || isSidecar(view.spec)) && restartCount > 0);
    return isExpected || endedWithSandbox(view, state.terminated) ? undefined : state.terminated;
  }
  if (last === undefined || endedWithSandbox(view, last)) return undefined;
  const windowMs = Math.min(600_000, Math.max(60_000, 2 * (runTimeMs(last) ?? 0)));
  return isRecent(context, timeOf(state?.running?.startedAt), windowMs) ? last : undefined;
}
