import { type Clock, sleep } from '../../base/clock.ts';
import { type BootTimes, isBefore } from './boot-times.ts';
import { ClusterError } from '../cluster-error.ts';
import type { Progress } from '../progress.ts';

export interface PodRow {
  readonly metadata?: { readonly namespace?: string; readonly name?: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly restartPolicy?: string; readonly nodeName?: string };
  readonly status?: {
    readonly phase?: string;
    readonly conditions?: readonly {
      readonly type: string;
      readonly status: string;
      readonly lastTransitionTime?: string;
    }[];
    readonly containerStatuses?: readonly {
      readonly state?: {
        readonly terminated?: object;
        readonly running?: { readonly startedAt?: string };
        readonly waiting?: { readonly reason?: string };
      };
      /** Of the container before. */
      readonly lastState?: { readonly terminated?: object };
    }[];
  };
}

/** How long the wait goes on without progress. Some pods never come back, but a slow host needs time to create them. */
const patienceMs = { creating: 120_000, otherwise: 30_000 };
const namedMax = 10;

/** A pod that was Ready until the machines were off serves when it is so again. Others may have waited for long already. */
const isReadyAgain = ({ status }: PodRow, offMs: number): boolean => {
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status !== 'False' || isBefore(ready.lastTransitionTime, offMs);
};

/** What the kubelet says of a container that it makes. */
const inTheMaking = ['ContainerCreating', 'PodInitializing'];

const isStopped = ({ spec, status }: PodRow, offMs: number): boolean =>
  (status?.containerStatuses ?? []).some(({ state, lastState }) => {
    const isMadeAgain = lastState?.terminated !== undefined && inTheMaking.includes(state?.waiting?.reason ?? '');
    if (status?.phase !== 'Running') return status?.phase === 'Pending' && isMadeAgain;
    return (
      isMadeAgain ||
      (spec.restartPolicy === 'Always' && state?.terminated !== undefined) ||
      // The kubelet has not told anything yet.
      isBefore(state?.running?.startedAt, offMs)
    );
  });

const isToCome = (pod: PodRow, offMs: number): boolean =>
  isStopped(pod, offMs) ||
  (offMs > 0 && ['Pending', 'Running'].includes(pod.status?.phase ?? '') && !isReadyAgain(pod, offMs));

const waitingReasons = ({ status }: PodRow): readonly string[] =>
  (status?.containerStatuses ?? []).flatMap(({ state }) => state?.waiting?.reason ?? []);

/**
 * Waits for the pods that ran before their nodes booted, so that an operator's webhook answers afterwards. `pods` resolves
 * with undefined when the API server does not answer. Returns the pods that did not come back, one line each.
 */
export async function waitForPods(
  pods: () => Promise<readonly PodRow[] | undefined>,
  clock: Clock,
  detail: (text: string) => void,
  boots: BootTimes,
): Promise<readonly string[]> {
  const bootMsOf = ({ spec }: PodRow): number => boots.get(spec.nodeName ?? '') ?? 0;
  let [progressMs, fewest] = [clock.monotonicMs(), Infinity];
  for (;;) {
    const left = (await pods())?.filter(
      (pod) => pod.metadata?.deletionTimestamp === undefined && isToCome(pod, bootMsOf(pod)),
    );
    if (left?.length === 0) return [];
    if (left !== undefined && left.length < fewest) [progressMs, fewest] = [clock.monotonicMs(), left.length];
    const isCreating = left?.some(
      (pod) => isStopped(pod, bootMsOf(pod)) || waitingReasons(pod).includes('ContainerCreating'),
    );
    if (clock.monotonicMs() - progressMs > (isCreating === false ? patienceMs.otherwise : patienceMs.creating)) {
      if (left === undefined)
        throw new ClusterError('timeout', 'the API server does not list pods', 'run "coxswain status"');
      return left.map(
        (pod) => `pod ${pod.metadata?.namespace}/${pod.metadata?.name} (${waitingReasons(pod)[0] ?? 'not ready'})`,
      );
    }
    if (left !== undefined) detail(`${left.length} to come`);
    await sleep(clock, 300);
  }
}

class NotReady extends Error {}

/**
 * Runs a phase that returns what did not come back, and marks it as failed with that list. The start goes on: the cluster
 * works, and its user needs it to fix those pods.
 */
export async function reportMissing(
  progress: Progress,
  title: string,
  wait: (detail: (text: string) => void) => Promise<readonly string[]>,
): Promise<void> {
  try {
    await progress.phase(title, async (detail) => {
      const missing = await wait(detail);
      const more = missing.length > namedMax ? [`and ${missing.length - namedMax} more`] : [];
      if (missing.length > 0) throw new NotReady([...missing.slice(0, namedMax), ...more].join(', '));
    });
  } catch (err) {
    if (!(err instanceof NotReady)) throw err;
    progress.warn(
      `Warning: not ready again: ${err.message}\nRun "kubectl get pods -A" and "kubectl describe" to see why.`,
    );
  }
}
