import { once } from 'node:events';
import { WebSocket } from 'ws';
import type { TraceEvent, WriteRecord } from '../../base/tracing/step.ts';
import { TestServer } from '../testdata/api-server.ts';

const server = new TestServer();
beforeAll(() => server.start());
afterAll(() => server.end());

const linesOf = (text: string): readonly TraceEvent[] =>
  text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as TraceEvent);

async function writesOf(object: string, since = 0): Promise<readonly WriteRecord[]> {
  const { status, text } = await server.send('GET', `/debug/steps?since=${since}`);
  expect(status).toBe(200);
  return linesOf(text).flatMap((entries) =>
    'write' in entries && entries.write.object === object ? [entries.write] : [],
  );
}

const maps = '/api/v1/namespaces/default/configmaps';
const headers = { 'user-agent': 'kubectl/v1.35.0 (linux/amd64)' };

test('records the author of each write and deletion, but not no-op updates', async () => {
  const begun = Date.now();
  const body = { metadata: { name: 'a' }, data: { k: '1' } };
  await server.send('POST', maps, { body, headers });
  await server.send('PUT', `${maps}/a`, { body: { ...body, data: { k: '2' } }, headers });
  await server.send('PUT', `${maps}/a`, { body: { ...body, data: { k: '2' } }, headers });
  await server.send('DELETE', `${maps}/a`, { headers: { 'user-agent': 'curl/8' } });
  const writes = await writesOf('configmaps/default/a');
  expect(writes.map(({ verb, user, agent }) => [verb, user, agent])).toEqual([
    ['create', 'admin', 'kubectl'],
    ['update', 'admin', 'kubectl'],
    ['delete', 'admin', 'curl'],
  ]);
  expect(writes[0]?.at).toBeGreaterThan(begun - 5);
  expect(writes[2]?.at).toBeLessThan(Date.now() + 5);
  expect(await writesOf('configmaps/default/a', writes[1]?.revision)).toEqual([writes[2]]);
  expect(JSON.stringify(writes)).not.toContain('"k"');
});

test("the server's own writes are attributed to the server", async () => {
  expect((await writesOf('services/default/kubernetes'))[0]).toMatchObject({ user: 'system:apiserver' });
});

test('a WebSocket streams new entries', async () => {
  const { ca, cert, key } = { ca: server.ca.certPem, cert: server.admin.certPem, key: server.admin.keyPem };
  const socket = new WebSocket(`wss://127.0.0.1:${server.port}/debug/steps?watch=1`, { ca, cert, key });
  const received: TraceEvent[] = [];
  socket.on('message', (data: Buffer) => received.push(...linesOf(data.toString())));
  await once(socket, 'open');
  await server.send('POST', maps, { body: { metadata: { name: 'later' } }, headers });
  await server.until(async () =>
    received.some((one) => 'write' in one && one.write.object === 'configmaps/default/later'),
  );
  socket.close();
  await once(socket, 'close');
});

test('requires authorization like other endpoints, and rejects invalid requests', async () => {
  expect((await server.send('GET', '/debug/steps', { admin: false })).status).toBe(403);
  expect((await server.send('GET', '/debug/steps?since=x')).status).toBe(400);
  expect((await server.send('DELETE', '/debug/steps')).status).toBe(405);
});

test('a node reports only its own steps, and cannot read those of others', async () => {
  const as = { 'impersonate-user': 'system:node:a', 'impersonate-group': 'system:nodes' };
  const step = { at: Date.now(), tookMs: 1, process: 'kubelet a', source: 'a', name: 'syncPod' };
  const tell = (...steps: readonly object[]) => server.send('POST', '/debug/steps', { body: steps, headers: as });
  expect((await tell(step)).status).toBe(200);
  expect(linesOf((await server.send('GET', '/debug/steps')).text)).toContainEqual({ step });
  expect((await tell({ ...step, process: 'kubelet b' })).status).toBe(400);
  expect((await tell({ ...step, at: 'now' })).status).toBe(400);
  expect((await server.send('GET', '/debug/steps/wanted', { headers: as })).status).toBe(200);
  expect((await server.send('GET', '/debug/steps', { headers: as })).status).toBe(403);
});

test('long strings from a client are truncated', async () => {
  await server.send('POST', maps, {
    body: { metadata: { name: 'long' } },
    headers: { 'user-agent': 'a'.repeat(900_000) },
  });
  expect((await writesOf('configmaps/default/long'))[0]?.agent).toBe(`${'a'.repeat(512)}...`);
});
