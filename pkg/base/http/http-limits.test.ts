import { createServer, type ServerResponse } from 'node:http';
import { connect, type AddressInfo, type Socket } from 'node:net';
import { endInChunks, endStalledClients, httpLimits } from './http-limits.ts';

/** Much larger than the kernel's socket buffers. */
const long = Buffer.alloc(32 * 1024 * 1024, 'x');

interface Rig {
  readonly client: Socket;
  /** The server's side of the connection. */
  readonly socket: Socket;
  readonly response: ServerResponse;
  readonly stop: () => Promise<void>;
}

/** Sends a request without reading the response. Resolves when the handler has run. */
function requested(reply: (response: ServerResponse) => void, request: string): Promise<Rig> {
  return new Promise((resolve) => {
    const server = createServer({ ...httpLimits });
    endStalledClients(server);
    server.on('request', ({ socket }, response) => {
      reply(response);
      const stop = async (): Promise<void> => {
        client.destroy();
        await new Promise((done) => {
          server.close(done);
        });
      };
      setImmediate(() => resolve({ client, socket, response, stop }));
    });
    let client: Socket;
    server.listen(0, '127.0.0.1', () => {
      client = connect((server.address() as AddressInfo).port, '127.0.0.1').on('error', () => undefined);
      client.pause();
      client.write(request);
    });
  });
}
const get = 'GET / HTTP/1.1\r\nhost: a\r\n\r\n';

it.each<[string, boolean, (response: ServerResponse) => void, string]>([
  ['a complete response that is not read', true, (response) => response.end(long), get],
  ['a partially written large response', true, (response) => endInChunks(response, long), get],
  ['a stalled request body', true, () => undefined, 'POST / HTTP/1.1\r\nhost: a\r\ncontent-length: 9\r\n\r\nhalf'],
  ['a watch without events', false, (response) => response.write('event'), get],
  [
    'a watch whose client may send more requests',
    false,
    (response) => response.write('event'),
    'POST / HTTP/1.1\r\nhost: a\r\ntransfer-encoding: chunked\r\n\r\n',
  ],
  ['a handler that is still running', false, () => undefined, get],
])('after a minute without progress: %s', async (_, ends, reply, request) => {
  const { socket, stop } = await requested(reply, request);
  // Node emits this for a socket that has been idle for `server.timeout`.
  expect(socket.timeout).toBe(60_000);
  socket.emit('timeout');
  expect(socket.destroyed).toBe(ends);
  await stop();
});

it('keeps idle upgraded connections open', async () => {
  const server = createServer({ ...httpLimits });
  endStalledClients(server);
  const upgraded = new Promise<Socket>((resolve) => {
    server.on('upgrade', (_request, socket: Socket) => resolve(socket));
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
  const client = connect((server.address() as AddressInfo).port, '127.0.0.1');
  client.write('GET / HTTP/1.1\r\nhost: a\r\nupgrade: SPDY/3.1\r\nconnection: upgrade\r\n\r\n');
  const socket = await upgraded;
  socket.emit('timeout');
  expect(socket.destroyed).toBe(false);
  socket.destroy();
  client.destroy();
  await new Promise((resolve) => {
    server.close(resolve);
  });
});

it('sends a large response in full and respects backpressure', async () => {
  const { client, socket, response, stop } = await requested((each) => endInChunks(each, long), get);
  expect(response.writableEnded).toBe(false);
  expect(socket.writableLength).toBeLessThan(256 * 1024);
  let bytes = 0;
  await new Promise<void>((resolve) => {
    client.resume().on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > long.length) resolve();
    });
  });
  await stop();
});
