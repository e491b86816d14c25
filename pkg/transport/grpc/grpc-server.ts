import type { Duplex } from 'node:stream';
import type { Clock } from '../../base/clock.ts';
import { FrameWriter } from '../http2/frames.ts';
import { responseBlock } from '../http2/header-encoder.ts';
import type { KeepAlive } from '../http2/keep-alive.ts';
import { ServerConnection } from '../http2/server-connection.ts';
import type { ServerStream } from '../http2/server-stream.ts';
import { ResponseBufferLimit } from '../http2/response-buffer-limit.ts';
import { ServerCall, type ServerCallListener } from './server-call.ts';

const unimplemented = 12;

export interface GrpcServerOptions {
  readonly clock: Clock;
  /** Limit for one request message; a longer one fails with RESOURCE_EXHAUSTED. */
  readonly messageBytesMax: number;
  /** Concurrent calls on one connection, announced as SETTINGS_MAX_CONCURRENT_STREAMS; clients queue the rest. */
  readonly streamsMax: number;
  readonly keepAlive?: KeepAlive;
}

/** Returns the listener synchronously; the response may come at any later time. */
export type CallHandler = (call: ServerCall) => ServerCallListener;

/** A gRPC server (HTTP/2, without compression) on sockets that its caller has accepted. */
export class GrpcServer {
  readonly #options: GrpcServerOptions;
  readonly #handlers = new Map<string, CallHandler>();
  readonly #services = new Set<string>();
  readonly #connections = new Set<ServerConnection>();
  readonly #writer = new FrameWriter();
  readonly #untaken = new ResponseBufferLimit();
  constructor(options: GrpcServerOptions) {
    this.#options = options;
  }

  /** Registers the handler of a method. `path` is /package.Service/Method. */
  handle(path: string, handler: CallHandler): void {
    this.#handlers.set(path, handler);
    this.#services.add(path.split('/')[1] ?? '');
  }
  /** Serves a socket from which nothing has been read yet. */
  serve(socket: Duplex): void {
    const { clock, streamsMax, keepAlive } = this.#options;
    const connection: ServerConnection = new ServerConnection(socket, {
      clock,
      streamsMax,
      keepAlive,
      writer: this.#writer,
      untaken: this.#untaken,
      open: (stream) => this.#open(stream, socket),
      closed: () => {
        this.#connections.delete(connection);
      },
    });
    this.#connections.add(connection);
  }
  /** Sends GOAWAY on every connection; each one closes when its calls have ended. */
  leave(): void {
    for (const connection of this.#connections) connection.leave();
  }
  destroy(): void {
    for (const connection of this.#connections) connection.destroy();
  }

  #open(stream: ServerStream, socket: Duplex): void {
    const call = new ServerCall({ stream, socket, messageBytesMax: this.#options.messageBytesMax });
    if (call.header('content-type')?.startsWith('application/grpc') !== true) {
      stream.listen(ignoreRequest);
      stream.end(responseBlock(415, {}));
      return;
    }
    const path = call.header(':path') ?? '';
    const handler = this.#handlers.get(path);
    const encoding = call.header('grpc-encoding') ?? 'identity';
    if (handler !== undefined && encoding === 'identity') {
      call.listen(handler(call));
      return;
    }
    stream.listen(ignoreRequest);
    call.fail(
      unimplemented,
      handler === undefined
        ? this.#unknown(path)
        : `grpc: Decompressor is not installed for grpc-encoding "${encoding}"`,
    );
  }
  #unknown(path: string): string {
    const [, service = '', method = ''] = path.split('/');
    return this.#services.has(service)
      ? `unknown method ${method} for service ${service}`
      : `unknown service ${service}`;
  }
}

/** The listener of a call that is completed without reading its messages. */
const ignoreRequest = { data: () => undefined, end: () => undefined, closed: () => undefined };
