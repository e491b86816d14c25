import { randomBytes } from 'node:crypto';
import type { CallHandler } from './grpc-server.ts';
import type { ServerCall } from './server-call.ts';
import { callServer, framed, TestServer } from './test-server.ts';

let server: TestServer;
beforeEach(() => {
  server = new TestServer();
});
afterEach(async () => {
  await server.stop();
});

const echo: CallHandler = (call) => ({ message: (bytes) => call.write(bytes), end: () => call.finish() });

it('reassembles messages from chunks of any size', async () => {
  const received: string[] = [];
  await server.start({
    '/x.Y/Z': (call) => ({
      message: (bytes) => {
        received.push(bytes.toString());
      },
      end: () => call.finish(Buffer.from('done')),
    }),
  });
  const all = Buffer.concat([framed('one'), framed(''), framed('three')]);
  const response = await callServer(server.client(), '/x.Y/Z', [
    all.subarray(0, 2),
    all.subarray(2, 7),
    all.subarray(7, 15),
    all.subarray(15),
  ]);
  expect(received).toEqual(['one', '', 'three']);
  expect(response).toEqual({ code: '0', details: '', body: framed('done') });
});

it('transfers more than a flow-control window, in both directions, on several streams of one connection', async () => {
  await server.start({ '/x.Y/Z': echo });
  const client = server.client({ initialWindowSize: 1000 });
  const messages = Array.from({ length: 5 }, (_, i) => framed(randomBytes(300_000 + i * 100_000)));
  const responses = await Promise.all(messages.map((message) => callServer(client, '/x.Y/Z', [message])));
  responses.forEach(({ code, body }, i) => {
    expect(code).toBe('0');
    expect(body.equals(messages[i] as Buffer)).toBe(true);
  });
});

it('calls `sent` for every message in the order of writing, and `closed` once', async () => {
  const gone: number[] = [];
  let closings = 0;
  await server.start({
    '/x.Y/Z': (call) => ({
      message: () => {
        for (const n of [1, 2, 3]) call.write(Buffer.from(String(n)), () => gone.push(n));
      },
      end: () => {
        setImmediate(() => call.finish());
      },
      closed: () => {
        closings++;
      },
    }),
  });
  const response = await callServer(server.client(), '/x.Y/Z', [framed('go')]);
  expect(response.body).toEqual(Buffer.concat(['1', '2', '3'].map(framed)));
  expect(response.code).toBe('0');
  expect(gone).toEqual([1, 2, 3]);
  expect(closings).toBe(1);
});

it('fails with a status before and after the first message', async () => {
  await server.start({
    '/x.Y/Z': (call) => ({
      message: (bytes) => {
        if (bytes.toString() === 'late') call.write(Buffer.from('first'));
        call.fail(5, 'no such lease: 100 % é');
      },
    }),
  });
  const rejection = { code: '5', details: 'no such lease: 100 %25 %C3%A9' };
  const client = server.client();
  expect(await callServer(client, '/x.Y/Z', [framed('early')])).toEqual({ ...rejection, body: Buffer.alloc(0) });
  expect(await callServer(client, '/x.Y/Z', [framed('late')])).toEqual({ ...rejection, body: framed('first') });
});

it('keeps a message that begins or ends with a space', async () => {
  await server.start({ '/x.Y/Z': (call) => ({ message: () => call.fail(14, ' cannot connect. Note: ') }) });
  const { details } = await callServer(server.client(), '/x.Y/Z', [framed('go')]);
  expect(details).toBe('%20cannot connect. Note:%20');
});

it('decodes binary metadata', async () => {
  const received: (string | undefined)[] = [];
  await server.start({
    '/x.Y/Z': (call) => ({
      message: () => {
        received.push(call.header('trace-bin'), call.header('plain'));
        call.finish();
      },
    }),
  });
  await callServer(server.client(), '/x.Y/Z', [framed('')], {
    'trace-bin': Buffer.from([0, 200, 255]).toString('base64').replace(/=+$/, ''),
    plain: 'AMj/',
  });
  expect(received).toEqual(['\u0000\u00c8\u00ff', 'AMj/']);
});

