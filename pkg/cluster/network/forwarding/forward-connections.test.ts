import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { listen } from '../../../base/http/listen.ts';
import { forwardConnections } from './forward.ts';

const host = '127.0.0.1';
const servers: Server[] = [];

function serve(server: Server): Promise<number> {
  servers.push(server);
  return listen(server, { host, port: 0 });
}

afterEach(() => {
  for (const server of servers.splice(0)) server.close();
});

/** Returns a forwarder to a server that sends back what it gets. */
async function forwardToEcho(): Promise<{ readonly front: Server; readonly port: number }> {
  const echo = createServer({ allowHalfOpen: true }, (socket) => socket.on('error', () => undefined).pipe(socket));
  const echoPort = await serve(echo);
  const front = createServer();
  forwardConnections(front, () => [{ host, port: echoPort }]);
  return { front, port: await serve(front) };
}

test('parallel connections keep their data intact while their readers are slow', async () => {
  const { port } = await forwardToEcho();
  const exchange = async (): Promise<void> => {
    const sent = randomBytes(24 * 1024 * 1024);
    const chunks: Buffer[] = [];
    for await (const chunk of connect(port, host).end(sent)) {
      chunks.push(chunk as Buffer);
      await nextTurn();
    }
    expect(Buffer.concat(chunks).equals(sent)).toBe(true);
  };
  await Promise.all([exchange(), exchange(), exchange()]);
}, 60_000);

test('destroying the accepted socket closes the connection', async () => {
  const { front, port } = await forwardToEcho();
  const client = connect(port, host).resume();
  const [accepted] = (await once(front, 'connection')) as [Socket];
  accepted.destroy();
  await once(client, 'close');
  expect(client.readableEnded).toBe(true);
});

test('a closed server waits for its connections, and no longer', async () => {
  const { front, port } = await forwardToEcho();
  const client = connect(port, host);
  await once(front, 'connection');
  const onClosed = jest.fn();
  front.close(onClosed);
  client.write('hello');
  await once(client, 'data');
  expect(onClosed).not.toHaveBeenCalled();
  client.end();
  await once(front, 'close');
  expect(onClosed).toHaveBeenCalled();
});
