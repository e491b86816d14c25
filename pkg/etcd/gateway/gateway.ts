import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { status } from '@grpc/grpc-js';
import { must } from '../../base/assert.ts';
import { drained } from '../../base/drained.ts';
import { readBounded } from '../../base/http/read-bounded.ts';
import type { LeaderRequest, LeaseKeepAliveRequest, WatchRequest } from '../../generated/grpc/etcd.ts';
import { noMember } from '../raft/types.ts';
import type { CallerCredentials } from '../rpc/access.ts';
import { observeElection } from '../locks/election-observe.ts';
import { keepAlive } from '../rpc/lease-keep-alive.ts';
import { snapshotResponses } from '../rpc/maintenance-snapshot.ts';
import type { RpcMember } from '../rpc/member.ts';
import type { RpcCount } from '../rpc/rpc-counters.ts';
import type { UnaryMethods } from '../rpc/restricted.ts';
import { runRpc, isLearner, type UnaryRpc } from '../rpc/unary.ts';
import { decodeWatchResponse, EventEncoder } from '../rpc/watch-encoding.ts';
import { WatchStream } from '../rpc/watch-stream.ts';
import { EtcdError } from '../wire/errors.ts';
import { methodTypes } from '../wire/codec.ts';
import { errorForm, httpFailure, type HttpFailure } from './http-errors.ts';
import { decodeJson, encodeJson, JsonFormError, parseGatewayJson } from './json-form.ts';
import { JsonSplitter } from './json-stream.ts';
import { gatewayRoutes } from './routes.ts';

/**
 * The HTTP gateway: POST /v3/kv/range with a JSON request returns a JSON response; streams are lines of {"result":
 * ...}.
 */
export class JsonGateway {
  readonly #member: RpcMember;
  readonly #encoder = new EventEncoder();
  readonly #methods: UnaryMethods;
  constructor(member: RpcMember, methods: UnaryMethods) {
    this.#member = member;
    this.#methods = methods;
  }

  /** Serves a request. Returns false when the path is not part of the API. The prefix /v3beta/ is an alias of /v3/. */
  serve(path: string, request: IncomingMessage, response: ServerResponse): boolean {
    if (!/^\/v3(beta)?\//.test(path)) return false;
    const route = gatewayRoutes.get(path.replace(/^\/v3beta\//, '/v3/'));
    if (route === undefined || request.method !== 'POST') {
      const failure: HttpFailure =
        route === undefined
          ? { httpCode: 404, grpcCode: status.NOT_FOUND, message: 'Not Found' }
          : { httpCode: 501, grpcCode: status.UNIMPLEMENTED, message: 'Method Not Allowed' };
      sendJson(response, failure.httpCode, errorForm(failure));
      return true;
    }
    const [service, method] = route;
    const over = new AbortController();
    response.on('close', () => over.abort());
    response.on('error', () => over.abort());
    const calls = this.#member.counters.pendingCalls.kindOf(method);
    if (this.#methods[service]?.[method] !== undefined)
      calls.set(response, () => {
        if (calls.delete(response)) sendFailure(response, new EtcdError('stopped'));
      });
    this.#respond(service, method, request, response, over.signal)
      .catch((cause: unknown) => sendFailure(response, cause))
      .finally(() => calls.delete(response));
    return true;
  }

  async #respond(
    service: string,
    method: string,
    request: IncomingMessage,
    response: ServerResponse,
    signal: AbortSignal,
  ): Promise<void> {
    const member = this.#member;
    if (request.headers['grpc-metadata-hasleader'] === 'true' && member.server.status.leader === noMember)
      throw new EtcdError('noLeader');
    const types = methodTypes(service, method);
    const credentials = (): CallerCredentials => credentialsOf(request);
    const rpc = this.#methods[service]?.[method] as UnaryRpc<unknown, unknown> | undefined;
    if (rpc !== undefined) {
      const body = decodeJson(
        types.request,
        parseGatewayJson(await readJsonText(request, member.server.options.limits.requestBytesMax * 2)),
      );
      const result = await runRpc(member, this.#count('unary', service, method), rpc, body, credentials, {
        signal,
        credentials,
      });
      sendJson(response, 200, encodeJson(types.response, result));
      return;
    }
    if (isLearner(member) && method !== 'Snapshot') throw new EtcdError('notForLearners');
    if (method === 'Watch') {
      await this.#watch(request, response, signal);
      return;
    }
    for await (const result of this.#results(method, types.request, request, credentials, signal))
      await writeResult(response, encodeJson(types.response, result));
    response.end();
  }
  #count(type: RpcCount['type'], service: string, method: string): RpcCount {
    return must(
      this.#member.counters.counts.find((count) => count.service === service && count.method === method),
      `${type} ${service}/${method} is counted`,
    );
  }

  async *#results(
    method: string,
    requestType: string,
    request: IncomingMessage,
    credentials: () => CallerCredentials,
    signal: AbortSignal,
  ): AsyncGenerator<unknown> {
    const member = this.#member;
    if (method === 'LeaseKeepAlive') {
      for await (const text of requestsOf(request))
        yield await keepAlive(
          member,
          decodeJson<LeaseKeepAliveRequest>(requestType, parseGatewayJson(text)),
          credentials,
        );
      return;
    }
    const body = parseGatewayJson(await readJsonText(request, member.server.options.limits.requestBytesMax));
    if (method === 'Snapshot') yield* snapshotResponses(member, credentials());
    else
      yield* observeElection(
        member,
        decodeJson<LeaderRequest>(requestType, body),
        () => member.access.callerOf(credentials()),
        signal,
      );
  }

  /**
   * The end of the request body does not end the watch, because most HTTP clients finish sending before they read the
   * response.
   */
  async #watch(request: IncomingMessage, response: ServerResponse, signal: AbortSignal): Promise<void> {
    const stream = new WatchStream(
      this.#member,
      {
        write: (encoded, sent) => {
          response.write(
            `${JSON.stringify({ result: encodeJson('etcdserverpb.WatchResponse', decodeWatchResponse(encoded)) })}\n`,
            () => sent(1, encoded.length),
          );
        },
        fail: (cause) => sendFailure(response, cause),
      },
      () => this.#member.access.callerOf(credentialsOf(request)),
      this.#encoder,
    );
    stream.start(request.headers['grpc-metadata-hasleader'] === 'true');
    signal.addEventListener('abort', () => stream.close(), { once: true });
    response.setHeader('content-type', 'application/json');
    response.setHeader('grpc-metadata-content-type', 'application/grpc');
    try {
      for await (const text of requestsOf(request))
        stream.take(decodeJson<WatchRequest>('etcdserverpb.WatchRequest', parseGatewayJson(text)));
    } catch (cause) {
      stream.close();
      throw cause;
    }
  }
}

