import {
  createServer as createPlain,
  type IncomingMessage,
  type RequestListener,
  type Server,
  type ServerResponse,
} from 'node:http';
import { createServer as createTls } from 'node:https';
import type { TlsLimits } from '../crypto/tls-limits.ts';
import { HealthMetrics } from '../metrics/health-metrics.ts';
import { httpDate } from './http-date.ts';
import { endInChunks, endStalledClients, httpLimits } from './http-limits.ts';
import { serveInOrder } from './http-order.ts';
import type { Runnable } from '../lifecycle.ts';
import type { MetricsPage, Registry } from '../metrics/registry.ts';
import { aborted } from '../signals.ts';
import { closeServer, listen, trackConnections } from './listen.ts';

/**
 * How long a server keeps an idle connection open. Clients such as metrics-server return every 15 seconds, which
 * exceeds Node's default of 5 seconds, and a TLS handshake costs more than the request.
 */
export const idleConnectionMs = 120_000;

/** Returns undefined when healthy, otherwise the reason of the failure. */
export type HealthCheck = () => string | undefined | Promise<string | undefined>;

/** The response to a denied request. */
export interface RequestDenial {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

export interface HealthServerOptions {
  readonly address: string;
  /** 0 chooses a free port. */
  readonly port: number;
  readonly tls?: TlsLimits & { readonly cert: string; readonly key: string };
  /** Authorizes every request. If set, the server requests client certificates. If unset, all endpoints are public. */
  readonly admission?: (request: IncomingMessage) => Promise<RequestDenial | undefined>;
  readonly checks: Readonly<Record<string, HealthCheck>>;
  /** Overrides the checks with a custom health response. */
  readonly report?: (page: string) => { readonly isHealthy: boolean; readonly body: object };
  readonly registry?: Registry;
  /** Metrics shared by several ports of one component. */
  readonly counts?: HealthMetrics;
  /** Additional registries, served at /metrics/NAME. */
  readonly moreMetrics?: Readonly<Record<string, Registry>>;
  /** Serves other paths; returns false for a path that it does not know. */
  readonly extra?: (request: IncomingMessage, response: ServerResponse) => boolean;
}

/** Serves /healthz, /livez and /readyz (each with ?verbose, or /NAME for one check) and /metrics with /metrics/slis. */
export class HealthServer implements Runnable {
  readonly name = 'health server';
  readonly #options: HealthServerOptions;
  readonly #counts: HealthMetrics;
  constructor(options: HealthServerOptions) {
    this.#options = options;
    this.#counts = options.counts ?? new HealthMetrics();
  }
  async run(signal: AbortSignal): Promise<void> {
    const listener: RequestListener = (request, response) => {
      void this.#respond(request, response).catch(() => response.destroy());
    };
    const { tls, port, address, admission } = this.#options;
    const kept = { ...httpLimits, keepAliveTimeout: idleConnectionMs };
    const server: Server =
      tls === undefined
        ? createPlain(kept, listener)
        : createTls({ ...kept, ...tls, requestCert: admission !== undefined, rejectUnauthorized: false }, listener);
    serveInOrder(server);
    endStalledClients(server);
    const endConnections = trackConnections(server);
    await listen(server, { port, host: address });
    await aborted(signal);
    endConnections();
    await closeServer(server);
  }
  async #respond(request: IncomingMessage, response: ServerResponse): Promise<void> {
    response.setHeader('date', httpDate());
    const rejection = await this.#options.admission?.(request);
    if (rejection !== undefined) {
      const headers = { 'content-type': rejection.contentType, 'x-content-type-options': 'nosniff' };
      response.writeHead(rejection.status, headers).end(rejection.body);
      return;
    }
    const url = new URL(request.url ?? '/', 'http://localhost');
    const [, page = '', check] = url.pathname.split('/');
    // URL would resolve /openapi/../metrics to /metrics, although it was authorized as a path under /openapi.
    if (url.pathname !== request.url?.split('?', 1)[0]) notFound(response);
    else if (page === 'metrics' && this.#options.registry !== undefined) {
      const found = await this.#metrics(check ?? '', this.#options.registry, request.headers.accept);
      if (found === undefined) notFound(response);
      else {
        response.setHeader('content-type', found.contentType);
        endInChunks(response, found.body);
      }
    } else if (page === 'healthz' || page === 'livez' || page === 'readyz') {
      await this.#serveHealth(page, check, url.searchParams.has('verbose'), response);
    } else if (this.#options.extra?.(request, response) !== true) notFound(response);
  }
  /** Renders /metrics, /metrics/slis or one of `moreMetrics`. */
  async #metrics(page: string, main: Registry, accept: string | undefined): Promise<MetricsPage | undefined> {
    const { contentType } = main;
    if (page === 'slis') return { contentType, body: Buffer.from(await this.#counts.page()) };
    const registry = page === '' ? main : this.#options.moreMetrics?.[page];
    if (registry === undefined) return undefined;
    return (await registry.negotiate(accept)) ?? { contentType, body: Buffer.from(await registry.metrics()) };
  }
  async #serveHealth(
    page: string,
    only: string | undefined,
    verbose: boolean,
    response: ServerResponse,
  ): Promise<void> {
    const report = this.#options.report?.(page);
    if (report !== undefined) {
      response.writeHead(report.isHealthy ? 200 : 503, {
        'content-type': 'application/json',
        'x-content-type-options': 'nosniff',
      });
      response.end(JSON.stringify(report.body));
      return;
    }
    const names = ['ping', ...Object.keys(this.#options.checks)].filter(
      (name) => only === undefined || only === '' || name === only,
    );
    const causes = await Promise.all(names.map(async (name) => this.#options.checks[name]?.()));
    for (const [i, name] of names.entries()) this.#counts.record(page, name, causes[i] === undefined);
    const failed = causes.some((cause) => cause !== undefined);
    response.statusCode = names.length === 0 ? 404 : failed ? 500 : 200;
    response.setHeader('content-type', 'text/plain; charset=utf-8');
    if (!failed && !verbose) {
      response.end(names.length === 0 ? '404 page not found\n' : 'ok');
      return;
    }
    const lines = names.map((name, i) =>
      causes[i] === undefined ? `[+]${name} ok` : `[-]${name} failed: ${causes[i]}`,
    );
    response.end(`${lines.join('\n')}\n${page} check ${failed ? 'failed' : 'passed'}\n`);
  }
}

function notFound(response: ServerResponse): void {
  response.writeHead(404, { 'content-type': 'text/plain; charset=utf-8' }).end('404 page not found\n');
}
