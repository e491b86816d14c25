import { createServer, type AddressInfo } from 'node:net';
import { silentLogger } from '../base/log.ts';
import { HealthPorts } from './health-ports.ts';
import { freePort } from '../base/testing/free-ports.ts';

test('reports the number of local backends to load balancers, and closes with the Service', async () => {
  let healthy = true;
  const ports = new HealthPorts(silentLogger, () => healthy);
  const port = await freePort();
  const request = async (): Promise<readonly unknown[]> => {
    const response = await fetch(`http://127.0.0.1:${port}/`);
    return [response.status, response.headers.get('x-load-balancing-endpoint-weight'), await response.json()];
  };
  const body = { service: { namespace: 'default', name: 'web' }, localEndpoints: 2, serviceProxyHealthy: true };
  await ports.update(new Map([[port, { service: 'default/web', count: 2 }]]), ['127.0.0.1']);
  expect(await request()).toEqual([200, '2', body]);
  await ports.update(new Map([[port, { service: 'default/web', count: 0 }]]), ['127.0.0.1']);
  expect(await request()).toEqual([503, '0', { ...body, localEndpoints: 0 }]);
  healthy = false;
  expect((await request())[2]).toMatchObject({ serviceProxyHealthy: false });
  await ports.update(new Map(), ['127.0.0.1']);
  await expect(fetch(`http://127.0.0.1:${port}/`)).rejects.toThrow();
});

test('a port that is in use is retried', async () => {
  const other = createServer();
  await new Promise<void>((resolve) => {
    other.listen(0, '127.0.0.1', resolve);
  });
  const { port } = other.address() as AddressInfo;
  const ports = new HealthPorts(silentLogger, () => true);
  const wanted = new Map([[port, { service: 'default/web', count: 1 }]]);
  await ports.update(wanted, ['127.0.0.1']);
  await new Promise((resolve) => {
    other.close(resolve);
  });
  await ports.update(wanted, ['127.0.0.1']);
  expect((await fetch(`http://127.0.0.1:${port}/`)).status).toBe(200);
  await ports.close();
});
