import { once } from 'node:events';
import type { ServerCall } from '../grpc/server-call.ts';
import { callServer, framed, TestServer } from '../grpc/test-server.ts';
import { defaults } from './frames.ts';

const large = Buffer.alloc(4 * 1024 * 1024);
const wideWindowBytes = 2 ** 30;

test.each([
  ['the socket', wideWindowBytes],
  ["the connection's window", defaults.windowBytes],
])('a small response overtakes large ones that fill %s', async (_limit, connectionWindowBytes) => {
  const server = new TestServer();
  const largeCalls: ServerCall[] = [];
  await server.start({
    '/x.Y/large': (call) => {
      largeCalls.push(call);
      return { message: () => undefined };
    },
    '/x.Y/small': (call) => ({
      message: (bytes) => {
        for (const largeCall of largeCalls) largeCall.finish(large);
        call.finish(bytes);
      },
    }),
  });
  try {
    const client = server.client({ initialWindowSize: wideWindowBytes });
    await once(client, 'connect');
    client.setLocalWindowSize(connectionWindowBytes);
    const completedBytes: number[] = [];
    await Promise.all(
      ['large', 'large', 'small'].map(async (method) => {
        const { body } = await callServer(client, `/x.Y/${method}`, [framed('x')]);
        completedBytes.push(body.length);
      }),
    );
    expect(completedBytes).toEqual([framed('x').length, framed(large).length, framed(large).length]);
  } finally {
    await server.stop();
  }
});
