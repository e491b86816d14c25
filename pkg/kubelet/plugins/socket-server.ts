import { chmod, mkdir, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { CodedError, errorMessage } from '../../base/errors.ts';
import { listen, stopListening } from '../../base/http/listen.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';
import { kubeletDescriptor } from '../../generated/grpc/kubelet.ts';
import { GrpcServer } from '../../transport/grpc/grpc-server.ts';
import { decodeMessage, encodeMessage } from '../../transport/grpc/message-codec.ts';
import { findMethodTypes, type MethodTypes } from '../../transport/grpc/message-types.ts';
import type { ServerCall } from '../../transport/grpc/server-call.ts';

/** The gRPC code for an error without one, as a Go server returns for a plain error. */
const unknownCode = 2;
const messageBytesMax = 16 * 1024 * 1024;
const streamsMax = 100;

/** Handles one call. The message of a thrown error is sent to the client. */
export type UnaryHandler = (request: never) => object | Promise<object>;

/** Handles a call with an empty request and a stream of responses. The signal aborts when the call ends. */
type StreamHandler = (signal: AbortSignal) => AsyncIterable<object>;

/** Fails a call with a gRPC status code. */
export class CallError extends CodedError<number> {
  override readonly name = 'CallError';
}

export interface SocketService {
  readonly name: string;
  readonly calls: Readonly<Record<string, UnaryHandler>>;
  readonly streams?: Readonly<Record<string, StreamHandler>>;
}

function fail(call: ServerCall, err: unknown): void {
  call.fail(err instanceof CallError ? err.code : unknownCode, errorMessage(err));
}

function typesOf(service: SocketService, name: string): MethodTypes {
  const types = findMethodTypes(kubeletDescriptor, service.name, name);
  if (types === undefined) throw new Error(`${service.name} has no method ${name}`);
  return types;
}

/** Serves one kubelet gRPC service on a Unix socket, for plugins and monitoring agents on the node. */
export class SocketServer implements Runnable {
  readonly name: string;
  readonly #socket: string;
  readonly #grpc: GrpcServer;
  constructor(socket: string, service: SocketService, deps: { readonly clock: Clock }) {
    this.name = service.name;
    this.#socket = socket;
    this.#grpc = new GrpcServer({ clock: deps.clock, messageBytesMax, streamsMax });
    for (const [name, answer] of Object.entries(service.calls)) {
      const { request, response } = typesOf(service, name);
      this.#grpc.handle(`/${service.name}/${name}`, (call) => ({
        message: (bytes) => {
          const reply = async (): Promise<void> => {
            const result = await answer(decodeMessage<never>(request, bytes, { longs: Number }));
            call.finish(encodeMessage(response, result));
          };
          reply().catch((err: unknown) => fail(call, err));
        },
      }));
    }
    for (const [name, respond] of Object.entries(service.streams ?? {})) {
      const { response } = typesOf(service, name);
      this.#grpc.handle(`/${service.name}/${name}`, (call) => {
        const ended = new AbortController();
        const stream = async (): Promise<void> => {
          for await (const value of respond(ended.signal)) await call.send(encodeMessage(response, value));
          call.finish();
        };
        return { message: () => void stream().catch((err: unknown) => fail(call, err)), closed: () => ended.abort() };
      });
    }
  }

  /** Replaces the socket of an earlier kubelet. */
  async run(signal: AbortSignal): Promise<void> {
    await mkdir(path.dirname(this.#socket), { recursive: true, mode: 0o750 });
    await rm(this.#socket, { force: true });
    // `unref`: an open socket alone does not keep the process alive.
    const server = createServer((socket) => this.#grpc.serve(socket)).unref();
    await listen(server, { path: this.#socket });
    await chmod(this.#socket, 0o660);
    await aborted(signal);
    this.#grpc.destroy();
    await stopListening(server);
  }
}
