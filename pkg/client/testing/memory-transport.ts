import { Channel } from '../../base/collections/channel.ts';
import { ApiClient, type ClientDependencies } from '../api-client.ts';
import { connectionError } from '../client-error.ts';
import type { Transport, TransportRequest, TransportResponse } from '../transport.ts';
import type { FakeApiServer, FakeResponse } from './fake-api-server.ts';

/** The maximum number of unread chunks of one response. */
const piecesMax = 100_000;

const verbs: Readonly<Record<string, string>> = { POST: 'create', PUT: 'update', PATCH: 'patch', DELETE: 'delete' };

/** Returns verb, resource and subresource of a request, such as "patch pods/status". */
export function callName(method: string, path: string): string {
  const url = new URL(path, 'http://memory');
  const [, root, ...rest] = url.pathname.split('/');
  const below = rest.slice(root === 'api' ? 1 : 2);
  const [plural = '', name, subresource] = below[0] === 'namespaces' && below.length > 2 ? below.slice(2) : below;
  const read = name !== undefined ? 'get' : url.searchParams.get('watch') === 'true' ? 'watch' : 'list';
  return `${verbs[method] ?? read} ${plural}${subresource === undefined ? '' : `/${subresource}`}`;
}

/**
 * Sends requests directly to a `FakeApiServer` that need not be started. Without a socket, a response takes no time,
 * virtual or real. Counts the requests.
 */
export class MemoryTransport implements Transport {
  readonly #server: FakeApiServer;
  readonly #calls = new Map<string, number>();
  #closed = false;
  /** Simulates an unreachable server: new requests fail, open watches continue until `cutWatches`. */
  isAway = false;
  /** The number of upcoming requests that fail with a conflict, by call: `{ 'update pods': 2 }`. */
  readonly conflicts = new Map<string, number>();
  constructor(server: FakeApiServer) {
    this.#server = server;
  }

  client(deps: ClientDependencies, streamsLists = false): ApiClient {
    return new ApiClient({ server: 'http://memory', streamsLists }, this, { token: () => undefined }, deps);
  }

  /** Returns the request counts since the last `takeCalls`: `{ 'list pods': 1, 'patch pods/status': 2 }`. */
  takeCalls(): Readonly<Record<string, number>> {
    const calls = Object.fromEntries(this.#calls);
    this.#calls.clear();
    return calls;
  }

  send({ method, path, headers, body, signal }: TransportRequest): Promise<TransportResponse> {
    if (signal.aborted) return Promise.reject(signal.reason as Error);
    const name = callName(method, path);
    this.#calls.set(name, (this.#calls.get(name) ?? 0) + 1);
    if (this.#closed || this.isAway) return Promise.reject(connectionError('connection refused'));
    return new Promise((resolve, reject) => {
      const pieces = new Channel<string>(piecesMax);
      const onClose: (() => void)[] = [];
      const end = (error?: Error): void => {
        signal.removeEventListener('abort', onAbort);
        pieces.close(error);
        for (const listener of onClose.splice(0)) listener();
      };
      const onAbort = (): void => {
        reject(signal.reason as Error);
        end(signal.reason as Error);
      };
      signal.addEventListener('abort', onAbort, { once: true });
      const response: FakeResponse = {
        writeHead: (status, fields) => {
          const header = (name: string): string | undefined => fields[name];
          resolve({ status, header, headers: (name) => [header(name) ?? []].flat(), body: read(pieces, end) });
        },
        flushHeaders: () => undefined,
        write: (text) => pieces.push(text),
        end: (text) => {
          if (text !== undefined) pieces.push(text);
          end();
        },
        destroy: () => end(connectionError('connection lost while reading the response')),
        once: (_, listener) => onClose.push(listener),
      };
      const conflicts = this.conflicts.get(name) ?? 0;
      if (conflicts > 0) {
        this.conflicts.set(name, conflicts - 1);
        response.writeHead(409, { 'content-type': 'application/json' });
        response.end('{"kind":"Status","status":"Failure","reason":"Conflict","message":"changed","code":409}');
        return;
      }
      this.#server.answer({ method, url: path, headers, body: body ?? '' }, response).catch(reject);
    });
  }

  close(): void {
    this.#closed = true;
  }
}

async function* read(pieces: Channel<string>, end: () => void): AsyncGenerator<string> {
  try {
    yield* pieces;
  } finally {
    end();
  }
}
