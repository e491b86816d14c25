import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { duplexPair } from 'node:stream';
import { listen } from './http/listen.ts';
import { splice } from './splice.ts';

test('the response of a server that has reset the connection arrives, although the next write fails', async () => {
  const server = createServer();
  const port = await listen(server, { host: '127.0.0.1', port: 0 });
  const upstream = connect(port, '127.0.0.1');
  const [[accepted]] = (await Promise.all([once(server, 'connection'), once(upstream, 'connect')])) as [[Socket], []];
  const [client, front] = duplexPair();
  let response = '';
  client.on('data', (chunk: Buffer) => (response += chunk.toString()));
  const spliced = splice(front, upstream);
  await new Promise(setImmediate);

  // These happen in one turn of the event loop, so the write comes before any read.
  accepted.write('exit code 3');
  accepted.resetAndDestroy();
  upstream.write('more input');

  await spliced;
  expect(response).toBe('exit code 3');
  expect(front.writableEnded).toBe(false);
  server.close();
});

test("both sides send small writes without waiting for Nagle's algorithm", async () => {
  const sides = [duplexPair()[0], duplexPair()[0]] as const;
  const spies = sides.map((side) => Object.assign(side, { setNoDelay: jest.fn() }).setNoDelay);
  const spliced = splice(...sides);
  for (const setNoDelay of spies) expect(setNoDelay).toHaveBeenCalledWith(true);
  for (const side of sides) side.destroy();
  await spliced;
});
