import { advice, coxswain } from '../../base/advice.ts';
import { type Clock, sleep } from '../../base/clock.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { type BootTimes, isBefore } from './boot-times.ts';

const namesMax = 10;

/** The cluster has started and keeps running, but system pods fail, or workloads that were ready before are not. */
export class WorkloadsNotReadyError extends ClusterError {
  /** One entry for each workload, such as "pod default/web (ImagePullBackOff)". */
  readonly missing: readonly string[];
  constructor(missing: readonly string[]) {
    const more = missing.length > namesMax ? [`and ${missing.length - namesMax} more`] : [];
    const names = [...missing.slice(0, namesMax), ...more].join(', ');
    const areSystemPods = missing.every((name) => name.startsWith('pod kube-system/'));
    super(
      'timeout',
      `${areSystemPods ? 'system pods are failing' : 'workloads that were ready before did not become ready again'}: ${names}`,
      areSystemPods
        ? advice`the cluster is still running; ${coxswain('diagnose', '-n', 'kube-system')} looks for the cause, and ${coxswain('stop')} followed by ${coxswain('start')} restarts all containers`
        : 'the cluster is still running; inspect the pods with "kubectl get pods -A" and "kubectl describe pod"',
    );
    this.missing = missing;
  }
}

/** How long to wait without progress. Some pods never recover, but a slow host needs time to create containers. */
const timeoutMs = { creating: 120_000, otherwise: 30_000 };
const pollMs = 300;
/** A crashing container without a readiness probe is Ready whenever it runs, so it must stay up for this long. */
const stableMs = 5_000;
const creatingReasons = ['ContainerCreating', 'PodInitializing'];

const conditionOf = ({ status }: Pod, name: string) => status?.conditions?.find(({ type }) => type === name);

/** The node controller clears Ready on the pods of a node that is down, but only the kubelet sets ContainersReady. */
function wasFailing(pod: Pod, bootMs: number): boolean {
  const ready = conditionOf(pod, 'ContainersReady') ?? conditionOf(pod, 'Ready');
  return ready?.status === 'False' && isBefore(ready.lastTransitionTime, bootMs);
}

/** Reports whether a container that the reboot stopped has not started again yet. */
function isRestarting({ spec, status }: Pod, bootMs: number): boolean {
  return (status?.containerStatuses ?? []).some(({ state, lastState }) => {
    const isRecreating = lastState?.terminated !== undefined && creatingReasons.includes(state?.waiting?.reason ?? '');
    if (status?.phase !== 'Running') return status?.phase === 'Pending' && isRecreating;
    return (
      isRecreating ||
      (spec.restartPolicy === 'Always' && state?.terminated !== undefined) ||
      // The status is from before the boot: the kubelet has not updated it yet.
      isBefore(state?.running?.startedAt, bootMs)
    );
  });
}

function isUnready(pod: Pod): boolean {
  return ['Pending', 'Running'].includes(pod.status?.phase ?? '') && conditionOf(pod, 'Ready')?.status === 'False';
}

const waitingReasons = ({ status }: Pod): readonly string[] =>
  (status?.containerStatuses ?? []).flatMap(({ state }) => state?.waiting?.reason ?? []);

/** Reports whether a pod that the cluster needs cannot start, or has exited since `bootMs`. */
export function isFailingSystemPod(pod: Pod, bootMs = 0): boolean {
  const { metadata, spec, status } = pod;
  if (metadata.namespace !== 'kube-system' || spec.priorityClassName?.startsWith('system-') !== true) return false;
  if (spec.restartPolicy !== 'Always' || !['Pending', 'Running'].includes(status?.phase ?? '')) return false;
  return (
    waitingReasons(pod).some((reason) => !creatingReasons.includes(reason)) ||
    (status?.containerStatuses ?? []).some(
      ({ state }) => state?.terminated !== undefined && !isBefore(state.terminated.startedAt, bootMs),
    )
  );
}

const idOf = ({ metadata }: Pod): string => metadata.uid ?? `${metadata.namespace}/${metadata.name}`;

export interface PodWait {
  /** Resolves with undefined if the API server does not respond. */
  readonly listPods: () => Promise<readonly Pod[] | undefined>;
  readonly clock: Clock;
  readonly detail: (text: string) => void;
  readonly boots: BootTimes;
  /** The pods as the API server had them when it came up. The kubelets soon overwrite what shows an earlier failure. */
  readonly initialPods?: readonly Pod[] | undefined;
}

/**
 * Waits for the pods that were ready before their nodes booted, so that an operator's webhook works when the start
 * returns. Throws a WorkloadsNotReadyError if some do not recover. Pods that were already failing are ignored,
 * except for system pods.
 */
export async function waitForPods({ listPods, clock, detail, boots, initialPods = [] }: PodWait): Promise<void> {
  const bootMsOf = ({ spec }: Pod): number => boots.get(spec.nodeName ?? '') ?? 0;
  const failing = new Set<string>();
  /** When each system pod was last seen failing. */
  const failedMs = new Map<string, number>();
  const isPending = (pod: Pod): boolean => {
    const id = idOf(pod);
    if (wasFailing(pod, bootMsOf(pod))) failing.add(id);
    if (isFailingSystemPod(pod, bootMsOf(pod))) failedMs.set(id, clock.monotonicMs());
    const lastFailureMs = failedMs.get(id);
    if (lastFailureMs !== undefined) return isUnready(pod) || clock.monotonicMs() - lastFailureMs < stableMs;
    return (
      boots.has(pod.spec.nodeName ?? '') && !failing.has(id) && (isRestarting(pod, bootMsOf(pod)) || isUnready(pod))
    );
  };
  const pendingOf = (pods: readonly Pod[]): readonly Pod[] =>
    pods.filter((pod) => pod.metadata.deletionTimestamp === undefined && isPending(pod));
  pendingOf(initialPods);
  let [progressMs, fewest] = [clock.monotonicMs(), Infinity];
  for (;;) {
    const pods = await listPods();
    const pending = pods === undefined ? undefined : pendingOf(pods);
    if (pending?.length === 0) return;
    if (pending !== undefined && pending.length < fewest) [progressMs, fewest] = [clock.monotonicMs(), pending.length];
    const isCreating = pending?.some(
      (pod) =>
        (isRestarting(pod, bootMsOf(pod)) && !failedMs.has(idOf(pod))) ||
        waitingReasons(pod).includes('ContainerCreating'),
    );
    if (clock.monotonicMs() - progressMs > (isCreating === false ? timeoutMs.otherwise : timeoutMs.creating)) {
      if (pending === undefined)
        throw new ClusterError(
          'timeout',
          'timed out listing pods',
          advice`check the API server with ${coxswain('status')}`,
        );
      // A pod that was created since the boot, by a CronJob for example, has never been ready.
      const missing = pending
        .filter((pod) => failedMs.has(idOf(pod)) || isBefore(pod.metadata.creationTimestamp, bootMsOf(pod)))
        .map((pod) => `pod ${pod.metadata.namespace}/${pod.metadata.name} (${waitingReasons(pod)[0] ?? 'not ready'})`);
      if (missing.length === 0) return;
      throw new WorkloadsNotReadyError(missing);
    }
    if (pending !== undefined) detail(`waiting for ${pending.length}`);
    await sleep(clock, pollMs);
  }
}

/** Waits for a start, and returns the workloads that did not recover. */
export function workloadsNotReady(start: Promise<unknown>): Promise<readonly string[] | undefined> {
  return start.then(
    () => undefined,
    (err: unknown) => {
      if (err instanceof WorkloadsNotReadyError) return err.missing;
      throw err;
    },
  );
}
