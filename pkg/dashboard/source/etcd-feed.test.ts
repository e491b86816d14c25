import type { Transport } from '../../client/transport.ts';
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
  const heard: unknown[] = [];
  const hear = (answer: unknown): void => {
    heard.push(answer);
    stop.abort();
  };
  await pollEtcdStatus(server(status), hear, stop.signal);
  expect(heard).toEqual([expected]);
});

test('retries when etcd is briefly unreachable', async () => {
  const stop = new AbortController();
  const heard: unknown[] = [];
  const hear = (answer: unknown): void => {
    heard.push(typeof answer);
    if (heard.length === 2) stop.abort();
  };
  await pollEtcdStatus(server(503, 200), hear, stop.signal);
  expect(heard).toEqual(['string', 'object']);
});
