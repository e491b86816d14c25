import { isStaticPod } from '../../api/pod.ts';
import type { Pod, PodStatus } from '../../generated/types/core-v1.ts';
import type { PodTermination } from '../pod/termination.ts';
import { podKey, podNamespace, podUid } from '../contracts/labels.ts';
import type { RetrySchedule } from '../contracts/retry-schedule.ts';
import { ContainerHistory } from '../pod/container-history.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import type { PodProgress, PodStage } from './pod-reporter.ts';

export type RestartRequest = 'requested' | 'new sandbox requested' | 'shutdown requested';

/** The kubelet's state for a pod from one of its sources, or for one that it is still removing. */
export interface WorkRecord extends PodProgress {
  pod: Pod;
  stage: PodStage;
  /** The pod no longer exists in its source and must be fully cleaned up. */
  removed: boolean;
  /** The pod was admitted by this kubelet or a previous one. If false, it is waiting or was rejected (`verdict`). */
  admitted: boolean;
  /** The pod has terminated, and its volumes and cgroup are gone. Its containers remain for their logs. */
  cleaned: boolean;
  /** The final status of a `cleaned` pod has been written. */
  reported: boolean;
  /** Why the kubelet rejects or terminates the pod, if it does. Deletion by a user does not set it. */
  verdict: PodTermination | undefined;
  /** The last computed status, or undefined before the first one. */
  status: PodStatus | undefined;
  /** The runtime's state in that status. */
  shown?: PodRuntimeState | undefined;
  /** Set if a rollback restarts the pod in place. A new record replaces this one at the end of the hold. */
  restart?: RestartRequest | 'cleared';
  /** When a checkpoint or a rollback last removed the containers. They start again whatever their restart policy. */
  clearedAtMs?: number;
  /** Aborted when the pod must terminate, so that its sync stops waiting for image pulls and hooks. */
  readonly ending: AbortController;
  /** When the next periodic sync and live volume refresh is due. */
  volumesDueMs: number;
  /** The back-off after a step of the pod's worker has failed. */
  readonly retry: RetrySchedule;
}

/** Whether the pod must terminate. Its containers may still be running. */
export function isEnding({ pod, verdict }: WorkRecord): boolean {
  return verdict !== undefined || pod.metadata.deletionTimestamp !== undefined;
}

/** Whether all containers of the pod have finished. */
export function hasEnded({ status }: WorkRecord): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

/** The pods of this node by UID, in arrival order. */
export class PodRecords {
  readonly #records = new Map<string, WorkRecord>();
  readonly #listeners = new Set<(uid: string) => void>();

  /** Returns a function that removes the listener. */
  onChange(listener: (uid: string) => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
  /** Call this after a change to a record's pod or status. */
  changed(uid: string): void {
    for (const listener of this.#listeners) listener(uid);
  }

  get(uid: string): WorkRecord | undefined {
    return this.#records.get(uid);
  }
  all(): readonly WorkRecord[] {
    return [...this.#records.values()];
  }
  /** Returns the pods that have not terminated. */
  active(): readonly Pod[] {
    return this.all()
      .filter(({ stage }) => stage !== 'terminated')
      .map(({ pod }) => pod);
  }
  add(pod: Pod, volumesDueMs: number, retry: RetrySchedule): void {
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
      // A mirror pod's status may belong to an earlier static pod.
      history: new ContainerHistory(isStaticPod(pod) ? undefined : pod.status),
      ending: new AbortController(),
      volumesDueMs,
      retry,
    });
  }
  delete(uid: string): void {
    this.#records.delete(uid);
    this.changed(uid);
  }

  /** Returns the pods with their latest computed status. */
  pods(): readonly Pod[] {
    return this.all().map(({ pod, status }) =>
      status === undefined ? pod : { ...pod, status: { ...pod.status, ...status } },
    );
  }
  /** Returns the newest pod with this name. A force-deleted predecessor may still be terminating. */
  find(namespace: string, name: string): Pod | undefined {
    return this.pods().findLast((pod) => podNamespace(pod) === namespace && pod.metadata.name === name);
  }
  namesakes(pod: Pod): readonly WorkRecord[] {
    return this.all().filter((other) => podKey(other.pod) === podKey(pod));
  }

  /**
   * Whether the pod must wait for another with the same name. A static pod with a changed manifest starts only after
   * its predecessor is gone. The successor of a force-deleted pod arrives from the API server immediately.
   */
  waitsForPredecessor({ uid, pod }: WorkRecord): boolean {
    return isStaticPod(pod) && this.namesakes(pod)[0]?.uid !== uid;
  }
}
