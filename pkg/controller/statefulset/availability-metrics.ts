import { published, reading } from '../../base/metrics/instruments.ts';
import { keyOf } from '../../client/resource.ts';
import { type Availability, availabilityOf, type StatefulView } from './plan.ts';

const bySet = new Map<string, Availability & { readonly labels: Readonly<Record<string, string>> }>();

function publishGauge(name: string, help: string, field: keyof Availability): void {
  published(
    reading('gauge', `statefulset_controller_${name}`, help, () =>
      [...bySet.values()].map((series) => ({ labels: series.labels, value: series[field] })),
    ),
  );
}

publishGauge(
  'statefulset_max_unavailable',
  'Maximum number of unavailable pods allowed during StatefulSet rolling updates.',
  'maxUnavailable',
);
publishGauge('statefulset_unavailable_replicas', 'Current number of unavailable pods in a StatefulSet.', 'unavailable');

export function recordAvailability(view: StatefulView): void {
  const { metadata, spec } = view.set;
  bySet.set(keyOf(view.set), {
    ...availabilityOf(view),
    labels: {
      pod_management_policy: spec.podManagementPolicy ?? 'OrderedReady',
      statefulset_name: metadata.name ?? '',
      statefulset_namespace: metadata.namespace ?? '',
    },
  });
}

/** Removes the series of a deleted StatefulSet. */
export function forgetAvailability(key: string): void {
  bySet.delete(key);
}
