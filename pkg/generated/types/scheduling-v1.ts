// Generated from proto/. Do not edit.
import type { ListMeta, ObjectMeta } from './meta-v1.ts';

/** Named priority for pods. */
export type PriorityClass = {
  readonly apiVersion: 'scheduling.k8s.io/v1';
  readonly kind: 'PriorityClass';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Priority value. Pods with a higher one are scheduled first and may preempt others. */
  readonly value?: number | undefined;
  /** Whether pods without a class get this one. One class at most. */
  readonly globalDefault?: boolean | undefined;
  /** When to use it, for people. */
  readonly description?: string | undefined;
  /** Never, or PreemptLowerPriority (the default). */
  readonly preemptionPolicy?: 'Never' | 'PreemptLowerPriority' | undefined;
};

/** A list of PriorityClass objects. */
export type PriorityClassList = {
  readonly apiVersion: 'scheduling.k8s.io/v1';
  readonly kind: 'PriorityClassList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PriorityClass[];
};

export type WorkloadPodGroupAllDisruptionMode = {
};

export type WorkloadPodGroupBasicSchedulingPolicy = {
};

export type WorkloadPodGroupDisruptionMode = {
  readonly single?: WorkloadPodGroupSingleDisruptionMode | undefined;
  readonly all?: WorkloadPodGroupAllDisruptionMode | undefined;
};

export type WorkloadPodGroupGangSchedulingPolicy = {
  readonly minCount?: number | undefined;
};

export type WorkloadPodGroupResourceClaim = {
  readonly name: string;
  readonly resourceClaimName?: string | undefined;
  readonly resourceClaimTemplateName?: string | undefined;
};

export type WorkloadPodGroupSchedulingConstraints = {
  readonly topology?: readonly WorkloadTopologyConstraint[] | undefined;
};

export type WorkloadPodGroupSchedulingPolicy = {
  readonly basic?: WorkloadPodGroupBasicSchedulingPolicy | undefined;
  readonly gang?: WorkloadPodGroupGangSchedulingPolicy | undefined;
};

export type WorkloadPodGroupSingleDisruptionMode = {
};

export type WorkloadTopologyConstraint = {
  readonly key: string;
};
