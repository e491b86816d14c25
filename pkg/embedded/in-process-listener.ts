import type { ApiServer } from '../apiserver/server.ts';
import type { HttpRequest } from '../apiserver/contracts/http.ts';
import { refusePath } from '../apiserver/request/refuse-path.ts';
import { errorMessage } from '../base/errors.ts';
import type { Runnable as Service } from '../base/lifecycle.ts';
import type { Logger } from '../base/log.ts';
import { aborted, Cancellation, linkSignal } from '../base/signals.ts';
import { connectionError } from '../client/client-error.ts';
import type { Transport, TransportRequest, TransportResponse } from '../client/transport.ts';
import { InProcessResponse } from './in-process-response.ts';

const clientGone = new Error('the client disconnected');

/** Brings an API server the requests of its own process, without a connection. */
export class InProcessListener implements Service {
  readonly name = 'in-process entrance';
  readonly #answer: ApiServer['answer'];
  readonly #logger: Logger;
  readonly #stopping = linkSignal();
  /** Each until the server is done with it. */
  readonly #open = new Map<InProcessResponse, Promise<void>>();
  constructor({ answer }: Pick<ApiServer, 'answer'>, deps: { readonly logger: Logger }) {
    this.#answer = answer;
    this.#logger = deps.logger;
  }

  /** Requests of the caller that this credential is for; without one, of nobody in particular. */
  transport(caller?: object): Transport {
    let isClosed = false;
    return {
      send: (request) => {
        if (request.signal.aborted) return Promise.reject(request.signal.reason as Error);
        if (isClosed || this.#stopping.signal.aborted)
          return Promise.reject(connectionError(`${request.method}: the server takes no requests any more`));
        return this.#send(request, caller);
      },
      close: () => {
        isClosed = true;
      },
    };
  }

  /** When it ends, watches end too, and requests that are under way are answered. */
  async run(signal: AbortSignal): Promise<void> {
    await aborted(signal);
    this.#stopping.abort(new Error('the server is shutting down'));
    for (const response of this.#open.keys()) response.hurry();
    await Promise.all(this.#open.values());
  }

  #send({ signal, ...request }: TransportRequest, caller: object | undefined): Promise<TransportResponse> {
    return new Promise((resolve, reject) => {
      const response = new InProcessResponse({ resolve, reject });
      const cancellation = new Cancellation();
      const leave = (): void => response.lose(signal.reason);
      signal.addEventListener('abort', leave, { once: true });
      response.on('close', () => {
        signal.removeEventListener('abort', leave);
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
        .then(() => (refusePath(request.path, response) ? undefined : this.#answer(incoming)))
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
