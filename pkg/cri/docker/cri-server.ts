import { chmod, mkdir, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import path from 'node:path';
import { canConnect } from '../../base/http/can-connect.ts';
import { listen, stopListening } from '../../base/http/listen.ts';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';
import { criDescriptor } from '../../generated/grpc/cri.ts';
import { GrpcServer } from '../../transport/grpc/grpc-server.ts';
import { decodeMessage, encodeMessage } from '../../transport/grpc/message-codec.ts';
import { findMessageType, findMethodTypes } from '../../transport/grpc/message-types.ts';
import type { ServerCall } from '../../transport/grpc/server-call.ts';
import { imageCalls, runtimeCalls } from './calls.ts';
import { containerEvent } from './events.ts';
import type { EngineEvent } from './listing.ts';
import type { Runtime } from './runtime.ts';
import { runtimeError, statusCodes } from './runtime-error.ts';

const messageBytesMax = 16 * 1024 * 1024;
const streamsMax = 1000;
/** An event client that falls further behind is disconnected. It relists when it reconnects. */
const eventsBehindMax = 1000;

type UnaryCall = (request: never, signal: AbortSignal) => Promise<object>;

/** Serves CRI `runtime.v1` on a Unix socket. */
export class CriServer implements Runnable {
  readonly name = 'CRI server';
  readonly #socket: string;
  readonly #runtime: Runtime;
  readonly #logger: Logger;
  readonly #grpc: GrpcServer;
  constructor(socket: string, runtime: Runtime, deps: ServiceDependencies) {
    this.#socket = socket;
    this.#runtime = runtime;
    this.#logger = deps.logger;
    this.#grpc = new GrpcServer({ clock: deps.clock, messageBytesMax, streamsMax });
    this.#register('RuntimeService', runtimeCalls(runtime));
    this.#register('ImageService', imageCalls(runtime));
    this.#registerEvents();
  }

  #register(service: string, calls: Readonly<Record<string, UnaryCall>>): void {
    for (const [name, call] of Object.entries(calls)) {
      const types = findMethodTypes(criDescriptor, `runtime.v1.${service}`, name);
      if (types === undefined) throw new Error(`CRI has no call ${service}.${name}`);
      this.#grpc.handle(`/runtime.v1.${service}/${name}`, (open) => {
        const controller = new AbortController();
        return {
          message: (bytes) => {
            const reply = async (): Promise<void> => {
              const result = await call(
                decodeMessage<never>(types.request, bytes, { longs: String }),
                controller.signal,
              );
              open.finish(encodeMessage(types.response, result));
            };
            reply().catch((err: unknown) => this.#fail(open, name, err));
          },
          closed: () => controller.abort(),
        };
      });
    }
  }

  #fail(call: ServerCall, name: string, thrown: unknown): void {
    const { code, message } = runtimeError(thrown);
    if (code === 'failed') this.#logger.warn({ call: name, cause: message }, 'CRI call failed');
    call.fail(statusCodes[code], message);
  }

  /** Events are sent to each client in order. */
  #registerEvents(): void {
    const type = findMessageType(criDescriptor, 'runtime.v1.ContainerEventResponse');
    this.#grpc.handle('/runtime.v1.RuntimeService/GetContainerEvents', (call) => {
      const podOf = new Map<string, string>();
      let behind = 0;
      let work = Promise.resolve();
      const send = async (event: EngineEvent): Promise<void> => {
        const response = call.isOver ? undefined : await containerEvent(this.#runtime, event, podOf);
        if (response !== undefined) await call.send(encodeMessage(type, response));
      };
      const unsubscribe = this.#runtime.listing.subscribe((event) => {
        if (++behind > eventsBehindMax) {
          call.fail(statusCodes.unavailable, 'the event client is too slow');
          return;
        }
        work = work
          .then(() => send(event))
          .catch((err: unknown) => this.#fail(call, 'GetContainerEvents', err))
          .finally(() => {
            behind--;
          });
      });
      return { message: () => undefined, closed: unsubscribe };
    });
  }

  async run(signal: AbortSignal): Promise<void> {
    await mkdir(path.dirname(this.#socket), { recursive: true });
    if (await canConnect({ path: this.#socket }))
      throw new Error(`another process is already listening on ${this.#socket}`);
    await rm(this.#socket, { force: true });
    const server = createServer((socket) => this.#grpc.serve(socket));
    await listen(server, { path: this.#socket });
    await chmod(this.#socket, 0o660);
    this.#logger.info({ socket: this.#socket }, 'serving CRI');
    await aborted(signal);
    this.#grpc.leave();
    this.#grpc.destroy();
    await stopListening(server);
  }
}
