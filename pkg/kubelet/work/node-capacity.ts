import type { ServiceDependencies } from '../../base/lifecycle.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { Preemption } from '../eviction/preemption.ts';
import type { PodPlacement } from '../placement/pod-placement.ts';
import type { PodRejection, Shortage } from '../pod/admission.ts';
import type { PodTermination } from '../pod/termination.ts';
import { podUid } from '../contracts/labels.ts';
import type { PodAllocations } from '../placement/pod-allocations.ts';
import { isEnding, type PodRecords, type WorkRecord } from './pod-records.ts';
import type { PodEvents } from '../contracts/events.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';

/** Decides which pods fit on the node. */
export interface PodFit {
  /** Returns why the pod must not run on this node as far as it is known, or undefined. */
  readonly admit: (pod: Pod, others: readonly Pod[]) => PodRejection | undefined;
  /** Returns the resources that the node lacks to run the pod alongside the others. */
  readonly shortages: (pod: Pod, others: readonly Pod[]) => readonly Shortage[];
  /** Whether a critical pod may preempt others in order to grow. */
  readonly allowsResizePreemption: () => boolean;
  /** Refreshes the Node object. Rejects if that fails. */
  readonly refreshNode: () => Promise<void>;
}

export interface NodeCapacityDeps extends ServiceDependencies {
  readonly events: PodEvents;
  readonly cache: RuntimeCache;
  readonly allocations: PodAllocations;
  readonly placement: Pick<PodPlacement, 'admit'>;
  readonly node: PodFit;
}

/** Allocates node resources to new and resized pods. */
export class NodeCapacity {
  readonly #deps: NodeCapacityDeps;
  readonly #records: PodRecords;
  readonly #wake: (uid: string) => void;
  readonly #preemption: Preemption;
  constructor(
    deps: NodeCapacityDeps,
    records: PodRecords,
    {
      end,
      wake,
    }: { readonly end: (uid: string, ending: PodTermination) => boolean; readonly wake: (uid: string) => void },
  ) {
    this.#deps = deps;
    this.#records = records;
    this.#wake = wake;
    this.#preemption = new Preemption({
      ...deps,
      shortages: deps.node.shortages,
      isEnding: (pod) => {
        const record = records.get(podUid(pod));
        return record === undefined || isEnding(record);
      },
      end,
    });
  }

  /** Whether the pod is waiting for preempted pods to terminate. */
  isWaiting(uid: string): boolean {
    return this.#preemption.isWaiting(uid);
  }
  /** Call this when the pod terminates. */
  forget(uid: string): void {
    this.#preemption.forget(uid);
  }

  /**
   * Returns why a new pod is rejected. The pod counts against the node while it waits or is assigned CPUs and devices.
   */
  async admit(record: WorkRecord): Promise<PodRejection | undefined> {
    const { node, allocations, placement } = this.#deps;
    const pod = allocations.granted(record.pod);
    // The scheduler may have used a newer version of the node: refresh it before rejecting the pod.
    if (node.admit(pod, this.#others(record)) !== undefined) await node.refreshNode();
    const others = this.#others(record);
    const rejection = node.admit(pod, others) ?? this.#preemption.makeRoom(pod, others);
    if (rejection !== undefined || this.#preemption.isWaiting(record.uid)) return rejection;
    record.admitted = true;
    const shortage = await placement.admit(pod);
    record.admitted = shortage === undefined;
    return shortage;
  }

  /**
   * Returns the other pods that hold node resources, including those that a previous kubelet admitted and this one has
   * not processed yet. Deleted pods do not count, because the scheduler has already reused their capacity.
   */
  #others(record: WorkRecord): readonly Pod[] {
    const holds = ({ uid, admitted, stage, removed }: WorkRecord): boolean =>
      stage !== 'terminated' &&
      !removed &&
      (admitted || this.#preemption.isWaiting(uid) || this.#deps.cache.hasSandbox(uid));
    return this.#records
      .all()
      .filter((other) => other !== record && holds(other))
      .map(({ pod }) => this.#deps.allocations.granted(pod));
  }

  /** Decides the pending resizes of all pods, after a spec changed or a pod released resources. */
  decideResizes(): void {
    const { allocations } = this.#deps;
    // A rejected pod holds no resources. A terminating pod keeps its allocation until it is gone, but gets no more.
    const counting = this.#records
      .all()
      .filter(({ stage, verdict, admitted }) => stage !== 'terminated' && (verdict === undefined || admitted))
      .map((record) => (isEnding(record) ? allocations.granted(record.pod) : record.pod));
    for (const uid of allocations.decideResizes(counting)) this.#wake(uid);
    if (!this.#deps.node.allowsResizePreemption()) return;
    for (const pod of counting.filter((each) => allocations.isDeferred(each))) {
      const others = counting.filter((other) => other !== pod).map((other) => allocations.granted(other));
      this.#preemption.makeRoomToGrow(pod, others);
    }
  }
}
