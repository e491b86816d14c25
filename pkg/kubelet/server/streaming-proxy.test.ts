import { once } from 'node:events';
import { createServer } from 'node:net';
import { Duplex } from 'node:stream';
import { freePort } from '../../base/testing/free-ports.ts';
import { stub } from '../../base/testing/stub.ts';
import { until } from '../../base/testing/until.ts';
import { settled } from '../../client/testing/virtual-time.ts';
import { passThrough } from './streaming-proxy.ts';

const runtime = createServer((socket) => socket.on('error', () => undefined).pipe(socket));
let target: URL;

beforeAll(async () => {
  const port = await freePort();
  await once(runtime.listen(port, '127.0.0.1'), 'listening');
  target = new URL(`http://127.0.0.1:${port}/exec/token?a=b`);
});
afterAll(() => void runtime.close());

function upgrade(encoding: string, head: string) {
  const echoed: string[] = [];
  const client = new Duplex({
    read: () => undefined,
    write(chunk, _encoding, done) {
      echoed.push(String(chunk));
      done();
    },
  });
  const rawHeaders = ['Host', 'w1', 'Authorization', 'Bearer secret', 'Upgrade', 'SPDY/3.1'];
  const request = { method: 'POST', rawHeaders, headers: { 'transfer-encoding': encoding } };
  return { client, echoed, connected: passThrough(stub(request), client, Buffer.from(head), target) };
}

test.each([
  ['no body', '', ['first']],
  ['an empty body', 'chunked', ['0\r\n\r\nfirst']],
  ['an empty body that arrives in pieces', 'chunked', ['', '0\r\n', '\r\nfirst']],
])('forwards an upgrade with %s, without its credentials', async (_, encoding, [head = '', ...pieces]) => {
  const { client, echoed, connected } = upgrade(encoding, head);
  for (const piece of pieces) {
    client.push(piece);
    await settled();
  }
  await connected;
  client.push(' last');
  await until(() => echoed.join('').endsWith('last'));
  client.destroy();
  expect(echoed.join('')).toBe(
    `POST /exec/token?a=b HTTP/1.1\r\nHost: ${target.host}\r\nUpgrade: SPDY/3.1\r\n\r\nfirst last`,
  );
});

test('rejects an upgrade with a body', async () => {
  await expect(upgrade('chunked', '1\r\na\r\n').connected).rejects.toThrow('must not have a body');
});

test('gives up on a client that disconnects', async () => {
  const { client, connected } = upgrade('chunked', '0');
  client.destroy();
  await expect(connected).rejects.toThrow('the client disconnected');
});
