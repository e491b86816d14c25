import { createServer, type Http2Server, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { createServer as createTcpServer, type AddressInfo } from 'node:net';
import { VirtualClock } from '../../base/clock.ts';
import { until } from '../../base/testing/until.ts';
import { endpointPort } from './endpoints.ts';
import { MemberCalls } from './member-calls.ts';

let server: Http2Server;
const sessions: ServerHttp2Session[] = [];
const held: ServerHttp2Stream[] = [];
let pings = 0;

/** Responds to /x/answer, and never to /x/hold. */
beforeAll(async () => {
  server = createServer();
  server.on('session', (session) => {
    sessions.push(session);
    session.on('ping', () => pings++);
  });
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', () => undefined);
    stream.resume();
    if (headers[':path'] === '/x/hold') {
      held.push(stream);
      return;
    }
    stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
    stream.end(Buffer.from([0, 0, 0, 0, 1, 7]));
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
});
afterAll(async () => {
  for (const session of sessions) session.destroy();
  await new Promise((resolve) => server.close(resolve));
});

test('calls that time out together send one ping, and keep a connection that responds', async () => {
  const { port } = server.address() as AddressInfo;
  const clock = new VirtualClock();
  const member = new MemberCalls(new URL(`http://127.0.0.1:${port}`), port, undefined, clock);
  const call = (path: string): Promise<Buffer> =>
    member.call({ path, request: Buffer.alloc(0), timeoutMs: 1_000, signal: undefined });
  await clock.advanceAsync(1);
  const outcomes = Promise.allSettled([call('/x/hold'), call('/x/hold'), call('/x/hold')]);
  await until('the server has the calls', () => held.length === 3);
  await clock.advanceAsync(1_100);
  for (const outcome of await outcomes)
    expect(outcome).toMatchObject({ status: 'rejected', reason: { code: 'timeout', ambiguous: true } });
  await until('the server received a ping', () => pings > 0);
  expect(await call('/x/answer')).toEqual(Buffer.from([7]));
  await clock.advanceAsync(10_000);
  expect(await call('/x/answer')).toEqual(Buffer.from([7]));
  expect([sessions.length, pings]).toEqual([1, 1]);
  member.close();
  await expect(call('/x/answer')).rejects.toMatchObject({ code: 'cancelled', ambiguous: false });
});

test('a stream ends within 15 seconds when its member stops responding', async () => {
  const silent = createTcpServer((socket) => socket.on('error', () => undefined).resume());
  await new Promise<void>((resolve) => {
    silent.listen(0, '127.0.0.1', resolve);
  });
  const { port } = silent.address() as AddressInfo;
  const clock = new VirtualClock();
  const member = new MemberCalls(new URL(`http://127.0.0.1:${port}`), port, undefined, clock);
  const ended = jest.fn();
  await member.stream('/x/hold', { message: () => undefined, ended });
  await clock.advanceAsync(14_000);
  expect(ended).not.toHaveBeenCalled();
  await clock.advanceAsync(1_010);
  expect(ended.mock.calls).toEqual([['the member does not respond']]);
  member.close();
  await new Promise((resolve) => silent.close(resolve));
});

test.each([
  ['http://etcd:80', 80],
  ['https://etcd:443/', 443],
  ['[::1]:4001', 4001],
  ['https://etcd', 2379],
])('the port of %s is %i', (text, port) => {
  expect(endpointPort(text)).toBe(port);
});
