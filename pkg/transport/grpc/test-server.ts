import { connect as connectHttp2, type ClientHttp2Session, type IncomingHttpHeaders } from 'node:http2';
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { SystemClock } from '../../base/clock.ts';
import { listen, stopListening } from '../../base/http/listen.ts';
import { GrpcServer, type CallHandler, type GrpcServerOptions } from './grpc-server.ts';

export interface CallResult {
  readonly code: string | undefined;
  readonly details: string | undefined;
  readonly body: Buffer;
}

export function framed(message: string | Buffer): Buffer {
  const bytes = Buffer.from(message);
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(bytes.length, 1);
  return Buffer.concat([prefix, bytes]);
}

/** For tests: a server on a loopback port, with Node's HTTP/2 client and with raw sockets for malformed input. */
export class TestServer {
  readonly grpc: GrpcServer;
  /** The server's end of the newest connection. */
  lastAccepted: Socket | undefined;
  readonly #net = createServer((socket) => {
    this.lastAccepted = socket;
    this.grpc.serve(socket);
  });
  readonly #clients = new Set<{ destroy(): void }>();
  constructor(options: Partial<GrpcServerOptions> = {}) {
    this.grpc = new GrpcServer({
      clock: new SystemClock(),
      messageBytesMax: 4 * 1024 * 1024,
      streamsMax: 100,
      ...options,
    });
  }
  async start(handlers: Readonly<Record<string, CallHandler>>): Promise<void> {
    for (const [path, handler] of Object.entries(handlers)) this.grpc.handle(path, handler);
    await listen(this.#net, { port: 0, host: '127.0.0.1' });
  }
  async stop(): Promise<void> {
    for (const client of this.#clients) client.destroy();
    this.grpc.destroy();
    await stopListening(this.#net);
  }
  client(
    settings: { readonly initialWindowSize?: number; readonly headerTableSize?: number } = {},
  ): ClientHttp2Session {
    const client = connectHttp2(`http://127.0.0.1:${this.#port}`, { settings });
    client.on('error', () => undefined);
    this.#clients.add(client);
    return client;
  }
  socket(): Socket {
    const socket = connect(this.#port, '127.0.0.1');
    socket.on('error', () => undefined);
    this.#clients.add(socket);
    return socket;
  }
  get #port(): number {
    return (this.#net.address() as AddressInfo).port;
  }
}

/** Makes one call with Node's client; each piece is written separately. */
export async function callServer(
  client: ClientHttp2Session,
  path: string,
  pieces: readonly Buffer[],
  headers: Readonly<Record<string, string>> = {},
): Promise<CallResult> {
  const stream = client.request({ ':method': 'POST', ':path': path, 'content-type': 'application/grpc', ...headers });
  const chunks: Buffer[] = [];
  let received: IncomingHttpHeaders = {};
  stream.on('response', (fields) => {
    received = { ...received, ...fields };
  });
  stream.on('trailers', (fields) => {
    received = { ...received, ...fields };
  });
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  stream.on('error', () => undefined);
  const closed = new Promise((resolve) => {
    stream.on('close', resolve);
  });
  for (const piece of pieces) {
    if (!stream.writable) break;
    await new Promise((resolve) => {
      stream.write(piece, resolve);
    });
  }
  stream.end();
  await closed;
  return {
    code: received['grpc-status'] as string | undefined,
    details: received['grpc-message'] as string | undefined,
    body: Buffer.concat(chunks),
  };
}
