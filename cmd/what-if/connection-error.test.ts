import { connectionError } from '../../pkg/client/client-error.ts';
import { withPlace } from './connection-error.ts';

test.each([
  [
    'http://localhost:8080',
    false,
    'connect ECONNREFUSED 127.0.0.1:8080',
    /^there is no cluster to ask: .*\nKUBECONFIG or/,
  ],
  [
    'http://localhost:8080',
    true,
    'connect ECONNREFUSED 127.0.0.1:8080',
    /^The connection to the server 127.0.0.1:8080 was/,
  ],
  ['https://shop:6443', false, 'GET /api: no answer within 30000 ms', /^No answer from https:\/\/shop:6443: GET \/api/],
])('nobody answers at %s, given as a flag: %s', (server, isGiven, cause, told) => {
  expect((withPlace(connectionError(cause), server, isGiven) as Error).message).toMatch(told);
});

test('an answer is told as it is', () => {
  const refusal = new Error('nodes "w9" not found');
  expect(withPlace(refusal, 'https://shop:6443', false)).toBe(refusal);
});
