import { isStaticPod } from '../../api/pod.ts';
import type { Pod, PodStatus } from '../../generated/types/core-v1.ts';
import type { PodTermination } from '../pod/termination.ts';
import { podKey, podNamespace, podUid } from '../contracts/labels.ts';
import { ContainerHistory } from '../pod/container-history.ts';
import type { PodProgress, PodStage } from './pod-reporter.ts';

/** What the kubelet knows about a pod of one of its sources, or about one that it still removes. */
export interface WorkRecord extends PodProgress {
  pod: Pod;
  stage: PodStage;
  /** The pod no longer exists in its source: nothing of it may be left. */
  removed: boolean;
  /** The pod has its share of the node, from this kubelet or an earlier one. False: it waits, or is refused (`verdict`). */
  admitted: boolean;
  /** The pod has ended, and its volumes and its cgroup are gone. Its containers remain, for their logs. */
  cleaned: boolean;
  /** The API has the last status of a pod that is `cleaned`. */
  reported: boolean;
  /** Why this kubelet refuses or ends the pod. Undefined: it does not, though the user may delete it. */
  verdict: PodTermination | undefined;
  /** The last status that was made; undefined before the first one. */
  status: PodStatus | undefined;
  /** Aborted when the pod is to end: its step does not wait for images and hooks any more. */
  readonly ending: AbortController;
  /** When the pod is synced again and its live volumes are written, though nothing has changed. */
  volumesDueMs: number;
}

/** Whether the pod is to end, though its containers may still run. */
export function isEnding({ pod, verdict }: WorkRecord): boolean {
  return verdict !== undefined || pod.metadata.deletionTimestamp !== undefined;
}

/** Whether all containers of the pod have finished. */
export function hasEnded({ status }: WorkRecord): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** The pods of this node by uid, in the order in which they came. */
export class PodRecords {
  readonly #records = new Map<string, WorkRecord>();

  get(uid: string): WorkRecord | undefined {
    return this.#records.get(uid);
  }
  all(): readonly WorkRecord[] {
    return [...this.#records.values()];
  }
  /** Returns the pods that have not ended. */
  active(): readonly Pod[] {
    return this.all()
      .filter(({ stage }) => stage !== 'terminated')
      .map(({ pod }) => pod);
  }
  add(pod: Pod, volumesDueMs: number): void {
    const uid = podUid(pod);
    this.#records.set(uid, {
      uid,
      pod,
      stage: 'syncing',
      removed: false,
      admitted: false,
      cleaned: false,
      reported: false,
      verdict: undefined,
      status: undefined,
      // The status of a static pod's mirror can be that of a predecessor.
      history: new ContainerHistory(isStaticPod(pod) ? undefined : pod.status),
      ending: new AbortController(),
      volumesDueMs,
    });
  }
  delete(uid: string): void {
    this.#records.delete(uid);
  }

  /** Returns the pods with the newest status that the kubelet has made. */
  pods(): readonly Pod[] {
    return this.all().map(({ pod, status }) =>
      status === undefined ? pod : { ...pod, status: { ...pod.status, ...status } },
    );
  }
  /** Returns the newest pod of this name: one that was deleted by force may still be ending beside it. */
  find(namespace: string, name: string): Pod | undefined {
    return this.pods().findLast((pod) => podNamespace(pod) === namespace && pod.metadata.name === name);
  }
  namesakes(pod: Pod): readonly WorkRecord[] {
    return this.all().filter((other) => podKey(other.pod) === podKey(pod));
  }

  /**
   * Whether the pod must wait for another one with the same name: a static pod with a changed manifest replaces its
   * predecessor, which must be gone first. The API sends the successor of a pod that was deleted by force at once.
   */
  waitsForPredecessor({ uid, pod }: WorkRecord): boolean {
    return isStaticPod(pod) && this.namesakes(pod)[0]?.uid !== uid;
  }
}
