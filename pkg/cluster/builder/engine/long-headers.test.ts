import { once } from 'node:events';
import { connect as connectHttp2, createServer, type ServerHttp2Stream } from 'node:http2';
import { connect } from 'node:net';
import path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { listen } from '../../../base/http/listen.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { buildKitSessionOptions } from './grpc-relay.ts';
import { withoutLongHeaders } from './long-headers.ts';

test('a long status keeps both ends of its message, and the connection stays usable', async () => {
  const directory = temporaryDirectory('headers-');
  const socket = path.join(directory, 'socket');
  const filler = 'x'.repeat(200_000);
  const server = createServer(buildKitSessionOptions).on('stream', (stream: ServerHttp2Stream) => {
    const trailers = { 'grpc-status': '2', 'grpc-message': `first${filler}last`, 'grpc-status-details-bin': filler };
    stream.respond({}, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers(trailers)).end(filler);
  });
  await listen(server, { path: socket });
  const connection = await withoutLongHeaders(connect(socket), directory);
  const client = connectHttp2('http://localhost', { createConnection: () => connection });

  for (let round = 0; round < 2; round++) {
    const call = client.request();
    const [[trailers], body] = await Promise.all([once(call, 'trailers') as Promise<[object]>, buffer(call)]);
    expect(body).toHaveLength(filler.length);
    expect(Object.keys(trailers)).toEqual(['grpc-status', 'grpc-message']);
    expect(trailers).toHaveProperty('grpc-message', expect.stringMatching(/^firstx+\.\.\.x+last$/));
  }
  client.close();
  server.close();
  await once(server, 'close');
});
