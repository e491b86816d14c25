import { Histogram, published } from '../../../base/metrics/instruments.ts';

/** Upstream's metric names. The type label is "admit" or, unlike in other metrics, "validating". */
export const webhookMetrics = published(
  new Histogram(
    'apiserver_admission_webhook_admission_duration_seconds',
    'Admission webhook latency in seconds.',
    ['name', 'type', 'operation', 'rejected'],
    [0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25],
  ),
);
