import { constants, createServer, type Http2Server, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { connect, type AddressInfo } from 'node:net';
import type { CallOutcome } from './client-call.ts';
import { GrpcConnection } from './grpc-connection.ts';
import { framed, TestServer } from './test-server.ts';

type Responder = (stream: ServerHttp2Stream, body: Buffer) => void;

/** Node's HTTP/2 server, as an independent implementation. */
class NodeServer {
  readonly server: Http2Server;
  readonly sessions: ServerHttp2Session[] = [];
  constructor(response: Responder, settings: { readonly maxConcurrentStreams?: number } = {}) {
    this.server = createServer({ settings: { initialWindowSize: 20_000, ...settings } });
    this.server.on('session', (session) => this.sessions.push(session));
    this.server.on('stream', (stream: ServerHttp2Stream) => {
      const chunks: Buffer[] = [];
      stream.on('error', () => undefined);
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('end', () => response(stream, Buffer.concat(chunks)));
    });
  }
  async start(): Promise<number> {
    await new Promise<void>((resolve) => {
      this.server.listen(0, '127.0.0.1', resolve);
    });
    return (this.server.address() as AddressInfo).port;
  }
  async stop(): Promise<void> {
    for (const session of this.sessions) session.destroy();
    await new Promise((resolve) => {
      this.server.close(resolve);
    });
  }
}

function reply(stream: ServerHttp2Stream, body: Buffer, status: Readonly<Record<string, string>>): void {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc', custom: 'indexed' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers(status));
  stream.end(body);
}
const echo: Responder = (stream, body) => reply(stream, body, { 'grpc-status': '0' });

const ended: string[] = [];
function dial(port: number): GrpcConnection {
  return new GrpcConnection(connect(port, '127.0.0.1'), {
    origin: { scheme: 'http', authority: `127.0.0.1:${port}` },
    metadata: { hasleader: 'true' },
    onEnd: (reason) => ended.push(reason),
  });
}
function request(connection: GrpcConnection, message: string | Buffer, path = '/x.Y/Z'): Promise<CallOutcome> {
  return new Promise((resolve) => {
    connection.call(path, Buffer.from(message), resolve);
  });
}
async function withServer(
  response: Responder,
  work: (connection: GrpcConnection, server: NodeServer) => Promise<void>,
  settings: { readonly maxConcurrentStreams?: number } = {},
): Promise<void> {
  const server = new NodeServer(response, settings);
  const connection = dial(await server.start());
  try {
    await work(connection, server);
  } finally {
    connection.destroy('the test is over');
    await server.stop();
  }
}

beforeEach(() => {
  ended.length = 0;
});

test('messages larger than the flow-control windows arrive intact in both directions, alongside short ones', async () => {
  await withServer(echo, async (connection) => {
    const long = Buffer.alloc(9 * 1024 * 1024, 'abcdefg');
    const responses = await Promise.all([
      request(connection, long),
      request(connection, 'short'),
      request(connection, ''),
    ]);
    expect(responses.map((response) => response.kind === 'message' && response.message.length)).toEqual([
      long.length,
      5,
      0,
    ]);
    expect(responses[0].kind === 'message' && responses[0].message.equals(long)).toBe(true);
  });
});

test("calls beyond the server's concurrency limit are queued", async () => {
  let open = 0;
  let most = 0;
  const slow: Responder = (stream, body) => {
    most = Math.max(most, ++open);
    setImmediate(() => {
      open--;
      echo(stream, body);
    });
  };
  await withServer(
    slow,
    async (connection) => {
      // The first response arrives after the server's settings.
      await request(connection, 'first');
      const responses = await Promise.all(Array.from({ length: 40 }, (_, i) => request(connection, String(i))));
      expect(responses.map((response) => response.kind === 'message' && response.message.toString())).toEqual(
        Array.from({ length: 40 }, (_, i) => String(i)),
      );
      expect(most).toBeLessThanOrEqual(3);
    },
    { maxConcurrentStreams: 3 },
  );
});

test('a status other than 0 keeps its code and text; an incomplete response is an error', async () => {
  await withServer(
    (stream, body) => {
      if (body.length === 5) stream.respond({ ':status': 503 }, { endStream: true });
      else if (body.toString().endsWith('half')) reply(stream, framed('x').subarray(0, 3), { 'grpc-status': '0' });
      else reply(stream, Buffer.alloc(0), { 'grpc-status': '5', 'grpc-message': 'not%20f%C3%BCnd' });
    },
    async (connection) => {
      expect(await request(connection, 'x')).toEqual({ kind: 'status', code: 5, details: 'not fünd' });
      expect(await request(connection, 'half')).toMatchObject({ kind: 'status', code: 13 });
      expect(await request(connection, '')).toMatchObject({ kind: 'status', code: 14 });
    },
  );
});

test('after GOAWAY, accepted calls complete and the others are reported as not sent', async () => {
  const taken: (() => void)[] = [];
  await withServer(
    (stream, body) => taken.push(() => echo(stream, body)),
    async (connection, { sessions }) => {
      const first = request(connection, 'first');
      while (taken.length === 0) await new Promise((resolve) => setImmediate(resolve));
      sessions[0]?.goaway(constants.NGHTTP2_NO_ERROR, 1);
      while (ended.length === 0) await new Promise((resolve) => setImmediate(resolve));
      taken[0]?.();
      expect(await first).toMatchObject({ kind: 'message' });
    },
  );
  await withServer(
    (stream) => stream.close(constants.NGHTTP2_REFUSED_STREAM),
    async (connection) => {
      expect(await request(connection, 'x')).toMatchObject({ kind: 'lost', sent: false });
    },
  );
});

test('a broken connection ends its calls, and the caller learns that the server may have seen them', async () => {
  await withServer(
    (stream) => stream.session?.destroy(),
    async (connection) => {
      expect(await request(connection, 'x')).toMatchObject({ kind: 'lost', sent: true });
      expect(ended).toHaveLength(1);
    },
  );
});

test('a cancelled call is reset, and the connection stays usable', async () => {
  const closed: number[] = [];
  await withServer(
    (stream, body) => {
      stream.on('close', () => closed.push(stream.rstCode));
      if (body.toString().endsWith('on')) echo(stream, body);
    },
    async (connection) => {
      const outcome = new Promise<CallOutcome>((resolve) => {
        const cancel = connection.call('/x.Y/Z', Buffer.from('wait'), resolve);
        setImmediate(cancel);
      });
      expect(await outcome).toMatchObject({ kind: 'lost', reason: 'cancelled' });
      expect(await request(connection, 'on')).toMatchObject({ kind: 'message' });
    },
  );
});

test('a protocol violation by the server closes the connection without crashing the process', async () => {
  const server = new TestServer();
  await server.start({ '/x.Y/Z': (call) => ({ message: (bytes) => call.write(bytes), end: () => call.finish() }) });
  const socket = server.socket();
  const connection = new GrpcConnection(socket, {
    origin: { scheme: 'http', authority: 'x' },
    metadata: {},
    onEnd: (reason) => ended.push(reason),
  });
  expect(await request(connection, 'ours')).toMatchObject({ kind: 'message' });
  // A PUSH_PROMISE, which our settings forbid.
  socket.emit('data', Buffer.from([0, 0, 4, 5, 4, 0, 0, 0, 1, 0, 0, 0, 2]));
  expect(ended[0]).toMatch(/violates HTTP\/2/);
  // Truncated control frames are violations too.
  for (const type of [3, 7, 8]) {
    const other = server.socket();
    new GrpcConnection(other, {
      origin: { scheme: 'http', authority: 'x' },
      metadata: {},
      onEnd: (reason) => ended.push(reason),
    });
    other.emit('data', Buffer.from([0, 0, 0, type, 0, 0, 0, 0, 0]));
    expect(ended.at(-1)).toMatch(/violates HTTP\/2/);
  }
  await server.stop();
});
