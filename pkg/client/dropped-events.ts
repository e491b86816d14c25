import { Counter, published } from '../base/metrics/instruments.ts';

const reasons = ['rate_limited', 'queue_full', 'unavailable', 'rejected', 'namespace_deleted', 'shutdown'] as const;

export type DropReason = (typeof reasons)[number];

const dropped = published(
  new Counter('coxswain_events_dropped_total', 'Events that were not written to the API server, by cause.', ['reason']),
);
// A series that first appears with the value 1 has no rate, so alerts would miss the first drop.
for (const reason of reasons) dropped.cell([reason]);

export function countDroppedEvent(reason: DropReason): void {
  dropped.add([reason]);
}
