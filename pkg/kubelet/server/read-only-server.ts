import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { errorMessage } from '../../base/errors.ts';
import { endStalledClients, httpLimits } from '../../base/http/http-limits.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { closeServer, listen } from '../../base/http/listen.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';
import { sendStatusResponse, type StatusResponse, statusEndpoint, type StatusView } from './status-endpoints.ts';

const notFound: StatusResponse = { status: 404, type: 'text/plain; charset=utf-8', body: '404 page not found\n' };

/** Serves the status endpoints on `readOnlyPort`, over plain HTTP and without authentication. */
export class ReadOnlyServer implements Runnable {
  readonly name = 'read-only server';
  readonly #place: { readonly address: string; readonly port: number };
  readonly #view: StatusView;
  constructor(place: { readonly address: string; readonly port: number }, view: StatusView) {
    this.#place = place;
    this.#view = view;
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = createServer(httpLimits, (request, response) => {
      void this.#respond(request, response);
    });
    serveInOrder(server);
    endStalledClients(server);
    await listen(server, { port: this.#place.port, host: this.#place.address });
    await aborted(signal);
    await closeServer(server);
  }

  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let page: StatusResponse;
    try {
      const { pathname } = new URL(request.url ?? '/', 'http://kubelet');
      page = (await statusEndpoint(this.#view, pathname.split('/').slice(1), request)) ?? notFound;
    } catch (err) {
      page = { ...notFound, status: 500, body: `${errorMessage(err)}\n` };
    }
    sendStatusResponse(response, page);
  }
}
