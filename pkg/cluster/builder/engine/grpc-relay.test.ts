import { once } from 'node:events';
import { connect as connectHttp2, createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { listen } from '../../../base/http/listen.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { relayGrpc } from './grpc-relay.ts';

/** The second stays half open, like the socket of an HTTP server. */
async function socketPair(): Promise<readonly [Socket, Socket]> {
  const file = path.join(temporaryDirectory('relay-'), 'socket');
  const server = createServer({ allowHalfOpen: true });
  await listen(server, { path: file });
  const client = connect(file);
  const [accepted] = (await once(server, 'connection')) as [Socket];
  server.close();
  return [client, accepted];
}

function echo(stream: ServerHttp2Stream): void {
  stream.respond({}, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' })).pipe(stream);
}

test('a call fails with its hook, and the relay ends when the caller exits without a word', async () => {
  const [clientSocket, caller] = await socketPair();
  const [serverSocket, callee] = await socketPair();
  createHttp2Server().on('stream', echo).emit('connection', serverSocket);
  const relaying = relayGrpc(caller, callee, () => ({ beforeSuccess: () => Promise.reject(new Error('no node')) }));
  const client = connectHttp2('http://localhost', { createConnection: () => clientSocket });
  const call = client.request({ ':method': 'POST' }).end('message').resume();
  const [trailers] = (await once(call, 'trailers')) as [object];
  expect(trailers).toMatchObject({ 'grpc-status': '2', 'grpc-message': 'no%20node' });
  await once(call, 'close');

  clientSocket.destroy();
  await relaying;
  expect(callee.destroyed).toBe(true);
});
