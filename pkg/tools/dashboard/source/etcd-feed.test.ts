import type { Transport } from '../../../client/transport.ts';
import { pollEtcdStatus } from './etcd-feed.ts';

/** A fake server that responds with these statuses in order. */
function server(...statuses: readonly number[]): Transport {
  let place = 0;
  const body = async function* () {
    yield await Promise.resolve('{"at":1,"members":[]}');
  };
  return {
    send: () =>
      Promise.resolve({
        status: statuses[place++] ?? 200,
        header: () => 'application/json',
        headers: () => [],
        body: body(),
      }),
    close: () => undefined,
  };
}

test.each([
  [200, { at: 1, members: [] }],
  [403, 'forbidden'],
  [404, 'unsupported'],
  [502, 'unreachable'],
])('reports status %i as %j', async (status, expected) => {
  const stop = new AbortController();
  const received: unknown[] = [];
  const onResult = (result: unknown): void => {
    received.push(result);
    stop.abort();
  };
  await pollEtcdStatus(server(status), onResult, stop.signal);
  expect(received).toEqual([expected]);
});

test('retries when etcd is briefly unreachable', async () => {
  const stop = new AbortController();
  const received: unknown[] = [];
  const onResult = (result: unknown): void => {
    received.push(typeof result);
    if (received.length === 2) stop.abort();
  };
  await pollEtcdStatus(server(503, 200), onResult, stop.signal);
  expect(received).toEqual(['string', 'object']);
});
