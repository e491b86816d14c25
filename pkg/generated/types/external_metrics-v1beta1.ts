// Generated from proto/. Do not edit.
import type { ListMeta, Time } from './meta-v1.ts';
import type { Quantity } from './resource.ts';

export type ExternalMetricValue = {
  readonly apiVersion: 'external.metrics.k8s.io/v1beta1';
  readonly kind: 'ExternalMetricValue';
  readonly metricName: string;
  readonly metricLabels: Readonly<Record<string, string>>;
  readonly timestamp: Time;
  readonly window?: number | undefined;
  readonly value: Quantity;
};

/** A list of ExternalMetricValue objects. */
export type ExternalMetricValueList = {
  readonly apiVersion: 'external.metrics.k8s.io/v1beta1';
  readonly kind: 'ExternalMetricValueList';
  /** Metadata of the list: its resourceVersion, and a token when there are more pages. */
  readonly metadata: ListMeta;
  /** The objects of this page of the list. */
  readonly items: readonly ExternalMetricValue[];
};
