import { once } from 'node:events';
import { createServer as createPlain, type RequestListener, type Server } from 'node:http';
import { createServer as createTls } from 'node:https';
import { connect as connectPlain, type AddressInfo, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { connect as connectTls } from 'node:tls';
import { createCa } from '../pki/certificates.ts';
import { endInChunks } from './http-limits.ts';
import { serveInOrder } from './http-order.ts';

/** Much larger than the kernel's socket buffers. */
const large = Buffer.alloc(16 * 1024 * 1024, '.');
const get = (path: string, headers = ''): string => `GET ${path} HTTP/1.1\r\nhost: a\r\n${headers}\r\n`;
const post = (bytes: number): string =>
  `POST /count HTTP/1.1\r\nhost: a\r\ncontent-length: ${bytes}\r\n\r\n${'x'.repeat(bytes)}`;
const last = get('/last', 'connection: close\r\n');

describe.each(['http', 'https'])('over %s', (scheme) => {
  let server: Server;
  let client: Socket;
  let started: string[];

  const respond: RequestListener = (request, response) => {
    started.push(request.url ?? '');
    if (request.url === '/large') endInChunks(response, large);
    else if (request.url === '/watch') response.write('event');
    else if (request.url === '/count') void buffer(request).then(({ length }) => response.end(`<${length}>`));
    else response.end(`<${request.url}>`);
  };

  beforeEach(async () => {
    started = [];
    const { certPem, keyPem } = await createCa('test', Date.now(), Date.now() + 3_600_000);
    server = serveInOrder(
      scheme === 'http' ? createPlain(respond) : createTls({ cert: certPem, key: keyPem }, respond),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const place = { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
    client = scheme === 'http' ? connectPlain(place) : connectTls({ ...place, rejectUnauthorized: false });
  });
  afterEach(async () => {
    client.destroy();
    await once(server.close(), 'close');
  });

  /** Reads until the server closes the connection. Returns the short bodies, and the size of the large ones. */
  async function received(): Promise<readonly string[]> {
    // A repetition needs stack space for each character when V8 does not optimize the pattern, so it is bounded.
    const text = (await buffer(client)).toString();
    const parts: string[] = [];
    for (const { 0: part, index } of text.matchAll(/<[^>]*>|\.{2,4096}|(?<=\.)\./g)) {
      const continues = text[index - 1] === '.';
      parts.push(part.startsWith('.') ? String(part.length + (continues ? Number(parts.pop()) : 0)) : part);
    }
    return parts;
  }

  test('a request of several TLS records is served although the previous response has not drained', async () => {
    client.write(get('/large'));
    await once(server, 'request');
    client.write(post(60_000) + last);
    expect(await received()).toEqual([String(large.length), '<60000>', '</last>']);
  });

  test('large and small pipelined requests are all served, in order', async () => {
    const sizes = Array.from({ length: 300 }, (_, i) => (i % 10 === 0 ? 100_000 + i : i));
    client.write(get('/large') + sizes.map(post).join('') + get('/large') + last);
    const whole = String(large.length);
    expect(await received()).toEqual([whole, ...sizes.map((size) => `<${size}>`), whole, '</last>']);
  });

  test('a pipelined request does not start before its turn, nor after the client has disconnected', async () => {
    client.write(get('/watch') + get('/second'));
    const [, response] = await once(server, 'request');
    await once(client, 'data');
    client.destroy();
    await once(response as Duplex, 'close');
    await nextTurn();
    expect(started).toEqual(['/watch']);
  });

  test('the server stops reading while requests wait', async () => {
    client.write(get('/watch'));
    const [{ socket }] = (await once(server, 'request')) as [{ readonly socket: Socket }];
    const flood = get('/small').repeat(100_000);
    client.write(flood);
    for (let turn = 0; turn < 200; turn++) await nextTurn();
    expect(socket.bytesRead).toBeLessThan(flood.length / 4);
    socket.destroy();
    client.on('error', () => undefined);
  });

  test('a pipelined upgrade follows the earlier responses, and loses no data', async () => {
    server.on('upgrade', (_request, socket: Duplex, head: Buffer) => {
      let bytes = head.length;
      socket.on('data', (chunk: Buffer) => {
        bytes += chunk.length;
        if (bytes === 200_000) socket.end('<upgraded>');
      });
    });
    const upgrade = get('/', 'connection: upgrade\r\nupgrade: test\r\n');
    client.write(get('/large') + get('/second') + upgrade + 'x'.repeat(200_000));
    expect(await received()).toEqual([String(large.length), '</second>', '<upgraded>']);
  });
});
