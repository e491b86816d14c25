import { Histogram, published } from '../../../base/instruments.ts';

/** Upstream's names; a type is "admit" or, for once, "validating". */
export const webhookMetrics = published(
  new Histogram(
    'apiserver_admission_webhook_admission_duration_seconds',
    'Time of the calls of an admission webhook, in seconds.',
    ['name', 'type', 'operation', 'rejected'],
    [0.005, 0.025, 0.1, 0.5, 1, 2.5, 10, 25],
  ),
);
