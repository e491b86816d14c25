import { VirtualClock } from '../../base/clock.ts';
import type { TraceEvent } from '../../base/tracing/step.ts';
import type { OutgoingRequest } from '../contracts/outgoing.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { functionOutgoing, type FunctionResponse } from '../outgoing/function-outgoing.ts';
import { MemoryStorage } from '../storage/memory-storage.ts';
import { queryPeers } from './query-peers.ts';
import { followPeers } from './follow-peers.ts';
import { Peers } from './peers.ts';

const user = { name: 'admin', uid: '', groups: [], extra: {} };
const write = (revision: number): string =>
  `${JSON.stringify({ write: { revision, at: 0, user: 'a', agent: 'b', verb: 'create', object: `x/y/${revision}` } })}\n`;

/** Returns a server whose one peer is simulated by a function. */
async function cluster(serve: (request: OutgoingRequest) => FunctionResponse | Promise<FunctionResponse>) {
  const clock = new VirtualClock();
  const storage = new MemoryStorage({ clock });
  const put = (group: string, resource: string, namespace: string, name: string, more: object): Promise<unknown> =>
    storage.update(storedAt(group, resource), { namespace, name }, () => ({
      apiVersion: 'v1',
      metadata: { name, namespace, uid: name, labels: { 'kubernetes.io/service-name': name } },
      ...more,
    }));
  const listPeers = (...others: readonly string[]): Promise<unknown> =>
    put('discovery.k8s.io', 'endpointslices', 'default', 'kubernetes', {
      addressType: 'IPv4',
      endpoints: [{ addresses: ['192.0.2.1', ...others] }],
      ports: [{ name: 'https', port: 6443 }],
    });
  await listPeers('192.0.2.2');
  await put('', 'configmaps', 'kube-system', 'kube-root-ca.crt', { data: { 'ca.crt': 'PEM' } });
  const identity = () => ({ cert: 'c', key: 'k' });
  const peers = new Peers({ storage, clock, outgoing: functionOutgoing(serve), ownAddress: '192.0.2.1', identity });
  return { clock, peers, listPeers };
}

/** Runs all pending callbacks. */
const settle = async (): Promise<void> => {
  for (let i = 0; i < 20; i++) await new Promise((resolve) => setImmediate(resolve));
};

test.each([
  ['upstream', { status: 404 }, 'the peer does not serve /debug/steps; only Coxswain API servers do'],
  [
    'forbidden',
    { status: 403, body: '{"message":"eve cannot get path"}' },
    'the peer returned 403: eve cannot get path',
  ],
  ['half a line', { body: `${write(5)}{"write` }, "the peer's response ended in the middle of a line"],
])('reports why a peer is unavailable: %s', async (_name, response, says) => {
  const { peers, clock } = await cluster(() => response);
  const { outcomes } = await queryPeers(peers, { user, since: 0, signal: new AbortController().signal }, clock);
  expect(outcomes).toEqual([{ name: '192.0.2.2:6443', tookMs: 0, says }]);
});

test('a hanging peer delays a response by at most two seconds', async () => {
  const { peers, clock } = await cluster(() => new Promise(() => undefined));
  const requested = queryPeers(peers, { user, since: 0, signal: new AbortController().signal }, clock);
  await settle();
  clock.advance(2_000);
  expect((await requested).outcomes).toEqual([
    { name: '192.0.2.2:6443', tookMs: 2000, says: 'no response within 2000 ms' },
  ]);
});

test("resumes from a peer's last revision after a disconnect, and stops querying a removed peer", async () => {
  const paths: string[] = [];
  let isUp = true;
  let end = (): void => undefined;
  const { peers, clock, listPeers } = await cluster(({ path }) => {
    paths.push(path);
    if (!isUp) throw new Error('connection refused');
    async function* body(): AsyncGenerator<Buffer> {
      yield Buffer.from(write(6 + paths.length));
      await new Promise<void>((resolve) => {
        end = resolve;
      });
    }
    return { body: body() };
  });
  const received: TraceEvent[] = [];
  const stop = new AbortController();
  const hear = async (entries: readonly TraceEvent[]): Promise<void> => void received.push(...entries);
  const following = followPeers({ user, since: 3, signal: stop.signal }, { peers, journal: clock, clock, hear });
  const reported = (): readonly unknown[] =>
    received.splice(0).map((one) => ('write' in one ? one.write.revision : (one.step.parts?.[0]?.says ?? 'answers')));
  const nextLook = async (): Promise<void> => {
    clock.advance(10_000);
    await settle();
  };
  await settle();
  expect(reported()).toEqual(['answers', 7]);
  isUp = false;
  end();
  await settle();
  await nextLook();
  await nextLook();
  expect(reported()).toEqual(['the peer closed the stream', 'connection refused']);
  isUp = true;
  await nextLook();
  expect(reported()).toEqual(['answers', 10]);
  expect(paths).toEqual([3, 7, 7, 7].map((since) => `/debug/steps?own=1&since=${since}&watch=1`));
  await listPeers();
  await nextLook();
  await nextLook();
  expect([reported(), paths.length]).toEqual([[], 4]);
  stop.abort();
  await following;
});
