import { Readable } from 'node:stream';
import type { JsonObject } from '../../../base/json.ts';
import { aborted } from '../../../base/signals.ts';
import type { FaultyRun } from '../../../base/testing/faulty-run.ts';
import { connectionError } from '../../client-error.ts';
import { FaultyTransport } from '../faulty-transport.ts';
import { callName } from '../memory-transport.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../transport.ts';

/**
 * A single write that fails. `refused`: before it is applied. `unanswered`: afterwards, so that only the response is
 * lost. `conflicting`: with a 409, although no watch reports a change. `overtaken`: another client changes every object
 * just before, so that the write conflicts if it has a resourceVersion.
 */
export interface FailedWrite {
  readonly kind: 'refused' | 'unanswered' | 'conflicting' | 'overtaken';
  /** Zero-based. */
  readonly atWrite: number;
}

/** The requests that a component sent, by method and resource, such as "DELETE pods". */
export interface Traffic {
  reads: number;
  readonly watched: Set<string>;
  /** Writes that could have hit another object with the same name. */
  readonly byName: Set<string>;
  readonly failed: Set<string>;
  /** Every request, with a name such as "patch pods/status". */
  readonly requests: { readonly call: string; readonly pathname: string }[];
}

export interface Interference {
  readonly failedWrite?: FailedWrite | undefined;
  /** A call, such as "create pods", that always fails. */
  readonly refusedCall?: string | undefined;
  /** Resolves when watch events for this resource may be delivered. */
  readonly released: (plural: string) => Promise<void>;
  /** Changes the resourceVersion of every object. */
  readonly touchAll: () => void;
  readonly traffic: Traffic;
}

/** Later requests get no answer. Virtual time would never pass while a component retries without a delay. */
const requestsMax = 10_000;

/** A transport for a component that may be killed. Events are informational and do not count as writes. */
export class ComponentTransport implements Transport {
  readonly #transport: Transport;
  readonly #living: Transport;
  readonly #faultyRun: FaultyRun;
  readonly #interference: Interference;
  #writes = 0;
  constructor(transport: Transport, faultyRun: FaultyRun, interference: Interference) {
    this.#transport = transport;
    this.#living = new FaultyTransport(transport, faultyRun);
    this.#faultyRun = faultyRun;
    this.#interference = interference;
  }

  async send(request: TransportRequest): Promise<TransportResponse> {
    const { pathname, searchParams } = new URL(request.path, 'http://memory');
    const plural = pluralOf(pathname);
    const { traffic, failedWrite, refusedCall } = this.#interference;
    const call = callName(request.method, request.path);
    traffic.requests.push({ call, pathname });
    if (traffic.requests.length > requestsMax) {
      if (!request.signal.aborted) await aborted(request.signal);
      throw connectionError('too many requests');
    }
    // Real messages contain generated names or port numbers. A status that quotes them changes with every attempt.
    if (call === refusedCall) return failure(500, 'InternalError', `request ${traffic.requests.length} was refused`);
    if (request.method === 'GET') {
      const isWatch = searchParams.get('watch') === 'true';
      // Watches restart constantly, so only the first one counts.
      const isCounted = !isWatch || !traffic.watched.has(plural);
      if (isCounted) traffic.reads++;
      const response = await (isCounted ? this.#living : this.#transport).send(request);
      if (!isWatch) return response;
      traffic.watched.add(plural);
      return {
        ...response,
        header: (name) => response.header(name),
        headers: (name) => response.headers(name),
        body: this.#events(response, plural),
      };
    }
    if (plural === 'events') {
      if (this.#faultyRun.wasKilled) throw connectionError('killed');
      return this.#transport.send(request);
    }
    const write = `${request.method} ${plural}`;
    if (isByName(request)) traffic.byName.add(write);
    const fails = this.#writes++ === failedWrite?.atWrite;
    if (fails) traffic.failed.add(write);
    if (fails && failedWrite?.kind === 'refused') throw connectionError('connection refused');
    if (fails && failedWrite?.kind === 'conflicting') return failure(409, 'Conflict', 'the object has been modified');
    if (fails && failedWrite?.kind === 'overtaken') this.#interference.touchAll();
    const response = await this.#living.send(request);
    if (fails && failedWrite?.kind === 'unanswered')
      throw connectionError('connection lost while waiting for the response');
    return response;
  }

  close(): void {
    this.#transport.close();
  }

  async *#events({ body }: TransportResponse, plural: string): AsyncGenerator<string> {
    for await (const event of body) {
      await this.#interference.released(plural);
      yield event;
    }
  }
}

function failure(code: number, reason: string, message: string): TransportResponse {
  const status = { kind: 'Status', reason, message, code };
  return { status: code, header: () => undefined, headers: () => [], body: Readable.from([JSON.stringify(status)]) };
}

function pluralOf(pathname: string): string {
  const [, root, ...rest] = pathname.split('/');
  const below = rest.slice(root === 'api' ? 1 : 2);
  return (below[0] === 'namespaces' && below.length > 2 ? below[2] : below[0]) ?? '';
}

/** Returns whether the request changes an object by its name alone. */
function isByName({ method, body = '{}' }: TransportRequest): boolean {
  if (method === 'POST') return false;
  const { metadata, preconditions } = JSON.parse(body) as { metadata?: JsonObject; preconditions?: JsonObject };
  const named = (method === 'DELETE' ? preconditions : metadata) ?? {};
  return named['uid'] === undefined && named['resourceVersion'] === undefined;
}
