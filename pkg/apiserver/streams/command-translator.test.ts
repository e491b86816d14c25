import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { WebSocket } from 'ws';
import { VirtualClock } from '../../base/clock.ts';
import { acceptWebSocket } from '../../base/http/web-socket.ts';
import { socketPair } from '../../base/testing/socket-pair.ts';
import { encodeData, encodeSynReply, HeaderBlockWriter } from '../../transport/spdy/frames.ts';
import { CommandTranslator } from './command-translator.ts';

const streamIds = { error: 1, stdin: 3, stdout: 5 };
const sockets: Socket[] = [];

afterEach(() => {
  for (const socket of sockets.splice(0)) socket.destroy();
});

/** Starts a command whose runtime replies to these streams, and then lets a minute pass. */
async function startCommand(acceptedIds: readonly number[]) {
  const [clientSocket, accepted] = await socketPair('TCP');
  const [backend, runtime] = await socketPair('TCP');
  for (const socket of [clientSocket, accepted, backend, runtime]) sockets.push(socket.on('error', () => undefined));
  const server = createServer();
  server.emit('connection', accepted);
  const client = new WebSocket('ws://localhost', { createConnection: () => clientSocket });
  const messages: Buffer[] = [];
  client.on('message', (message: Buffer) => messages.push(message));
  const status = once(client, 'close').then(() => JSON.parse(String(messages.at(-1)?.subarray(1))) as unknown);
  const [request] = (await once(server, 'upgrade')) as [IncomingMessage];
  const webSocket = await acceptWebSocket(request, accepted, Buffer.alloc(0), '');
  const clock = new VirtualClock(0);
  const upgraded = { kind: 'upgraded', socket: backend, head: Buffer.alloc(0), rawHeaders: [] } as const;
  const options = { command: ['cat'], container: 'c', stdin: true, stdout: true, stderr: false, tty: false };
  const { closed } = new CommandTranslator({ webSocket, socket: accepted }, upgraded, options, clock);

  const headers = new HeaderBlockWriter();
  runtime.resume().on('end', () => runtime.end());
  for (const id of acceptedIds) {
    runtime.write(encodeSynReply(id, headers.write({})));
    await once(backend, 'data');
  }
  clock.advance(60_000);
  return { runtime, status, closed };
}

test.each([[[]], [[streamIds.error, streamIds.stdout]]])(
  'a command fails if the runtime accepts only the streams %j',
  async (acceptedIds) => {
    const { status, closed } = await startCommand(acceptedIds);
    expect(await status).toMatchObject({ status: 'Failure', message: expect.stringContaining('has not responded') });
    await closed;
  },
);

test('a command whose streams were accepted may be silent for any time', async () => {
  const { runtime, status } = await startCommand(Object.values(streamIds));
  runtime.write(encodeData(streamIds.error, Buffer.from('{"status":"Success"}'), true));
  runtime.write(encodeData(streamIds.stdout, Buffer.alloc(0), true));
  expect(await status).toMatchObject({ status: 'Success' });
});
