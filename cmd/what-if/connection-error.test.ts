import { connectionError } from '../../pkg/client/client-error.ts';
import { withServerAddress } from './connection-error.ts';

const refused = Object.assign(new Error('connect ECONNREFUSED 127.0.0.1:8080'), {
  code: 'ECONNREFUSED',
  address: '127.0.0.1',
  port: 8080,
});

test.each([
  ['http://localhost:8080', false, refused, /^no cluster is configured, .*\nSet KUBECONFIG or/],
  ['http://localhost:8080', true, refused, /^The connection to the server 127.0.0.1:8080 was/],
  [
    'https://shop:6443',
    false,
    new Error('GET /api: no answer within 30000 ms'),
    /^Unable to connect to https:\/\/shop:6443: GET \/api/,
  ],
])('explains a failed connection to %s (given as a flag: %s)', (server, isGiven, cause, expected) => {
  expect((withServerAddress(connectionError(cause.message, cause), server, isGiven) as Error).message).toMatch(
    expected,
  );
});

test('passes other errors through', () => {
  const refusal = new Error('nodes "w9" not found');
  expect(withServerAddress(refusal, 'https://shop:6443', false)).toBe(refusal);
});
