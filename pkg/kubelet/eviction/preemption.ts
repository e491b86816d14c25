import { isCriticalPod } from '../../api/pod.ts';
import type { ServiceDependencies } from '../../base/lifecycle.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { criticalPreemptions } from '../contracts/instruments.ts';
import type { PodRejection, Shortage } from '../pod/admission.ts';
import type { PodTermination } from '../pod/termination.ts';
import { formatPod, podUid } from '../contracts/labels.ts';
import type { PodEvents } from '../contracts/events.ts';
import { type Missing, missingAfter, podsToPreempt } from './preemption-victims.ts';

/** The minimum wait for victims to terminate, and the allowance beyond their grace period. */
const endSecondsMin = 10;
const graceFactor = 1.5;
const defaultGraceSeconds = 30;

const ending: PodTermination = {
  reason: 'Preempting',
  message: 'Preempted in order to admit critical pod',
  isDisruption: true,
  disruption: 'Pod was preempted by Kubelet to accommodate a critical pod.',
};

export interface PreemptionDeps extends ServiceDependencies {
  readonly events: PodEvents;
  /** Returns the resources that the node lacks to run the pod alongside the others. */
  readonly shortages: (pod: Pod, others: readonly Pod[]) => readonly Shortage[];
  /** Whether the pod is already terminating and will release its resources. */
  readonly isEnding: (pod: Pod) => boolean;
  /** Returns false if the pod is already terminating. */
  readonly end: (uid: string, ending: PodTermination) => boolean;
}

interface Preempted {
  /** The shortfall that remains after terminating pods are gone. */
  readonly left: Missing;
  readonly leaving: readonly Pod[];
  readonly chosen: readonly Pod[] | undefined;
}

/** Preempts pods to admit critical pods. Freed resources stay reserved for the waiting pod. */
export class Preemption {
  readonly #deps: PreemptionDeps;
  /** When each waiting pod starts even if its victims have not terminated, by UID. */
  readonly #deadlinesMs = new Map<string, number>();
  constructor(deps: PreemptionDeps) {
    this.#deps = deps;
  }

  isWaiting(uid: string): boolean {
    return this.#deadlinesMs.has(uid);
  }
  forget(uid: string): void {
    this.#deadlinesMs.delete(uid);
  }

  /**
   * Call this repeatedly until the pod stops waiting. `others` are the pods that hold node resources. Returns a
   * rejection if preempting all lower-priority pods would not be enough.
   */
  makeRoom(pod: Pod, others: readonly Pod[]): PodRejection | undefined {
    const uid = podUid(pod);
    const nowMs = this.#deps.clock.monotonicMs();
    const lacking = isCriticalPod(pod) ? this.#deps.shortages(pod, others) : [];
    if (lacking.length === 0 || nowMs >= (this.#deadlinesMs.get(uid) ?? Infinity)) {
      this.forget(uid);
      return undefined;
    }
    const { left, leaving, chosen } = this.#preempt(pod, others, lacking);
    if (chosen === undefined) {
      this.forget(uid);
      return unsolvable(left);
    }
    if (chosen.length > 0 || !this.isWaiting(uid))
      this.#deadlinesMs.set(uid, nowMs + Math.max(...[...leaving, ...chosen].map(endMsMax)));
    return undefined;
  }

  /** Preempts pods for a critical pod with a deferred resize. Call this again after a victim has terminated. */
  makeRoomToGrow(wanted: Pod, others: readonly Pod[]): void {
    const lacking = isCriticalPod(wanted) ? this.#deps.shortages(wanted, others) : [];
    if (lacking.length > 0) this.#preempt(wanted, others, lacking);
  }

  /** Preempts the pods needed beyond those already terminating. `chosen` is undefined if that would not be enough. */
  #preempt(pod: Pod, others: readonly Pod[], lacking: readonly Shortage[]): Preempted {
    const missing = new Map(
      lacking.map(({ resource, requested, used, capacity }) => [resource, requested + used - capacity]),
    );
    const leaving = others.filter(this.#deps.isEnding);
    const left = missingAfter(missing, leaving);
    const staying = others.filter((each) => !leaving.includes(each));
    const chosen = podsToPreempt(pod, staying, left);
    for (const each of chosen ?? []) this.#end(each, pod, lacking[0]?.resource ?? '');
    return { left, leaving, chosen };
  }

  #end(pod: Pod, critical: Pod, resource: string): void {
    const { end, events, logger } = this.#deps;
    if (!end(podUid(pod), ending)) return;
    logger.warn({ pod: formatPod(pod), for: formatPod(critical), resource }, 'preempting pod to admit a critical pod');
    events.pod(pod, 'Warning', ending.reason, ending.message);
    criticalPreemptions.add([resource]);
  }
}

function endMsMax({ spec, metadata }: Pod): number {
  const grace = metadata.deletionGracePeriodSeconds ?? spec.terminationGracePeriodSeconds ?? defaultGraceSeconds;
  return Math.max(endSecondsMin, grace * graceFactor) * 1000;
}

function unsolvable(left: Missing): PodRejection {
  const list = [...left].map(([resource, amount]) => `(res: ${resource}, q: ${amount}), `).join('');
  return {
    reason: 'UnexpectedAdmissionError',
    message:
      'Unexpected error while attempting to recover from admission failure: preemption: error finding a set of pods to ' +
      `preempt: no set of running pods found to reclaim resources: [${list}]`,
  };
}
