import * as fc from 'fast-check';
import { sweepSize } from '../../base/testing/sweep-size.ts';
import { callServer, framed, TestServer } from '../grpc/test-server.ts';

const preface = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');
const types = {
  data: 0,
  headers: 1,
  priority: 2,
  resetStream: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
};

function frame(type: number, flags: number, stream: number, payload: Buffer = Buffer.alloc(0)): Buffer {
  const header = Buffer.alloc(9);
  header.writeUIntBE(payload.length, 0, 3);
  header[3] = type;
  header[4] = flags;
  header.writeUInt32BE(stream, 5);
  return Buffer.concat([header, payload]);
}
/** :method POST, :scheme http, :path /x.Y/Z, content-type application/grpc. */
const request = Buffer.concat([
  Buffer.from([0x83, 0x86, 0x04, 6]),
  Buffer.from('/x.Y/Z'),
  Buffer.from([0x0f, 0x10, 16]),
  Buffer.from('application/grpc'),
]);

let server: TestServer;
beforeAll(async () => {
  server = new TestServer();
  await server.start({ '/x.Y/Z': (call) => ({ message: (bytes) => call.write(bytes), end: () => call.finish() }) });
});
afterAll(async () => {
  await server.stop();
});

/**
 * Sends the frames and returns the error code of the GOAWAY, or undefined if the connection still acknowledges a ping.
 */
async function rejectionOf(...frames: readonly Buffer[]): Promise<number | undefined> {
  const socket = server.socket();
  socket.write(
    Buffer.concat([preface, frame(types.settings, 0, 0), ...frames, frame(types.ping, 0, 0, Buffer.from('are you?'))]),
  );
  let received: Buffer = Buffer.alloc(0);
  for await (const chunk of socket) {
    received = Buffer.concat([received, chunk as Buffer]);
    for (
      let at = 0;
      at + 9 <= received.length && at + 9 + received.readUIntBE(at, 3) <= received.length;
      at += 9 + received.readUIntBE(at, 3)
    ) {
      if (received[at + 3] === types.goAway) return received.readUInt32BE(at + 13);
      if (received[at + 3] === types.ping) return undefined;
    }
  }
  throw new Error('the connection ended without GOAWAY');
}

const codes = { protocol: 1, flowControl: 3, streamClosed: 5, frameSize: 6, compression: 9, calm: 11 };

