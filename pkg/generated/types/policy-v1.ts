// Generated from proto/. Do not edit.
import type { IntOrString } from './intstr.ts';
import type { Condition, DeleteOptions, LabelSelector, ListMeta, ObjectMeta, Time } from './meta-v1.ts';

/** Asks for a pod to go, within its disruption budget. */
export type Eviction = {
  readonly apiVersion: 'policy/v1';
  readonly kind: 'Eviction';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly deleteOptions?: DeleteOptions | undefined;
};

/** How many pods of an application may be missing when nodes are emptied on purpose. */
export type PodDisruptionBudget = {
  readonly apiVersion: 'policy/v1';
  readonly kind: 'PodDisruptionBudget';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  /** Desired state, as users write it. */
  readonly spec: PodDisruptionBudgetSpec;
  /** Observed state, written by controllers; users only read it. */
  readonly status: PodDisruptionBudgetStatus;
};

/** A list of PodDisruptionBudget objects. */
export type PodDisruptionBudgetList = {
  readonly apiVersion: 'policy/v1';
  readonly kind: 'PodDisruptionBudgetList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PodDisruptionBudget[];
};

export type PodDisruptionBudgetSpec = {
  /** How many must stay, as a number or percentage. */
  readonly minAvailable?: IntOrString | undefined;
  /** The pods it protects. */
  readonly selector?: LabelSelector | undefined;
  /** How many may be missing, as a number or percentage. */
  readonly maxUnavailable?: IntOrString | undefined;
  /** Whether pods that are not ready may always be evicted: IfHealthyBudget or AlwaysAllow. */
  readonly unhealthyPodEvictionPolicy?: 'AlwaysAllow' | 'IfHealthyBudget' | undefined;
};

export type PodDisruptionBudgetStatus = {
  /** metadata.generation of the spec that this status describes. */
  readonly observedGeneration?: number | undefined;
  readonly disruptedPods?: Readonly<Record<string, Time>> | undefined;
  /** How many pods may be evicted now. */
  readonly disruptionsAllowed?: number | undefined;
  /** How many pods are ready. */
  readonly currentHealthy?: number | undefined;
  /** Number that is required. */
  readonly desiredHealthy?: number | undefined;
  /** Desired number. */
  readonly expectedPods?: number | undefined;
  /** Latest conditions, one entry for each type. */
  readonly conditions?: readonly Condition[] | undefined;
};