it('reports an unknown service, method or encoding', async () => {
  await server.start({ '/x.Y/Z': echo });
  const client = server.client();
  expect(await callServer(client, '/x.Y/Other', [])).toMatchObject({
    code: '12',
    details: 'unknown method Other for service x.Y',
  });
  expect(await callServer(client, '/no.Such/Z', [])).toMatchObject({ code: '12', details: 'unknown service no.Such' });
  expect(await callServer(client, '/x.Y/Z', [framed('a')], { 'grpc-encoding': 'gzip' })).toMatchObject({ code: '12' });
  const page = client.request({ ':path': '/health' });
  const status = await new Promise((resolve) => {
    page.on('response', (headers) => resolve(headers[':status']));
  });
  expect(status).toBe(415);
});

it('rejects oversized or compressed messages, and keeps the connection', async () => {
  await server.stop();
  server = new TestServer({ messageBytesMax: 1000 });
  await server.start({ '/x.Y/Z': echo });
  const client = server.client();
  expect(await callServer(client, '/x.Y/Z', [framed('x'.repeat(1001)), framed('y'.repeat(100_000))])).toMatchObject({
    code: '8',
    details: 'grpc: received message larger than max (1001 vs. 1000)',
  });
  const compressed = framed('x');
  compressed[0] = 1;
  expect(await callServer(client, '/x.Y/Z', [compressed])).toMatchObject({ code: '13' });
  expect(await callServer(client, '/x.Y/Z', [framed('x')])).toMatchObject({ code: '0', body: framed('x') });
});

it('applies back-pressure while messages are not processed', async () => {
  let taken = 0;
  let release: () => void = () => undefined;
  const gate = new Promise<void>((resolve) => {
    release = resolve;
  });
  await server.start({
    '/x.Y/Z': (call) => ({
      message: () => {
        taken++;
        return gate;
      },
      end: () => call.finish(),
    }),
  });
  const answered = callServer(server.client(), '/x.Y/Z', [
    Buffer.concat(Array.from({ length: 100 }, () => framed('x'.repeat(5000)))),
  ]);
  while (taken < 12) await new Promise(setImmediate);
  await new Promise((resolve) => {
    setTimeout(resolve, 50);
  });
  expect(taken).toBeLessThan(20);
  release();
  expect((await answered).code).toBe('0');
  expect(taken).toBe(100);
});

it('finishes open calls after GOAWAY, and accepts no new ones', async () => {
  let started: (call: ServerCall) => void = () => undefined;
  const underWay = new Promise<ServerCall>((resolve) => {
    started = resolve;
  });
  await server.start({ '/x.Y/Z': (call) => ({ message: () => started(call) }) });
  const client = server.client();
  const first = callServer(client, '/x.Y/Z', [framed('a')]);
  const call = await underWay;
  const gone = new Promise((resolve) => {
    client.on('goaway', resolve);
  });
  const closed = new Promise((resolve) => {
    client.on('close', resolve);
  });
  server.grpc.leave();
  await gone;
  call.finish(Buffer.from('late'));
  expect(await first).toMatchObject({ code: '0', body: framed('late') });
  await closed;
});

it('closes the calls of a client that disconnects', async () => {
  let over: () => void = () => undefined;
  const closed = new Promise<void>((resolve) => {
    over = resolve;
  });
  await server.start({ '/x.Y/Z': () => ({ message: () => undefined, closed: over }) });
  const client = server.client();
  client.on('connect', () => {
    const stream = client.request({ ':method': 'POST', ':path': '/x.Y/Z', 'content-type': 'application/grpc' });
    stream.on('error', () => undefined);
    stream.write(framed('a'), () => client.destroy());
  });
  await closed;
});

it('releases a handler that is blocked on a send when the client cancels', async () => {
  let resolved: () => void = () => undefined;
  const sent = new Promise<void>((resolve) => {
    resolved = resolve;
  });
  await server.start({
    '/x.Y/Z': (call) => ({
      message: () => {
        void call.send(Buffer.alloc(1000)).then(resolved);
      },
    }),
  });
  // The client reads none of the response.
  const stream = server.client({ initialWindowSize: 0 }).request({
    ':method': 'POST',
    ':path': '/x.Y/Z',
    'content-type': 'application/grpc',
  });
  stream.on('error', () => undefined);
  stream.on('response', () => stream.close(8));
  stream.write(framed('a'));
  await sent;
});