it.each<[string, number | undefined, Buffer[]]>([
  ['a request in one frame', undefined, [frame(types.headers, 5, 1, request)]],
  [
    'a request in three, with priority and padding',
    undefined,
    [
      frame(
        types.headers,
        0x29,
        1,
        Buffer.concat([Buffer.from([3]), Buffer.alloc(5), request.subarray(0, 4), Buffer.alloc(3)]),
      ),
      frame(types.continuation, 0, 1, request.subarray(4, 9)),
      frame(types.continuation, 4, 1, request.subarray(9)),
    ],
  ],
  ['unknown frame types', undefined, [frame(77, 0, 0, Buffer.alloc(10)), frame(types.priority, 0, 3, Buffer.alloc(5))]],
  [
    'data for a call that was reset',
    undefined,
    [
      frame(types.headers, 4, 1, request),
      frame(types.resetStream, 0, 1, Buffer.alloc(4)),
      frame(types.data, 0, 1, Buffer.alloc(10)),
    ],
  ],
  ['data for a call that was never opened', codes.protocol, [frame(types.data, 0, 1, Buffer.alloc(1))]],
  [
    'data after the end',
    codes.streamClosed,
    [
      frame(types.headers, 4, 1, request),
      frame(types.data, 0, 1, framed('a')),
      frame(types.data, 1, 1),
      frame(types.data, 0, 1, framed('a')),
    ],
  ],
  ["a stream of the server's", codes.protocol, [frame(types.headers, 5, 2, request)]],
  ['a push', codes.protocol, [frame(types.pushPromise, 4, 1, Buffer.alloc(4))]],
  ['headers that are never finished', codes.protocol, [frame(types.headers, 0, 1, request), frame(types.data, 0, 1)]],
  [
    'headers without end',
    codes.calm,
    [
      frame(types.headers, 0, 1),
      ...Array.from({ length: 5 }, () => frame(types.continuation, 0, 1, Buffer.alloc(16_000))),
    ],
  ],
  [
    'endless empty header frames',
    codes.calm,
    [frame(types.headers, 0, 1), ...Array.from({ length: 70_000 }, () => frame(types.continuation, 0, 1))],
  ],
  [
    'headers that decode to too many bytes',
    codes.calm,
    [
      frame(
        types.headers,
        4,
        1,
        Buffer.concat([
          Buffer.from([0x40, 1, 0x78, 0x7f, 0xd1, 0x0e]),
          Buffer.alloc(2000, 'y'),
          Buffer.alloc(100, 0xbe),
        ]),
      ),
    ],
  ],
  ['an index beyond the header table', codes.compression, [frame(types.headers, 5, 1, Buffer.from([0xff, 0x20]))]],
  ['a header table beyond the limit', codes.compression, [frame(types.headers, 5, 1, Buffer.from([0x3f, 0xff, 0x7f]))]],
  ['more padding than payload', codes.protocol, [frame(types.headers, 0x0d, 1, Buffer.from([9, 1]))]],
  ['a window update of 0', codes.protocol, [frame(types.windowUpdate, 0, 0, Buffer.alloc(4))]],
  [
    'a window beyond 2^31 - 1',
    codes.flowControl,
    [frame(types.windowUpdate, 0, 0, Buffer.from([0x7f, 0xff, 0xff, 0xff]))],
  ],
  ['truncated settings', codes.frameSize, [frame(types.settings, 0, 0, Buffer.alloc(5))]],
  ['RFC 9113 6.5: settings on a stream', codes.protocol, [frame(types.settings, 0, 1)]],
  ['6.5: an acknowledgement with a payload', codes.frameSize, [frame(types.settings, 1, 0, Buffer.alloc(6))]],
  ['6.5.2: ENABLE_PUSH of 2', codes.protocol, [frame(types.settings, 0, 0, Buffer.from([0, 2, 0, 0, 0, 2]))]],
  [
    'settings with more entries than there are kinds',
    codes.protocol,
    [
      frame(
        types.settings,
        0,
        0,
        Buffer.concat(Array.from({ length: 101 }, (_, i) => Buffer.from([9, i, 0, 0, 0, 0]))),
      ),
    ],
  ],
  [
    'the same setting twice',
    codes.protocol,
    [frame(types.settings, 0, 0, Buffer.from([0, 4, 0, 0, 0, 0, 0, 4, 0, 0, 0, 1]))],
  ],
  [
    '6.9.2: settings that lift the window of a stream beyond 2^31 - 1',
    codes.flowControl,
    [
      frame(types.headers, 4, 1, request),
      frame(types.windowUpdate, 0, 1, Buffer.from([0x7f, 0, 0, 0])),
      frame(types.settings, 0, 0, Buffer.from([0, 4, 0x7f, 0, 0, 0])),
    ],
  ],
  ['6.7: a ping on a stream', codes.protocol, [frame(types.ping, 0, 1, Buffer.alloc(8))]],
  ['6.8: a GOAWAY on a stream', codes.protocol, [frame(types.goAway, 0, 1, Buffer.alloc(8))]],
  ['6.2: headers on stream 0', codes.protocol, [frame(types.headers, 5, 0, request)]],
  [
    '6.4: a reset of three bytes',
    codes.frameSize,
    [frame(types.headers, 4, 1, request), frame(types.resetStream, 0, 1, Buffer.alloc(3))],
  ],
  ['6.3: a priority of four bytes', codes.frameSize, [frame(types.priority, 0, 1, Buffer.alloc(4))]],
  ['a stream that depends on itself', codes.protocol, [frame(types.priority, 0, 1, Buffer.from([0, 0, 0, 1, 0]))]],
  [
    '5.1.1: a request on a number that was passed over',
    codes.protocol,
    [frame(types.headers, 5, 5, request), frame(types.headers, 5, 3, request)],
  ],
  [
    'RFC 7541 4.2: a table size update after a header',
    codes.compression,
    [frame(types.headers, 5, 1, Buffer.concat([request, Buffer.from([0x20])]))],
  ],
])('%s', async (_, code, frames) => {
  expect(await rejectionOf(...frames)).toBe(code);
});

it('RFC 9113 3.4: requires SETTINGS as the first frame', async () => {
  const socket = server.socket();
  socket.write(Buffer.concat([preface, frame(types.ping, 0, 0, Buffer.alloc(8))]));
  const received: Buffer[] = [];
  for await (const chunk of socket) received.push(chunk as Buffer);
  expect(Buffer.concat(received).includes('the first frame must be SETTINGS')).toBe(true);
});

