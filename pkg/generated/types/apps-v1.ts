// Generated from proto/. Do not edit.
import type { PersistentVolumeClaim, PodTemplateSpec } from './core-v1.ts';
import type { IntOrString } from './intstr.ts';
import type { LabelSelector, ListMeta, ObjectMeta, Time } from './meta-v1.ts';
import type { RawExtension } from './runtime.ts';
import type { WorkloadPodGroupDisruptionMode, WorkloadPodGroupResourceClaim, WorkloadPodGroupSchedulingConstraints, WorkloadPodGroupSchedulingPolicy } from './scheduling-v1.ts';

/** One past state of a StatefulSet or DaemonSet, kept for rollback. */
export type ControllerRevision = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'ControllerRevision';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly data?: RawExtension | undefined;
  readonly revision: number;
};

/** A list of ControllerRevision objects. */
export type ControllerRevisionList = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'ControllerRevisionList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ControllerRevision[];
};

/** One pod on every node, or on every node that is selected. */
export type DaemonSet = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'DaemonSet';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: DaemonSetSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: DaemonSetStatus;
};

export type DaemonSetCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of DaemonSet objects. */
export type DaemonSetList = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'DaemonSetList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly DaemonSet[];
};

export type DaemonSetSpec = {
  /** Label selector of the pods that it manages. Immutable. */
  readonly selector: LabelSelector;
  /** Template of the pods. Its node selector and tolerations decide which nodes get one. */
  readonly template: PodTemplateSpec;
  /** RollingUpdate (the default) or OnDelete. */
  readonly updateStrategy?: DaemonSetUpdateStrategy | undefined;
  readonly minReadySeconds?: number | undefined;
  readonly revisionHistoryLimit?: number | undefined;
};

export type DaemonSetStatus = {
  readonly currentNumberScheduled: number;
  readonly numberMisscheduled: number;
  readonly desiredNumberScheduled: number;
  readonly numberReady: number;
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  readonly updatedNumberScheduled?: number | undefined;
  readonly numberAvailable?: number | undefined;
  readonly numberUnavailable?: number | undefined;
  readonly collisionCount?: number | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly DaemonSetCondition[] | undefined;
};

export type DaemonSetUpdateStrategy = {
  readonly type?: 'OnDelete' | 'RollingUpdate' | undefined;
  readonly rollingUpdate?: RollingUpdateDaemonSet | undefined;
};

/** Keeps identical pods running and replaces them step by step when the template changes. */
export type Deployment = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'Deployment';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: DeploymentSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: DeploymentStatus;
};

export type DeploymentCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last check. */
  readonly lastUpdateTime?: Time | undefined;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of Deployment objects. */
export type DeploymentList = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'DeploymentList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly Deployment[];
};

export type DeploymentSchedulingConfiguration = {
  readonly schedulingPolicy?: WorkloadPodGroupSchedulingPolicy | undefined;
  readonly schedulingConstraints?: WorkloadPodGroupSchedulingConstraints | undefined;
  readonly disruptionMode?: WorkloadPodGroupDisruptionMode | undefined;
  readonly resourceClaims?: readonly WorkloadPodGroupResourceClaim[] | undefined;
};

export type DeploymentSpec = {
  /** Desired number of pods; 1 by default. */
  readonly replicas?: number | undefined;
  /** Label selector of the pods that it manages. It must match the template's labels. Immutable. */
  readonly selector: LabelSelector;
  /** Template of the pods. */
  readonly template: PodTemplateSpec;
  /** How old pods give way to new ones. */
  readonly strategy?: DeploymentStrategy | undefined;
  /** A new pod counts as available after being ready this long. */
  readonly minReadySeconds?: number | undefined;
  /** How many old replica sets are kept for rollback; 10 by default. */
  readonly revisionHistoryLimit?: number | undefined;
  /** While true, changes of the template are not rolled out. */
  readonly paused?: boolean | undefined;
  /** A rollout without progress for this long is reported as failed; 600 by default. */
  readonly progressDeadlineSeconds?: number | undefined;
  /** Schedules the pods as a group. */
  readonly scheduling?: DeploymentSchedulingConfiguration | undefined;
};

export type DeploymentStatus = {
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  /** Pods that are not ending. */
  readonly replicas?: number | undefined;
  /** Pods made from the newest template. */
  readonly updatedReplicas?: number | undefined;
  /** Pods that are ready. */
  readonly readyReplicas?: number | undefined;
  /** Pods that have been ready for minReadySeconds. */
  readonly availableReplicas?: number | undefined;
  /** Pods still missing from the number wanted. */
  readonly unavailableReplicas?: number | undefined;
  readonly terminatingReplicas?: number | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly DeploymentCondition[] | undefined;
  readonly collisionCount?: number | undefined;
};

export type DeploymentStrategy = {
  /** RollingUpdate (the default) or Recreate, which ends all old pods first. */
  readonly type?: 'Recreate' | 'RollingUpdate' | undefined;
  /** How fast; only for RollingUpdate. */
  readonly rollingUpdate?: RollingUpdateDeployment | undefined;
};

