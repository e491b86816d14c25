// Generated from proto/. Do not edit.
import type { ObjectReference } from './core-v1.ts';
import type { LabelSelector, ListMeta, Time } from './meta-v1.ts';
import type { Quantity } from './resource.ts';

export type MetricIdentifier = {
  readonly name: string;
  readonly selector?: LabelSelector | undefined;
};

export type MetricListOptions = {
  readonly apiVersion: 'custom.metrics.k8s.io/v1beta2';
  readonly kind: 'MetricListOptions';
  readonly labelSelector?: string | undefined;
  readonly metricLabelSelector?: string | undefined;
};

export type MetricValue = {
  readonly apiVersion: 'custom.metrics.k8s.io/v1beta2';
  readonly kind: 'MetricValue';
  readonly describedObject: ObjectReference;
  readonly metric: MetricIdentifier;
  readonly timestamp: Time;
  readonly windowSeconds?: number | undefined;
  readonly value: Quantity;
};

/** A list of MetricValue objects. */
export type MetricValueList = {
  readonly apiVersion: 'custom.metrics.k8s.io/v1beta2';
  readonly kind: 'MetricValueList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly MetricValue[];
};
