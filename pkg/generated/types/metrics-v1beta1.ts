// Generated from proto/. Do not edit.
import type { Duration, ListMeta, ObjectMeta, Time } from './meta-v1.ts';
import type { Quantity } from './resource.ts';

export type ContainerMetrics = {
  readonly name: string;
  readonly usage: Readonly<Record<string, Quantity>>;
};

export type NodeMetrics = {
  readonly apiVersion: 'metrics.k8s.io/v1beta1';
  readonly kind: 'NodeMetrics';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly timestamp: Time;
  readonly window: Duration;
  readonly usage: Readonly<Record<string, Quantity>>;
};

/** A list of NodeMetrics objects. */
export type NodeMetricsList = {
  readonly apiVersion: 'metrics.k8s.io/v1beta1';
  readonly kind: 'NodeMetricsList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly NodeMetrics[];
};

export type PodMetrics = {
  readonly apiVersion: 'metrics.k8s.io/v1beta1';
  readonly kind: 'PodMetrics';
  /** Standard metadata of an object: name, namespace, labels, annotations. */
  readonly metadata: ObjectMeta;
  readonly timestamp: Time;
  readonly window: Duration;
  readonly containers: readonly ContainerMetrics[];
};

/** A list of PodMetrics objects. */
export type PodMetricsList = {
  readonly apiVersion: 'metrics.k8s.io/v1beta1';
  readonly kind: 'PodMetricsList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly PodMetrics[];
};
