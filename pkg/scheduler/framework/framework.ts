import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type {
  CSIDriver,
  CSINode,
  CSIStorageCapacity,
  StorageClass,
  VolumeAttachment,
} from '../../generated/types/storage-v1.ts';
import type { NodeState } from './node-state.ts';
import type { PodIndex } from './pod-index.ts';
import type { Topology } from './topology.ts';

/**
 * A plugin's verdict about one node. `unresolvable`: preemption cannot help, so it is not tried. `reasons` are counted
 * over all nodes for the FailedScheduling message.
 */
export type Verdict =
  | { readonly kind: 'fits' }
  | {
      readonly kind: 'unschedulable' | 'unresolvable';
      readonly plugin: string;
      readonly reasons: readonly string[];
      /** The filter failed because of the pod itself. This ends the cycle with an error. */
      readonly isForAll?: true;
    };

export type NodeRejection = Exclude<Verdict, { readonly kind: 'fits' }>;

export const fits: Verdict = { kind: 'fits' };

export function rejectNode(kind: 'unschedulable' | 'unresolvable', plugin: string, reason: string): Verdict {
  return { kind, plugin, reasons: [reason] };
}

/** Claims and volumes, including assignments that this scheduler has decided but not yet seen written. */
export interface VolumeView {
  readonly claim: (namespace: string, name: string) => PersistentVolumeClaim | undefined;
  readonly volume: (name: string) => PersistentVolume | undefined;
  readonly volumes: () => readonly PersistentVolume[];
  readonly storageClass: (name: string) => StorageClass | undefined;
  readonly csiDriver: (name: string) => CSIDriver | undefined;
  /** The storage drivers of a node, with their limits. */
  readonly csiNode: (name: string) => CSINode | undefined;
  /** The VolumeAttachments of a node, including those that no pod uses any more. */
  readonly attachments: (nodeName: string) => readonly VolumeAttachment[];
  /** The CSIStorageCapacity objects: available capacity by class and topology. */
  readonly capacities: () => readonly CSIStorageCapacity[];
}

/**
 * The nodes of one scheduling cycle and the data that plugins share in it. It is valid and unchanged only during the
 * cycle, which is synchronous.
 */
export interface Snapshot {
  /** Interleaved by zone, so that every section of the list covers all zones. `nodeIndex` refers to this list. */
  readonly nodes: readonly NodeState[];
  readonly get: (name: string) => NodeState | undefined;
  /** Unscheduled pods that preemption has nominated to a node. */
  readonly nominations: {
    readonly on: (nodeName: string) => readonly Pod[];
    readonly nodeOf: (pod: Pod) => string | undefined;
  };
  /** Labels of a namespace, for affinity terms with a namespaceSelector. */
  readonly namespaceLabels: (namespace: string) => Readonly<Record<string, string>>;
  /** The selectors of a namespace's Services. Services without a selector are omitted. */
  readonly serviceSelectors: (namespace: string) => readonly Readonly<Record<string, string>>[];
  readonly volumes: VolumeView;
  /** The domains of a node label. */
  readonly topology: Topology;
  /** Scheduled pods, indexed for affinity and topology spread. */
  readonly pods: Pick<PodIndex, 'matching' | 'antiAffinity' | 'scoring'>;
  readonly countWithImage: (image: string) => number;
}

/**
 * Prepared once for each pod by `preFilter` for the same plugin's `filter`, or by `preScore` for its `score`. Opaque to
 * other code.
 */
export type PluginState = unknown;

export interface PreFilterResult {
  readonly state?: PluginState;
  /** Any verdict other than fits ends the cycle for all nodes. */
  readonly verdict?: Verdict;
  /** The plugin does not apply to this pod: `filter` is not called. */
  readonly skip?: true;
}

/** Simulates adding a pod to a node or removing one; updates counts that were made over all nodes. */
export interface WhatIf {
  /** Returns a copy that can be changed independently. */
  readonly copy: (state: PluginState) => PluginState;
  /** `by` is 1 for an added pod and -1 for a removed one. */
  readonly change: (
    state: PluginState,
    pod: Pod,
    moved: { readonly pod: Pod; readonly node: NodeState; readonly by: 1 | -1 },
    snapshot: Snapshot,
  ) => void;
}

/** Events that may make an unschedulable pod schedulable. */
export type ClusterEvent =
  | 'node-added'
  | 'node-updated'
  | 'pod-deleted'
  | 'pod-added'
  | 'pod-updated'
  | 'volume-changed'
  | 'claim-changed'
  | 'device-class-changed'
  | 'namespace-changed';

/** One plugin of the scheduling framework; every extension point is optional. Plugins are pure functions. */
export interface Plugin {
  readonly name: string;
  /** Returns why the pod must not enter the active queue, or undefined. */
  readonly preEnqueue?: (pod: Pod) => string | undefined;
  readonly preFilter?: (pod: Pod, snapshot: Snapshot) => PreFilterResult;
  readonly filter?: (pod: Pod, node: NodeState, state: PluginState, snapshot: Snapshot) => Verdict;
  /** Required if the state counts pods of other nodes. */
  readonly whatIf?: WhatIf;
  /** Prepares `score` for the nodes that fit. Undefined: the plugin does not score this pod. */
  readonly preScore?: (pod: Pod, nodes: readonly NodeState[], snapshot: Snapshot) => PluginState;
  /** The score of one node, on any scale. */
  readonly score?: (pod: Pod, node: NodeState, state: PluginState) => number;
  /** Scales the scores to 0..100. Not needed if they already are. */
  readonly normalize?: (points: readonly number[]) => readonly number[];
  /** Events after which a pod that this plugin rejected should be retried. */
  readonly retryOn?: readonly ClusterEvent[];
}

export interface WeightedPlugin {
  readonly plugin: Plugin;
  readonly weight: number;
}

/** Scales the scores so that the highest becomes 100 (or 0 if reversed). If all are zero, the result is 0 (or 100). */
export function normalizeByMax(points: readonly number[], reverse = false): readonly number[] {
  let max = 0;
  for (const point of points) if (point > max) max = point;
  if (max === 0) return points.map(() => (reverse ? 100 : 0));
  return points.map((point) => {
    const scaled = Math.floor((point * 100) / max);
    return reverse ? 100 - scaled : scaled;
  });
}

/** Returned instead of a result when a pod cannot be scheduled. It is not an Error, because filters return one per node. */
export class Unschedulable {
  readonly reason: string;
  constructor(reason: string) {
    this.reason = reason;
  }
}
