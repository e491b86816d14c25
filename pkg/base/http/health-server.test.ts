import { request } from 'node:http';
import { HealthServer } from './health-server.ts';
import { freePort } from '../testing/free-ports.ts';
import { silentClient } from '../testing/silent-client.ts';
import { Registry } from '../metrics/registry.ts';

test('an endpoint is served only under the path that was authorized', async () => {
  const [stop, port, seen] = [new AbortController(), await freePort(), [] as (string | undefined)[]];
  const server = new HealthServer({
    address: '127.0.0.1',
    port,
    checks: {},
    registry: new Registry(),
    admission: ({ url }) => {
      seen.push(url);
      return Promise.resolve(undefined);
    },
    extra: (_, response) => {
      response.end('more');
      return true;
    },
  });
  const running = server.run(stop.signal);
  const statusOf = (path: string): Promise<number | undefined> =>
    new Promise((resolve, reject) => {
      request({ host: '127.0.0.1', port, path, agent: false }, (reply) => resolve(reply.resume().statusCode))
        .on('error', reject)
        .end();
    });
  const others = ['/open/../metrics', '/open/%2e%2e/metrics', '/open/..\\metrics', '//open/metrics', '/open/../more'];
  try {
    for (const path of ['/metrics', '/metrics?a=/../b', '/healthz', '/more']) expect(await statusOf(path)).toBe(200);
    for (const path of others) expect([path, await statusOf(path)]).toEqual([path, 404]);
    expect(seen.slice(-others.length)).toEqual(others);
  } finally {
    stop.abort();
    await running;
  }
});

test('a shutdown ends a connection whose TLS handshake is not complete', async () => {
  const stop = new AbortController();
  const port = await freePort();
  const server = new HealthServer({ address: '127.0.0.1', port, tls: { cert: '', key: '' }, checks: {} });
  const running = server.run(stop.signal);
  const { closed } = await silentClient(port);
  stop.abort();
  await running;
  await expect(closed).resolves.toBe(false);
}, 20_000);
