import { Counter, published } from '../../base/metrics/instruments.ts';

const prefix = 'apiserver_audit_';

export const eventsMade = published(
  new Counter(`${prefix}event_total`, 'Number of audit events generated and sent to the audit backend.'),
);
export const eventsLost = published(
  new Counter(`${prefix}error_total`, 'Number of audit events that failed to be recorded, by plugin.', ['plugin']),
);
export const requestsByLevel = published(
  new Counter(`${prefix}level_total`, 'Number of requests by audit policy level.', ['level']),
);
export const requestsRejected = published(
  new Counter(
    `${prefix}requests_rejected_total`,
    'Number of requests rejected because of an error in the audit backend.',
  ),
);
