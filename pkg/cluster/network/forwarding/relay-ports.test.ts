import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { freePort } from '../../../base/testing/free-ports.ts';
import { relayPorts } from './relay-ports.ts';

test('a relay passes connections to the forwarder, and ends with it', async () => {
  const forwarder = createServer((client) => client.end('hello')).listen(0, '127.0.0.1');
  await once(forwarder, 'listening');
  const { port: relayPort } = forwarder.address() as AddressInfo;
  const hostPort = await freePort();
  const mapping = { listenAddress: '127.0.0.1', hostPort, node: 'm-k8s', containerPort: 80, relayPort };
  let relay = Promise.resolve();
  await new Promise<void>((resolve) => void (relay = relayPorts([{ ...mapping, protocol: 'TCP' }], resolve)));
  expect(await text(connect(hostPort, '127.0.0.1'))).toBe('hello');
  forwarder.close();
  await relay;
  await expect(relayPorts([{ ...mapping, protocol: 'TCP' }], jest.fn())).rejects.toThrow("this host's network");
});
