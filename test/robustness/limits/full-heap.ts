import { eventually } from '../../integration/etcd/test-cluster.ts';
import type { LimitedServer } from './limited-server.ts';

const configMaps = '/api/v1/namespaces/default/configmaps';
const leases = '/apis/coordination.k8s.io/v1/namespaces/default/leases';

/** Fills the heap of a server, and checks that it sheds load and recovers. Stops the server. */
export async function expectShedding(server: LimitedServer, heapMb: number): Promise<void> {
  const send = (method: string, path: string, body?: object): ReturnType<LimitedServer['send']> => {
    const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' };
    return server.send({ method, path, headers, ...(body !== undefined && { body: JSON.stringify(body) }) });
  };
  const data = { text: 'x'.repeat(900_000) };
  const create = (): ReturnType<typeof send> =>
    send('POST', configMaps, { metadata: { generateName: 'large-', labels: { size: 'large' } }, data });
  try {
    const held = { metadata: { name: 'held', finalizers: ['example.com/hold'] } };
    expect(await send('POST', configMaps, held)).toMatchObject({ status: 201 });
    const statuses: number[] = [];
    // Twice the heap, so a server that accepts everything crashes.
    while (statuses.length < 2 * heapMb && !statuses.includes(429))
      for (const { status } of await Promise.all(Array.from({ length: 4 }, create))) statuses.push(status);
    expect(new Set(statuses)).toEqual(new Set([201, 429]));
    expect(statuses.indexOf(429)).toBeGreaterThan(10);
    expect(await create()).toMatchObject({ status: 429, retryAfter: '2', text: expect.stringContaining('memory') });
    expect(await send('PATCH', `${configMaps}/held`, { data })).toMatchObject({ status: 429 });

    for (const path of ['/livez', '/readyz']) expect(await send('GET', path)).toMatchObject({ status: 200 });
    expect(await send('POST', leases, { metadata: { name: 'leader' } })).toMatchObject({ status: 201 });
    expect(await send('PATCH', `${leases}/leader`, { spec: { holderIdentity: 'a' } })).toMatchObject({ status: 200 });
    expect(await send('DELETE', `${configMaps}/held`)).toMatchObject({ status: 200 });
    expect(await send('PATCH', `${configMaps}/held`, { metadata: { finalizers: null } })).toMatchObject({
      status: 200,
    });
    expect(await send('GET', `${configMaps}/held`)).toMatchObject({ status: 404 });

    expect(await send('DELETE', `${configMaps}?labelSelector=size%3Dlarge`)).toMatchObject({ status: 200 });
    await eventually(async () => expect(await send('POST', configMaps, held)).toMatchObject({ status: 201 }), 20_000);
  } finally {
    await server.stop();
  }
}
