import type { IncomingMessage, ServerResponse } from 'node:http';
import { must } from '../../../pkg/base/assert.ts';
import type { CallHandler, GrpcServer } from '../../../pkg/transport/grpc/grpc-server.ts';
import type { ServerCallListener, ServerCall } from '../../../pkg/transport/grpc/server-call.ts';
import type { JsonGateway } from '../../../pkg/etcd/gateway/gateway.ts';
import type { RpcMember } from '../../../pkg/etcd/rpc/member.ts';
import { gatewayRoutes } from '../../../pkg/etcd/gateway/routes.ts';
import { addClientServices } from '../../../pkg/etcd/rpc/services.ts';
import { clientMethods, createGateway } from '../../../pkg/etcd/optional-services.ts';
import { messageType, methodTypes } from '../../../pkg/etcd/wire/codec.ts';
import { certificateOf } from './client-certificates.ts';

/** gRPC, or JSON through the gateway. */
export type Way = 'grpc' | 'http';

/** The metadata that a client sends with a request. */
export interface CallerHeaders {
  readonly token?: string | undefined;
  /** The common name in the client's certificate; only gRPC has one. */
  readonly commonName?: string | undefined;
}

export interface GrpcAnswer {
  readonly code: number;
  readonly details: string;
  /** Absent when the call failed. */
  readonly message?: Buffer | undefined;
}

export interface HttpAnswer {
  readonly code: number;
  readonly body: string;
}

/** A response in a form common to both protocols. Bytes are in base64, and large numbers are strings. */
export interface Answered {
  /** 0 on success, and otherwise a gRPC or HTTP status code. */
  readonly code: number;
  readonly fields: Readonly<Record<string, unknown>>;
}

/** The gRPC code for an unexpected error. */
export const internalCode = 13;

/**
 * A member's real gRPC and HTTP gateway handlers, without sockets. Aborting `signal` simulates a client that
 * disconnects.
 */
export class ClientListeners {
  readonly #handlers = new Map<string, CallHandler>();
  readonly #gateway: JsonGateway;
  constructor(member: RpcMember) {
    const server = { handle: (path: string, handler: CallHandler) => this.#handlers.set(path, handler) };
    addClientServices(server as unknown as GrpcServer, member, clientMethods);
    this.#gateway = createGateway(member);
  }

  /** Makes a call with either protocol. `path` is the gateway's path, and bytes in the request are in base64. */
  async send(way: Way, path: string, request: object, headers: CallerHeaders, signal: AbortSignal): Promise<Answered> {
    const answer = await (way === 'grpc'
      ? this.#sendByGrpc(path, request, headers, signal)
      : this.#sendByHttp(path, request, headers, signal));
    if (answer.code === internalCode || answer.fields.code === internalCode)
      throw new Error(`an internal error of ${path}: ${JSON.stringify(answer.fields)}`);
    return answer;
  }
  async #sendByGrpc(path: string, request: object, headers: CallerHeaders, signal: AbortSignal): Promise<Answered> {
    const [service, name] = must(gatewayRoutes.get(path), path);
    const types = methodTypes(service, name);
    const [requested, answered] = [messageType(types.request), messageType(types.response)];
    const bytes = Buffer.from(requested.encode(requested.fromObject(request)).finish());
    const { code, details, message } = await this.grpc(`${service}/${name}`, bytes, headers, signal);
    const form = { longs: String, bytes: String, enums: String };
    return {
      code,
      fields: code === 0 ? answered.toObject(answered.decode(message ?? Buffer.alloc(0)), form) : { details },
    };
  }
  async #sendByHttp(path: string, request: object, headers: CallerHeaders, signal: AbortSignal): Promise<Answered> {
    const { code, body } = await this.http(path, Buffer.from(JSON.stringify(request)), headers, signal);
    const fields = JSON.parse(body) as { readonly result?: Record<string, unknown> };
    return { code: code === 200 ? 0 : code, fields: fields.result ?? fields };
  }

  /** Makes a unary call. `method` is service/method. */
  grpc(method: string, request: Buffer, headers: CallerHeaders, signal?: AbortSignal): Promise<GrpcAnswer> {
    return new Promise((resolve, reject) => {
      const call = {
        header: (name: string) => (name === 'token' ? headers.token : undefined),
        socket: { getPeerX509Certificate: () => certificateOf(headers.commonName) },
        finish: (message?: Buffer) => resolve({ code: 0, details: '', message }),
        send: (message: Buffer) => {
          resolve({ code: 0, details: '', message });
          return Promise.resolve();
        },
        fail: (code: number, details: string) => resolve({ code, details }),
      };
      const handler = this.#handlers.get(`/${method}`);
      if (handler === undefined) {
        reject(new Error(`no method ${method}`));
        return;
      }
      const listener = handler(call as unknown as ServerCall) as ServerCallListener;
      signal?.addEventListener('abort', () => listener.closed?.(), { once: true });
      void listener.message(request);
      listener.end?.();
    });
  }

  /** Posts JSON to a path of the gateway. */
  http(path: string, body: Buffer, { token }: CallerHeaders, signal?: AbortSignal): Promise<HttpAnswer> {
    return new Promise((resolve, reject) => {
      let encoding: BufferEncoding | undefined;
      const request = {
        method: 'POST',
        headers: token === undefined ? {} : { authorization: token },
        setEncoding: (chosen: BufferEncoding) => (encoding = chosen),
        async *[Symbol.asyncIterator]() {
          yield await Promise.resolve(encoding === undefined ? body : body.toString(encoding));
        },
      };
      const response = {
        code: 0,
        headersSent: false,
        writableEnded: false,
        on: (event: string, listener: () => void) => {
          if (event === 'close') signal?.addEventListener('abort', listener, { once: true });
        },
        setHeader: () => undefined,
        writeHead: (code: number) => {
          response.code = code;
          response.headersSent = true;
        },
        write: (text: string) => {
          resolve({ code: response.code, body: text });
          return true;
        },
        end: (text = '{}') => {
          response.writableEnded = true;
          resolve({ code: response.code, body: text });
        },
      };
      if (!this.#gateway.serve(path, request as unknown as IncomingMessage, response as unknown as ServerResponse))
        reject(new Error(`no path ${path}`));
    });
  }
}
