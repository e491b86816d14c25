import { Counter, published } from '../../base/instruments.ts';

const prefix = 'apiserver_audit_';

export const eventsMade = published(
  new Counter(`${prefix}event_total`, 'Audit events that were made and given to the log or the webhook.'),
);
export const eventsLost = published(
  new Counter(`${prefix}error_total`, 'Audit events that were not recorded, by the part that failed.', ['plugin']),
);
export const requestsByLevel = published(
  new Counter(`${prefix}level_total`, 'Requests by the level at which the audit policy records them.', ['level']),
);
export const requestsRejected = published(
  new Counter(`${prefix}requests_rejected_total`, 'Requests that were refused because they could not be recorded.'),
);
