import { Client, credentials } from '@grpc/grpc-js';
import { until } from '../../../pkg/base/testing/until.ts';
import { codec } from '../../../pkg/etcd/wire/codec.ts';
import type { WatchRequest, WatchResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { TestServer } from './test-servers.ts';

let server: TestServer;
beforeAll(async () => {
  server = await TestServer.start('ours');
});
afterAll(() => server.destroy());

const get = (path: string): Promise<Response> => fetch(`http://${server.endpoint}${path}`);

async function post(path: string, body: object = {}): Promise<string> {
  const response = await fetch(`http://${server.endpoint}/v3/${path}`, { method: 'POST', body: JSON.stringify(body) });
  expect(response.status).toBe(200);
  return response.text();
}

test('a watch continues after the client has closed its side of the call', async () => {
  const key = Buffer.from('watched');
  const client = new Client(server.endpoint, credentials.createInsecure());
  const call = client.makeBidiStreamRequest<WatchRequest, WatchResponse>(
    '/etcdserverpb.Watch/Watch',
    (request) => codec<WatchRequest>('etcdserverpb.WatchRequest').encode(request),
    (bytes) => codec<WatchResponse>('etcdserverpb.WatchResponse').decode(bytes),
  );
  const responses: WatchResponse[] = [];
  call.on('data', (response: WatchResponse) => responses.push(response));
  call.on('error', () => undefined);
  try {
    call.end({ create_request: { key } });
    await until('the watch is created', () => responses.length === 1);
    await post('kv/put', { key: key.toString('base64') });
    await until('an event or the end', () => responses.length === 2 || call.readableEnded);
    expect(responses[1]?.events?.[0]?.kv?.key).toEqual(key);
  } finally {
    call.cancel();
    client.close();
  }
  await until('the watcher is removed', async () => {
    const metrics = await (await get('/metrics')).text();
    return metrics.includes('etcd_debugging_mvcc_watcher_total 0');
  });
});

test('/version and the status have the fields that etcd 3.6 added', async () => {
  expect(await (await get('/version')).json()).toMatchObject({ etcdcluster: '3.6.0', storage: '3.6.0' });
  expect(JSON.parse(await post('maintenance/status'))).toHaveProperty('downgradeInfo', {});
});

test('the responses of a snapshot have the storage version and no header', async () => {
  const lines = (await post('maintenance/snapshot')).trim().split('\n');
  expect(lines.at(-1)).toMatch(/^\{"result":\{"blob":"[^"]+","version":"3\.6\.0"\}\}$/);
});

test('the responses to a defragmentation and a leader transfer are empty', async () => {
  const { leader } = JSON.parse(await post('maintenance/status')) as { readonly leader: string };
  expect(await post('maintenance/defragment')).toBe('{}');
  expect(await post('maintenance/transfer-leadership', { targetID: leader })).toBe('{}');
});

test('the metric of keys leaves out deleted keys', async () => {
  await post('kv/put', { key: 'YQ==' });
  await post('kv/deleterange', { key: 'AA==', range_end: 'AA==' });
  await post('kv/put', { key: 'Yg==' });
  expect(await (await get('/metrics')).text()).toContain('etcd_debugging_mvcc_keys_total 1\n');
});

test('the labels of counters and gauges are in alphabetical order', async () => {
  await post('kv/range', { key: 'YQ==' });
  await (await get('/readyz')).text();
  const metrics = await (await get('/metrics')).text();
  const series = metrics.match(/^(grpc|etcd)_\w+(?<!_bucket|_sum|_count)\{.*\}/gm) ?? [];
  expect(series.length).toBeGreaterThan(0);
  for (const line of series) {
    const labels = line.match(/\w+(?==")/g) ?? [];
    expect(labels).toEqual([...labels].sort());
  }
});

test("the health endpoints report corruption in upstream's words", async () => {
  const alarm = { alarm: 'CORRUPT', memberID: '1' };
  await post('maintenance/alarm', { ...alarm, action: 'ACTIVATE' });
  try {
    const readiness = await get('/readyz/data_corruption');
    expect(readiness.status).toBe(503);
    expect(await readiness.text()).toBe('[-]data_corruption failed: alarm activated: CORRUPT\n\n');
    expect(await (await get('/health')).json()).toEqual({ health: 'false', reason: 'ALARM CORRUPT' });
  } finally {
    await post('maintenance/alarm', { ...alarm, action: 'DEACTIVATE' });
  }
});