/** Keeps a number of identical pods running. Usually created by a Deployment. */
export type ReplicaSet = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'ReplicaSet';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: ReplicaSetSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: ReplicaSetStatus;
};

export type ReplicaSetCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of ReplicaSet objects. */
export type ReplicaSetList = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'ReplicaSetList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ReplicaSet[];
};

export type ReplicaSetSpec = {
  /** Desired number of pods; 1 by default. */
  readonly replicas?: number | undefined;
  readonly minReadySeconds?: number | undefined;
  /** Label selector of the pods that it manages. Immutable. */
  readonly selector: LabelSelector;
  /** Template of the pods. */
  readonly template?: PodTemplateSpec | undefined;
};

export type ReplicaSetStatus = {
  readonly replicas: number;
  readonly fullyLabeledReplicas?: number | undefined;
  readonly readyReplicas?: number | undefined;
  readonly availableReplicas?: number | undefined;
  readonly terminatingReplicas?: number | undefined;
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly ReplicaSetCondition[] | undefined;
};

export type RollingUpdateDaemonSet = {
  /** How many pods may be missing while it updates; a number or a percentage. */
  readonly maxUnavailable?: IntOrString | undefined;
  /** How many nodes may run the old and the new pod together. */
  readonly maxSurge?: IntOrString | undefined;
};

export type RollingUpdateDeployment = {
  /** How many pods fewer than wanted may be available, as a number or percentage; 25% by default. */
  readonly maxUnavailable?: IntOrString | undefined;
  /** How many pods more than wanted may exist, as a number or percentage; 25% by default. */
  readonly maxSurge?: IntOrString | undefined;
};

export type RollingUpdateStatefulSetStrategy = {
  /** Only pods with this number or a higher one are updated. */
  readonly partition?: number | undefined;
  /** How many pods may be missing while it updates. */
  readonly maxUnavailable?: IntOrString | undefined;
};

/** Pods with a fixed name and storage of their own each, started and stopped in order. */
export type StatefulSet = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'StatefulSet';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: StatefulSetSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: StatefulSetStatus;
};

export type StatefulSetCondition = {
  /** Type of the condition. */
  readonly type: string;
  /** True, False or Unknown. */
  readonly status: string;
  /** Time of the last change of status. */
  readonly lastTransitionTime?: Time | undefined;
  /** Reason for the present status, as one CamelCase word. */
  readonly reason?: string | undefined;
  /** Details of the condition in a readable sentence. */
  readonly message?: string | undefined;
};

/** A list of StatefulSet objects. */
export type StatefulSetList = {
  readonly apiVersion: 'apps/v1';
  readonly kind: 'StatefulSetList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly StatefulSet[];
};

export type StatefulSetOrdinals = {
  /** The number of the first pod; 0 by default. */
  readonly start?: number | undefined;
};

export type StatefulSetPersistentVolumeClaimRetentionPolicy = {
  /** What becomes of the claims with the set: Retain or Delete. */
  readonly whenDeleted?: string | undefined;
  /** What becomes of the claims of pods that are scaled away: Retain or Delete. */
  readonly whenScaled?: string | undefined;
};

export type StatefulSetSpec = {
  /** Desired number of pods; 1 by default. */
  readonly replicas?: number | undefined;
  /** Label selector of the pods that it manages. Immutable. */
  readonly selector: LabelSelector;
  /** Template of the pods, whose names end in their ordinal. */
  readonly template: PodTemplateSpec;
  /** Claims made for each pod; they stay when the pod goes. */
  readonly volumeClaimTemplates?: readonly PersistentVolumeClaim[] | undefined;
  /** The headless service that gives the pods their names. */
  readonly serviceName?: string | undefined;
  /** OrderedReady (the default) or Parallel. */
  readonly podManagementPolicy?: 'OrderedReady' | 'Parallel' | undefined;
  /** How pods change to a new template. */
  readonly updateStrategy?: StatefulSetUpdateStrategy | undefined;
  /** How many old revisions are kept; 10 by default. */
  readonly revisionHistoryLimit?: number | undefined;
  readonly minReadySeconds?: number | undefined;
  readonly persistentVolumeClaimRetentionPolicy?: StatefulSetPersistentVolumeClaimRetentionPolicy | undefined;
  readonly ordinals?: StatefulSetOrdinals | undefined;
};

export type StatefulSetStatus = {
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  readonly replicas: number;
  readonly readyReplicas?: number | undefined;
  readonly currentReplicas?: number | undefined;
  readonly updatedReplicas?: number | undefined;
  readonly currentRevision?: string | undefined;
  readonly updateRevision?: string | undefined;
  readonly collisionCount?: number | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly StatefulSetCondition[] | undefined;
  readonly availableReplicas?: number | undefined;
};

export type StatefulSetUpdateStrategy = {
  readonly type?: 'OnDelete' | 'Recreate' | 'RollingUpdate' | undefined;
  readonly rollingUpdate?: RollingUpdateStatefulSetStrategy | undefined;
};
