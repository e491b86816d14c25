import { Socket } from 'node:net';
import { HttpsPeer } from '../testdata/https-peer.ts';
import { nodeOutgoing } from './node-outgoing.ts';
import { readToEnd } from './whole-body.ts';

test('in-flight calls survive hundreds of other identities and the renewal of their own', async () => {
  const peer = await HttpsPeer.start();
  let release: () => void = () => undefined;
  const held = new Promise<void>((resolve) => {
    release = resolve;
  });
  peer.handle = async ({ url }) => {
    if (url === '/slow') await held;
    return { body: {} };
  };
  const connections = nodeOutgoing().keepAlive();
  const { certPem } = peer.ca;
  const send = async (path: string, ca: string): Promise<number> => {
    const { hostname: host, port } = new URL(peer.url);
    const request = { host, port: Number(port), tls: { ca }, method: 'GET', path, headers: {} };
    const response = await connections.send(request);
    await readToEnd(response);
    return response.status;
  };
  const slow = send('/slow', certPem);
  for (let i = 1; i <= 201; i++) expect(await send('/', `${certPem}${'\n'.repeat(i)}`)).toBe(200);
  release();
  expect(await slow).toBe(200);
  connections.close();
  await peer.stop();
});

test('a server is verified by its address, regardless of a forwarded Host header', async () => {
  const peer = await HttpsPeer.start();
  peer.handle = ({ headers }) => ({ body: { host: headers.host } });
  const { hostname: host, port } = new URL(peer.url);
  const tls = { ca: peer.ca.certPem };
  const request = {
    host,
    port: Number(port),
    tls,
    method: 'GET',
    path: '/',
    headers: { host: 'api.example.com:6443' },
  };
  const response = await nodeOutgoing().send(request);
  expect(response.status).toBe(200);
  await readToEnd(response);
  await expect(nodeOutgoing().send({ ...request, tls: { ...tls, serverName: 'api.example.com' } })).rejects.toThrow(
    'not api.example.com',
  );
  await peer.stop();
});

test("the connection for a stream does not use Nagle's algorithm", async () => {
  const peer = await HttpsPeer.start();
  peer.handle = () => ({ body: {} });
  const setNoDelay = jest.spyOn(Socket.prototype, 'setNoDelay');
  const { hostname: host, port } = new URL(peer.url);
  const tls = { ca: peer.ca.certPem };
  await nodeOutgoing().upgrade({ host, port: Number(port), tls, method: 'GET', path: '/', headers: {} });
  const remotePorts = setNoDelay.mock.contexts.map((socket) => (socket as Socket).remotePort);
  setNoDelay.mockRestore();
  await peer.stop();
  expect(remotePorts).toContain(Number(port));
});
