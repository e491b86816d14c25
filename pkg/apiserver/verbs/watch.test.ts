import { once } from 'node:events';
import { request } from 'node:https';
import { setTimeout as delay } from 'node:timers/promises';
import { WebSocket } from 'ws';
import { readTextResponse, responseTo } from '../../base/http/client-response.ts';
import type { MemoryStorage } from '../storage/memory-storage.ts';
import { TestServer } from '../testdata/api-server.ts';

const namespace = 'late';
const configMaps = `/api/v1/namespaces/${namespace}/configmaps`;

/** Registers the test's watches late, as the storage does while its cache catches up with etcd. */
function withLateWatches(storage: MemoryStorage): MemoryStorage {
  const watch = storage.watch.bind(storage);
  storage.watch = async function* (resource, options) {
    if (options.namespace === namespace) await delay(300);
    yield* watch(resource, options);
  };
  return storage;
}

const server = new TestServer(withLateWatches);
const credentials = () => ({ ca: server.ca.certPem, cert: server.admin.certPem, key: server.admin.keyPem });
const watchAddress = (query: string) => `127.0.0.1:${server.port}${configMaps}?watch=1&timeoutSeconds=3&${query}`;
const typeOf = (event: string) => (JSON.parse(event) as { readonly type: string }).type;

async function createAndDelete() {
  expect((await server.send('POST', configMaps, { body: { metadata: { name: 'brief' } } })).status).toBe(201);
  expect((await server.send('DELETE', `${configMaps}/brief`)).status).toBe(200);
}

beforeAll(async () => {
  await server.start();
  await server.send('POST', '/api/v1/namespaces', { body: { metadata: { name: namespace } } });
});

afterAll(() => server.end());

test.each([
  { start: 'the most recent version', query: '' },
  { start: 'any version', query: 'resourceVersion=0' },
  { start: 'a streamed list', query: 'sendInitialEvents=true&resourceVersionMatch=NotOlderThan' },
])('a watch from $start has every change after the headers of its response', async ({ query }) => {
  const response = await responseTo(request(`https://${watchAddress(query)}`, { ...credentials(), agent: false }));
  await createAndDelete();
  const { text } = await readTextResponse(response);
  expect(text.split('\n').filter(Boolean).map(typeOf)).toEqual(['ADDED', 'DELETED']);
});

test('a watch over a WebSocket has every change after its handshake', async () => {
  const socket = new WebSocket(`wss://${watchAddress('')}`, credentials());
  const types: string[] = [];
  socket.on('message', (data: Buffer) => types.push(typeOf(data.toString())));
  const closed = once(socket, 'close');
  await once(socket, 'open');
  await createAndDelete();
  await closed;
  expect(types).toEqual(['ADDED', 'DELETED']);
});