/** Returns the first `count` frames of the response, without SETTINGS and WINDOW_UPDATE. */
async function framesAfter(count: number, ...frames: readonly Buffer[]): Promise<readonly string[]> {
  const socket = server.socket();
  socket.write(Buffer.concat([preface, frame(types.settings, 0, 0), ...frames]));
  let received: Buffer = Buffer.alloc(0);
  for await (const chunk of socket) {
    received = Buffer.concat([received, chunk as Buffer]);
    const seen: string[] = [];
    for (
      let at = 0;
      at + 9 <= received.length && at + 9 + received.readUIntBE(at, 3) <= received.length;
      at += 9 + received.readUIntBE(at, 3)
    ) {
      const type = Object.entries(types).find(([, value]) => value === received[at + 3])?.[0] ?? '';
      const first = type === 'resetStream' ? ` ${received.readUInt32BE(at + 9)}` : '';
      if (!['settings', 'windowUpdate'].includes(type))
        seen.push(`${type} of ${received.readUInt32BE(at + 5)}${first}`);
      if (seen.length === count || type === 'goAway') return seen;
    }
  }
  return ['closed'];
}
const text = (value: string): Buffer => Buffer.concat([Buffer.from([value.length]), Buffer.from(value)]);
const field = (name: string, value: string): Buffer => Buffer.concat([Buffer.from([0]), text(name), text(value)]);

it.each<[string, Buffer]>([
  ['8.2.1: a name with upper-case letters', Buffer.concat([request, field('X-Any', 'a')])],
  ['8.2.1: a name with a colon', Buffer.concat([request, field('x:any', 'a')])],
  ['8.2.1: a value with a line break', Buffer.concat([request, field('x-any', 'a\r\nx-other: b')])],
  ['8.2.1: a value with a NUL', Buffer.concat([request, field('x-any', 'a\0b')])],
  ['8.2.1: a value that begins with a space', Buffer.concat([request, field('x-any', ' a')])],
  ['8.2.1: a value that ends with a tab', Buffer.concat([request, field('x-any', 'a\t')])],
  ['8.2.2: a field of HTTP/1 connections', Buffer.concat([request, field('connection', 'close')])],
  ['8.2.2: te with another value than trailers', Buffer.concat([request, field('te', 'gzip')])],
  ['8.3: a pseudo-header after the others', Buffer.concat([request, field(':authority', 'a')])],
  ['8.3: an unknown pseudo-header', Buffer.concat([field(':any', 'a'), request])],
  ['8.3.1: no path', request.subarray(0, 2)],
  ['8.3.1: two methods', Buffer.concat([Buffer.from([0x83]), request])],
])('resets only the stream of a malformed request: %s', async (_, block) => {
  const answered = await framesAfter(2, frame(types.headers, 5, 1, block), frame(types.headers, 5, 3, request));
  expect(answered).toEqual(['resetStream of 1 1', 'headers of 3']);
});

it.each<[string, number, Buffer[]]>([
  ['5.1: headers after the end', 5, [frame(types.headers, 5, 1, request), frame(types.headers, 5, 1, request)]],
  [
    '8.3: trailers with a pseudo-header',
    1,
    [frame(types.headers, 4, 1, request), frame(types.headers, 5, 1, field(':path', '/'))],
  ],
  ['8.1: trailers that do not end the stream', 1, [frame(types.headers, 4, 1, request), frame(types.headers, 4, 1)]],
  [
    '6.9.1: a window of the stream beyond 2^31 - 1',
    3,
    [frame(types.headers, 4, 1, request), frame(types.windowUpdate, 0, 1, Buffer.from([0x7f, 0xff, 0xff, 0xff]))],
  ],
  [
    '5.1: data after a reset',
    5,
    [
      frame(types.headers, 4, 1, request),
      frame(types.resetStream, 0, 1, Buffer.alloc(4)),
      frame(types.data, 0, 1, Buffer.alloc(1)),
    ],
  ],
])('resets only the stream: %s', async (_, code, frames) => {
  const answered = await framesAfter(2, ...frames, frame(types.headers, 5, 3, request));
  expect(answered).toEqual(expect.arrayContaining([`resetStream of 1 ${code}`, 'headers of 3']));
});

it('RFC 7541 4.2: sends a table size update when the client lowers the limit', async () => {
  for (const headerTableSize of [0, 1024, 65_536]) {
    const client = server.client({ headerTableSize });
    for (const word of ['first', 'second'])
      expect(await callServer(client, '/x.Y/Z', [framed(word)])).toMatchObject({ code: '0', body: framed(word) });
  }
});

