import { Counter, published } from './instruments.ts';

export const clientRequests = published(
  new Counter('rest_client_requests_total', 'Requests to API servers and webhooks, by status code.', [
    'code',
    'method',
    'host',
  ]),
);
