import { once } from 'node:events';
import { must } from '../../base/assert.ts';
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

test('a response that waits only for promises shares its write with an earlier one', async () => {
  const server = new TestServer();
  let waitingCall: ServerCall | undefined;
  let write: jest.SpyInstance | undefined;
  const finishBoth = async (call: ServerCall) => {
    write = jest.spyOn(must(server.lastAccepted, 'a connection'), 'write');
    waitingCall?.finish(Buffer.from('the event'));
    for (let count = 0; count < 3; count++) await Promise.resolve();
    call.finish(Buffer.from('the response'));
  };
  await server.start({
    '/x.Y/watch': (call) => {
      waitingCall = call;
      return { message: () => undefined };
    },
    '/x.Y/put': (call) => ({ message: () => void setImmediate(() => void finishBoth(call)) }),
  });
  try {
    const client = server.client();
    await Promise.all(['watch', 'put'].map((method) => callServer(client, `/x.Y/${method}`, [framed('x')])));
    expect(String(write?.mock.calls[0][0])).toMatch(/the event.*the response/s);
  } finally {
    await server.stop();
  }
});
