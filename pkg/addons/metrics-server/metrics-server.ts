import type { IncomingMessage, ServerResponse } from 'node:http';
import { errorMessage } from '../../base/errors.ts';
import {
  serveMetrics,
  discoveryDocument,
  errorResponse,
  parseMetricsPath,
  type MetricsResponse,
  type MetricsSources,
} from './metrics-api.ts';

/** Serves the paths under /apis. Requests are authorized earlier, as for all endpoints of the port. */
export class MetricsServer {
  readonly #sources: MetricsSources;
  constructor(sources: MetricsSources) {
    this.#sources = sources;
  }

  /** Returns false for a path that it does not serve. */
  take(request: IncomingMessage, response: ServerResponse): boolean {
    const url = new URL(request.url ?? '/', 'https://localhost');
    if (url.pathname !== '/apis' && !url.pathname.startsWith('/apis/')) return false;
    const { status, body } = this.#respondOrFail(url, request);
    response.writeHead(status, { 'content-type': 'application/json' });
    response.end(`${JSON.stringify(body)}\n`);
    return true;
  }

  #respondOrFail(url: URL, request: IncomingMessage): MetricsResponse {
    try {
      return this.handle(url, request);
    } catch (err) {
      return errorResponse(500, 'InternalError', errorMessage(err));
    }
  }

  handle(url: URL, { method, headers }: Pick<IncomingMessage, 'method' | 'headers'>): MetricsResponse {
    const page = discoveryDocument(url.pathname);
    if (page !== undefined) return { status: 200, body: page };
    const requested = parseMetricsPath(url.pathname);
    if (requested === undefined)
      return errorResponse(404, 'NotFound', 'the server could not find the requested resource');
    if (method !== 'GET' && method !== 'HEAD')
      return errorResponse(405, 'MethodNotAllowed', 'the server does not allow this method on the requested resource');
    return serveMetrics(requested, url.searchParams, headers.accept ?? '', this.#sources);
  }
}