it('6.9: disconnects a client that exceeds the window of its stream', async () => {
  const other = new TestServer();
  let taken = 0;
  await other.start({
    '/x.Y/Z': () => ({
      message: (bytes) => {
        taken += bytes.length;
        return new Promise(() => undefined);
      },
    }),
  });
  const socket = other.socket();
  socket.write(Buffer.concat([preface, frame(types.settings, 0, 0), frame(types.headers, 4, 1, request)]));
  const closed = new Promise((resolve) => {
    socket.on('close', resolve);
  });
  socket.resume();
  for (let i = 0; i < 200 && socket.writable; i++) socket.write(frame(types.data, 0, 1, framed(Buffer.alloc(16_000))));
  await closed;
  await other.stop();
  expect(taken).toBeLessThanOrEqual(65_535);
});

it.each([
  ['cancels them', frame(types.resetStream, 0, 0, Buffer.from([0, 0, 0, 8]))],
  ['grants them more than a window', frame(types.windowUpdate, 0, 0, Buffer.from([0x7f, 255, 255, 255]))],
  ['continues them with headers that are not trailers', frame(types.headers, 4, 0, request)],
])('rejects requests beyond four times the limit within a second when the client %s', async (_, ending) => {
  const other = new TestServer({ streamsMax: 10 });
  let started = 0;
  await other.start({
    '/x.Y/Z': () => {
      started += 1;
      return { message: () => undefined };
    },
  });
  const socket = other.socket();
  const rapid = Array.from({ length: 500 }, (_row, i) => {
    const end = Buffer.from(ending);
    end.writeUInt32BE(2 * i + 1, 5);
    return Buffer.concat([frame(types.headers, 4, 2 * i + 1, request), end]);
  });
  socket.write(
    Buffer.concat([preface, frame(types.settings, 0, 0), ...rapid, frame(types.ping, 0, 0, Buffer.from('are you?'))]),
  );
  for await (const chunk of socket) if ((chunk as Buffer).includes('are you?')) break;
  await other.stop();
  expect(started).toBe(40);
});

it('6.8: closes the connection of a client that sent GOAWAY once its calls have completed', async () => {
  const socket = server.socket();
  socket.write(
    Buffer.concat([
      preface,
      frame(types.settings, 0, 0),
      frame(types.headers, 4, 1, request),
      frame(types.goAway, 0, 0, Buffer.alloc(8)),
    ]),
  );
  setTimeout(() => socket.write(frame(types.data, 1, 1, framed('last'))), 20);
  const received: Buffer[] = [];
  for await (const chunk of socket) received.push(chunk as Buffer);
  expect(Buffer.concat(received).includes(framed('last'))).toBe(true);
});

it('rejects an oversized frame before it has fully arrived', async () => {
  expect(await rejectionOf(Buffer.from([0x00, 0x40, 0x01, 0, 0, 0, 0, 0, 1]))).toBe(codes.frameSize);
});

it('decodes the headers of the Node client, with every character', async () => {
  const seen: (string | undefined)[] = [];
  const other = new TestServer();
  await other.start({
    '/x.Y/Z': (call) => ({
      message: () => {
        seen.push(call.header('x-any'));
        call.finish();
      },
    }),
  });
  const client = other.client();
  const printed = [
    Array.from({ length: 95 }, (_, i) => String.fromCharCode(32 + i))
      .join('')
      .trim(),
    'aeiost 0123',
    ...(await fc.sample(
      fc.string({
        unit: fc.integer({ min: 33, max: 126 }).map((code) => String.fromCharCode(code)),
        minLength: 1,
        maxLength: 300,
      }),
      { numRuns: 300 },
    )),
  ];
  for (const text of printed) await callServer(client, '/x.Y/Z', [framed('')], { 'x-any': text });
  await other.stop();
  expect(seen).toEqual(printed);
});

it('survives random frames', async () => {
  const anyFrame = fc
    .tuple(
      fc.integer({ min: 0, max: 10 }),
      fc.integer({ min: 0, max: 255 }),
      fc.integer({ min: 0, max: 9 }),
      fc.uint8Array({ maxLength: 60 }),
    )
    .map(([type, flags, stream, payload]) => frame(type, flags, stream, Buffer.from(payload)));
  await fc.assert(
    fc.property(fc.array(anyFrame, { maxLength: 12 }), async (frames) => {
      const socket = server.socket();
      const closed = new Promise((resolve) => {
        socket.on('close', resolve);
      });
      socket.resume();
      socket.end(Buffer.concat([preface, frame(types.headers, 4, 1, request), ...frames]));
      await closed;
    }),
    { numRuns: sweepSize({ quick: 75, full: 300 }) },
  );
  expect(await callServer(server.client(), '/x.Y/Z', [framed('still here')])).toMatchObject({
    code: '0',
    body: framed('still here'),
  });
});
