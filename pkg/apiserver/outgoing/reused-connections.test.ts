import { createServer } from 'node:https';
import type { Socket } from 'node:net';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { closeServer, listen } from '../../base/http/listen.ts';
import { createCa } from '../../base/pki/certificates.ts';
import type { OutgoingRequest } from '../contracts/outgoing.ts';
import { nodeOutgoing } from './node-outgoing.ts';

type Request = Partial<OutgoingRequest>;

/** Sends a request over a reused connection, on which the server calls `interrupt`. It echoes all other requests. */
async function sendSecond(request: Request, interrupt?: (socket: Socket) => void): Promise<string> {
  const { certPem, keyPem } = await createCa('server', Date.parse('2020-01-01'), Date.parse('2100-01-01'));
  let requests = 0;
  const server = createServer({ cert: certPem, key: keyPem }, (incoming, response) => {
    requests++;
    if (requests === 2 && interrupt !== undefined) interrupt(incoming.socket);
    else void text(incoming).then((body) => response.end(`request ${requests}: ${body}`));
  });
  const host = '127.0.0.1';
  const port = await listen(server, { host, port: 0 });
  const defaults = { host, port, tls: { insecure: true }, method: 'GET', path: '/', headers: {} };
  const connections = nodeOutgoing().keepAlive();
  try {
    await text((await connections.send(defaults)).body);
    await new Promise(setImmediate);
    return await text((await connections.send({ ...defaults, ...request })).body);
  } finally {
    connections.close();
    await closeServer(server);
  }
}

const streamed = (...parts: readonly string[]): Readable => Readable.from(parts.map((part) => Buffer.from(part)));

describe.each(['end', 'destroy'] as const)('if the server calls %s on a reused connection', (close) => {
  test.each<[string, Request]>([
    ['a GET', {}],
    ['a forwarded GET', { body: streamed() }],
    ['a POST with an idempotency key', { method: 'POST', headers: { 'idempotency-key': 'a' } }],
  ])('%s is repeated', async (_, request) => {
    expect(await sendSecond(request, (socket) => socket[close]())).toBe('request 3: ');
  });

  test.each<[string, Request]>([
    ['a POST', { method: 'POST', body: 'a' }],
    ['a DELETE', { method: 'DELETE', body: streamed() }],
    ['a GET with a streamed body', { body: streamed('a') }],
  ])('%s fails', async (_, request) => {
    await expect(sendSecond(request, (socket) => socket[close]())).rejects.toThrow(/hang up|ECONNRESET|EPIPE/);
  });
});

test('a GET is not repeated once its response has begun', async () => {
  await expect(sendSecond({}, (socket) => socket.end('HTTP/1.1 2'))).rejects.toThrow('hang up');
});

test('a forwarded DELETE keeps a body of unknown length', async () => {
  expect(await sendSecond({ method: 'DELETE', body: streamed('a', 'b') })).toBe('request 2: ab');
});
