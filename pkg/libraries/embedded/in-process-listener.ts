import type { ApiServer } from '../../apiserver/server.ts';
import type { HttpRequest } from '../../apiserver/contracts/http.ts';
import { rejectPath } from '../../apiserver/request/reject-path.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted, Cancellation, linkSignal } from '../../base/signals.ts';
import { connectionError } from '../../client/client-error.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../client/transport.ts';
import { InProcessResponse } from './in-process-response.ts';

const clientGone = new Error('the client disconnected');

/** Passes in-process requests to an API server without a network connection. */
export class InProcessListener implements Runnable {
  readonly name = 'in-process listener';
  readonly #handle: ApiServer['handle'];
  readonly #logger: Logger;
  readonly #stopping = linkSignal();
  /** The open responses, each with a promise for the end of its handler. */
  readonly #open = new Map<InProcessResponse, Promise<void>>();
  constructor({ handle }: Pick<ApiServer, 'handle'>, deps: { readonly logger: Logger }) {
    this.#handle = handle;
    this.#logger = deps.logger;
  }

  /** Returns a transport that authenticates with this credential. Without one, requests are anonymous. */
  transport(caller?: object): Transport {
    let isClosed = false;
    return {
      send: (request) => {
        if (request.signal.aborted) return Promise.reject(request.signal.reason as Error);
        if (isClosed || this.#stopping.signal.aborted)
          return Promise.reject(connectionError(`${request.method}: the server is no longer accepting requests`));
        return this.#send(request, caller);
      },
      close: () => {
        isClosed = true;
      },
    };
  }

  /** On shutdown, closes watches and waits for requests in flight. */
  async run(signal: AbortSignal): Promise<void> {
    await aborted(signal);
    this.#stopping.abort(new Error('the server is shutting down'));
    for (const response of this.#open.keys()) response.disableBackpressure();
    await Promise.all(this.#open.values());
  }

  #send({ signal, ...request }: TransportRequest, caller: object | undefined): Promise<TransportResponse> {
    return new Promise((resolve, reject) => {
      const response = new InProcessResponse({ resolve, reject });
      const cancellation = new Cancellation();
      const onAbort = (): void => response.abort(signal.reason);
      signal.addEventListener('abort', onAbort, { once: true });
      response.on('close', () => {
        signal.removeEventListener('abort', onAbort);
        cancellation.abort(clientGone);
      });
      const incoming = {
        request: requestOf(request),
        response,
        cancellation,
        stopping: this.#stopping.signal,
        ...(caller !== undefined && { caller }),
      };
      const done = new Promise(setImmediate)
        .then(() => (rejectPath(request.path, response) ? undefined : this.#handle(incoming)))
        .catch((err: unknown) => {
          this.#logger.error({ err, cause: errorMessage(err) }, 'request ended without a response');
          response.destroy();
        })
        .finally(() => this.#open.delete(response));
      this.#open.set(response, done);
    });
  }
}

function requestOf({ method, path, headers, body = '' }: Omit<TransportRequest, 'signal'>): HttpRequest {
  return {
    method,
    url: path,
    headers: { ...headers },
    rawHeaders: Object.entries(headers).flat(),
    socket: {},
    async *[Symbol.asyncIterator]() {
      if (body !== '') yield Buffer.from(body);
    },
  };
}
