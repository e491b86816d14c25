import { connect } from 'node:http2';
import { connect as dial, createServer, Socket, type AddressInfo, type Server as NetServer } from 'node:net';
import { SystemClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { silentClient } from '../../base/testing/silent-client.ts';
import { GrpcServer } from '../../transport/grpc/grpc-server.ts';
import { ClientPort } from './client-port.ts';
import type { ServerTls } from '../tls/server-tls.ts';
import { RpcCounters } from './rpc-counters.ts';

/** The initial flow-control window of a connection. */
const firstWindowBytes = 65_535;

/** Forwards a client's data at once, and the server's only when the client has filled the first window. */
async function farAway(port: number): Promise<NetServer> {
  const relay = createServer((near) => {
    const far = dial(port, '127.0.0.1');
    let printed = 0;
    near.on('data', (chunk: Buffer) => {
      if (printed <= firstWindowBytes && printed + chunk.length > firstWindowBytes)
        setTimeout(() => far.pipe(near), 50);
      printed += chunk.length;
      far.write(chunk);
    });
    near.on('error', () => far.destroy());
    near.on('close', () => far.destroy());
    far.on('error', () => near.destroy());
  });
  await new Promise<void>((resolve) => {
    relay.listen(0, '127.0.0.1', resolve);
  });
  return relay;
}

it('serves a client that fills the window before it has received the settings', async () => {
  const clock = new SystemClock();
  const grpc = new GrpcServer({ clock, messageBytesMax: 100_000, streamsMax: 100 });
  const port = new ClientPort({
    address: { host: '127.0.0.1', port: 0 },
    grpc,
    http: (_, response) => {
      response.end();
    },
    clock,
    logger: silentLogger,
    counters: new RpcCounters(clock),
  });
  const relay = await farAway(await port.listen());
  const client = connect(`http://127.0.0.1:${(relay.address() as AddressInfo).port}`);
  client.on('error', () => undefined);
  const request = (): Promise<unknown> =>
    new Promise((resolve, reject) => {
      const stream = client.request({
        ':method': 'POST',
        ':path': '/no.Such/Method',
        'content-type': 'application/grpc',
      });
      stream.on('response', (headers) => {
        resolve(headers['grpc-status']);
      });
      stream.on('error', reject);
      stream.resume();
      stream.end(Buffer.alloc(10_000));
    });
  try {
    expect(new Set(await Promise.all(Array.from({ length: 32 }, request)))).toEqual(new Set(['12']));
    // The connection must still work after the exchange of settings.
    await new Promise((resolve) => {
      client.ping(resolve);
    });
    expect(await request()).toBe('12');
  } finally {
    client.destroy();
    grpc.destroy();
    await port.close();
    await new Promise((resolve) => {
      relay.close(resolve);
    });
  }
});

it.each([
  ['a client that does not begin its TLS handshake is disconnected', 32_000, { options: () => ({}) }],
  ['a client that sends nothing is disconnected', 10_000, undefined],
])('%s', async (_, limitMs, tls) => {
  const port = new ClientPort({
    address: { host: '127.0.0.1', port: 0 },
    ...(tls === undefined ? {} : { tls: tls as unknown as ServerTls }),
    http: () => undefined,
    clock: new SystemClock(),
    logger: silentLogger,
    counters: new RpcCounters(new SystemClock()),
  });
  const number = await port.listen();
  const limits = jest.spyOn(Socket.prototype, 'setTimeout');
  const limited = new Promise<Socket>((resolve) => {
    limits.mockImplementation(function (this: Socket, ms, onTimeout) {
      if (onTimeout !== undefined) this.once('timeout', onTimeout);
      if (ms === limitMs) resolve(this);
      return this;
    });
  });
  const client = dial(number, '127.0.0.1').resume();
  const closed = new Promise((resolve) => {
    client.on('close', resolve);
  });
  // This is how Node reports the timeout.
  const socket = await limited;
  setImmediate(() => socket.emit('timeout'));
  await closed;
  limits.mockRestore();
  await port.close();
});

it('ends a connection whose TLS handshake is not complete when it closes', async () => {
  const port = new ClientPort({
    address: { host: '127.0.0.1', port: 0 },
    tls: { options: () => ({}) } as unknown as ServerTls,
    http: () => undefined,
    clock: new SystemClock(),
    logger: silentLogger,
    counters: new RpcCounters(new SystemClock()),
  });
  const { closed } = await silentClient(await port.listen());
  await port.close();
  await expect(closed).resolves.toBe(false);
}, 20_000);
