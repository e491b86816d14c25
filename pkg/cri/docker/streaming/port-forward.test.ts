import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { WebSocket } from 'ws';
import { freePort } from '../../../base/testing/free-ports.ts';
import { acceptPorts } from '../../../transport/streaming/accept-ports.ts';
import { forward } from './port-forward.ts';

interface ClientStream {
  readonly stream: Duplex;
  readonly received: () => string;
  readonly closed: Promise<unknown>;
}

/** A stream whose client sends `sent` and then ends its side. */
function streamOf(sent: string): ClientStream {
  let received = '';
  const rest = [sent];
  const stream = new Duplex({
    read() {
      this.push(rest.shift() ?? null);
    },
    write(chunk: Buffer, _, done) {
      received += chunk.toString();
      done();
    },
  });
  return { stream, received: () => received, closed: once(stream, 'close') };
}

const dialer = {
  connect: async (port: number): Promise<Socket> => {
    const socket = connect({ host: '127.0.0.1', port, allowHalfOpen: true });
    await once(socket, 'connect');
    return socket;
  },
};

test('closes both streams when the connection ends', async () => {
  const server = createServer({ allowHalfOpen: true }, (socket) => socket.pipe(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const [data, error] = [streamOf('hello'), streamOf('')];
  const { port } = server.address() as { readonly port: number };
  await forward(dialer, port, data.stream, error.stream);
  await Promise.all([data.closed, error.closed]);
  expect([data.received(), error.received()]).toEqual(['hello', '']);
  server.close();
});

test('closes both streams and reports an error when the port is closed', async () => {
  const [data, error] = [streamOf('hello'), streamOf('')];
  await forward(dialer, await freePort(), data.stream, error.stream);
  await Promise.all([data.closed, error.closed]);
  expect(error.received()).toMatch(/^error forwarding port \d+ to pod: .*connection refused$/);
});

test('a WebSocket forwards several ports: each stream starts with its port, and errors use their own stream', async () => {
  const server = createServer((socket) => socket.once('data', (chunk) => socket.end(`got ${chunk.toString()}`)));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as { readonly port: number };
  const closedPort = await freePort();
  const front = createHttpServer();
  front.on('upgrade', (request, socket: Duplex, head) => {
    void acceptPorts({ request, socket, head }, [port, closedPort], (...connection) => forward(dialer, ...connection));
  });
  await once(front.listen(0, '127.0.0.1'), 'listening');
  const address = front.address() as { readonly port: number };
  const client = new WebSocket(`ws://127.0.0.1:${address.port}`, ['v4.channel.k8s.io']);
  const received = new Map<number, Buffer>();
  client.on('message', (message: Buffer) => {
    const number = message[0] ?? -1;
    received.set(number, Buffer.concat([received.get(number) ?? Buffer.alloc(0), message.subarray(1)]));
  });
  client.once('open', () => client.send(Buffer.from('\0hello')));
  const [code] = (await once(client, 'close')) as [number];
  const printed = [0, 1, 2, 3].map((number) => {
    const bytes = received.get(number) ?? Buffer.alloc(2);
    return [bytes.readUInt16LE(), bytes.subarray(2).toString()];
  });
  expect(code).toBe(1000);
  expect(printed).toEqual([
    [port, 'got hello'],
    [port, ''],
    [closedPort, ''],
    [closedPort, expect.stringMatching(/^error forwarding port \d+ to pod: .*connection refused$/)],
  ]);
  server.close();
  front.close();
});
