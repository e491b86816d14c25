import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { duplexPair } from 'node:stream';
import { stub } from '../../base/testing/stub.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { serveRelay } from '../../cluster/drivers/docker/relay.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { RelayedPorts } from './relayed-ports.ts';

const tcpPort = { name: 'web', port: 80 };
const udpPort = { name: 'dns', port: 53, protocol: 'UDP' } as const;
const service: Service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { namespace: 'default', name: 'web' },
  spec: { clusterIP: 'None', ports: [tcpPort, udpPort] },
  status: {},
};

let targetPorts: { name: string; port: number }[];
let ports: RelayedPorts;

beforeEach(() => {
  const slice = (): object => ({ addressType: 'IPv4', ports: targetPorts, endpoints: [{ addresses: ['127.0.0.1'] }] });
  const client = { get: async () => service, list: async () => ({ items: [slice()] }), close: () => undefined };
  ports = new RelayedPorts({
    connectClient: () => stub<ApiClient>(client as object),
    startRelay: async () => {
      const [near, far] = duplexPair();
      near.on('close', () => far.destroy());
      void serveRelay(far);
      return near;
    },
  });
});

afterEach(() => ports.close());

/** Makes a new server the Service's only endpoint. It responds with its name and the request's host. */
async function startPod(name: string): Promise<AsyncDisposable> {
  const server = createServer((request, response) => {
    response.setHeader('connection', 'close').end(`${name} ${request.headers.host}`);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  targetPorts = [{ name: 'web', port: (server.address() as AddressInfo).port }];
  return server;
}

const page = async (port: number): Promise<string> => (await fetch(`http://127.0.0.1:${port}`)).text();

test('a port leads to the current pods of its Service, until it is closed', async () => {
  await using _first = await startPod('first');
  const { hostPort } = await ports.publish(service, tcpPort);
  expect(await page(hostPort)).toBe(`first 127.0.0.1:${hostPort}`);
  await using _second = await startPod('second');
  expect(await page(hostPort)).toBe(`second 127.0.0.1:${hostPort}`);
  expect(await ports.publish(service, tcpPort)).toEqual({ host: '127.0.0.1', hostPort });
  await ports.close();
  await expect(page(hostPort)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } });
});

test('the port of an origin sets the host', async () => {
  await using _pod = await startPod('controller');
  const { hostPort } = await ports.publish(service, tcpPort, 'http://shop.example.com');
  expect(await page(hostPort)).toBe('controller shop.example.com');
});

test('a UDP port relays datagrams', async () => {
  await using pod = createSocket('udp4');
  pod.on('message', (data, { port }) => pod.send(data.toString().toUpperCase(), port, '127.0.0.1'));
  await once(pod.bind(0, '127.0.0.1'), 'listening');
  targetPorts = [{ name: 'dns', port: pod.address().port }];
  const { hostPort } = await ports.publish(service, udpPort);
  await using client = createSocket('udp4');
  client.send('ping', hostPort, '127.0.0.1');
  expect(String((await once(client, 'message'))[0])).toBe('PING');
});