/** Over HTTP only a token authenticates the caller; the name in a client certificate is ignored. */
function credentialsOf(request: IncomingMessage): CallerCredentials {
  return {
    token: request.headers.authorization ?? (request.headers['grpc-metadata-token'] as string | undefined),
    commonName: undefined,
  };
}

async function readJsonText(request: IncomingMessage, bytesMax: number): Promise<string> {
  const body = await readBounded(request, bytesMax, () => new EtcdError('requestTooLarge'));
  if (!isUtf8(body)) throw new JsonFormError('the body is not UTF-8');
  const text = body.toString();
  return text.trim() === '' ? '{}' : text;
}

async function* requestsOf(request: IncomingMessage): AsyncGenerator<string> {
  const splitter = new JsonSplitter();
  request.setEncoding('utf8');
  for await (const chunk of request as AsyncIterable<string>) yield* splitter.push(chunk);
  // An incomplete value: the JSON parser reports the error.
  if (splitter.rest !== '') yield splitter.rest;
}

function sendJson(response: ServerResponse, code: number, body: unknown): void {
  if (response.writableEnded) return;
  const text = JSON.stringify(body);
  response.writeHead(code, {
    'content-type': 'application/json',
    ...(code === 200 ? { 'grpc-metadata-content-type': 'application/grpc' } : {}),
    'content-length': Buffer.byteLength(text),
  });
  response.end(text);
}

async function writeResult(response: ServerResponse, result: unknown): Promise<void> {
  if (!response.headersSent)
    response.writeHead(200, { 'content-type': 'application/json', 'grpc-metadata-content-type': 'application/grpc' });
  if (response.write(`${JSON.stringify({ result })}\n`)) return;
  await drained(response);
}

function sendFailure(response: ServerResponse, cause: unknown): void {
  if (response.writableEnded) return;
  const failure = httpFailure(cause);
  if (response.headersSent) {
    response.end(`${JSON.stringify({ error: errorForm(failure) })}\n`);
    return;
  }
  if (failure.httpCode === 401) response.setHeader('www-authenticate', failure.message);
  sendJson(response, failure.httpCode, errorForm(failure));
}
