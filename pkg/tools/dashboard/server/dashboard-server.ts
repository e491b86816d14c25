import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Server as SocketServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { errorMessage } from '../../../base/errors.ts';
import { endStalledClients, httpLimits } from '../../../base/http/http-limits.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';
import { closeServer, listen } from '../../../base/http/listen.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';
import { contextPath, type KubeContext } from '../model/kube-context.ts';
import type { StaticFiles } from './static-files.ts';
import { isLoopbackHost, checkRequest, type Rejection } from './request-guard.ts';

/** The data source behind the dashboard. It only receives requests that carry the token. */
export interface DashboardBackend {
  handle(request: IncomingMessage, response: ServerResponse): void;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  close(): void;
  /** The kubeconfig context, which the API server cannot report. */
  context?(): KubeContext | undefined;
}

export interface DashboardServerOptions {
  readonly files: StaticFiles;
  /** Grants full access to the backend. */
  readonly token: string;
  readonly backend: DashboardBackend;
  /** A socket that already listens on 127.0.0.1, or its file descriptor. */
  readonly socket: SocketServer | { readonly fd: number };
}

const json = { 'content-type': 'application/json', 'x-content-type-options': 'nosniff' };

function statusText({ status, reason, message }: Rejection): string {
  return `${JSON.stringify({ kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code: status })}\n`;
}

/**
 * Serves the dashboard and proxies its backend on one loopback port. It uses plain HTTP to avoid certificate warnings.
 * Other local users and other sites in the same browser can reach the port, so everything except the static files
 * requires the token.
 */
export class DashboardServer implements Runnable {
  readonly name = 'dashboard';
  readonly #options: DashboardServerOptions;

  constructor(options: DashboardServerOptions) {
    this.#options = options;
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = createServer(httpLimits, (request, response) => {
      this.#handle(request, response).catch((err: unknown) => {
        if (response.headersSent) response.destroy();
        else
          response
            .writeHead(502, json)
            .end(statusText({ status: 502, reason: 'BadGateway', message: errorMessage(err) }));
      });
    });
    const upgraded = this.#acceptUpgrades(server);
    serveInOrder(server);
    endStalledClients(server);
    await listen(server, this.#options.socket);
    await aborted(signal);
    const closed = closeServer(server);
    for (const socket of upgraded) socket.destroy();
    this.#options.backend.close();
    await closed;
  }

  /** Returns the upgraded sockets, which the HTTP server no longer tracks. */
  #acceptUpgrades(server: Server): ReadonlySet<Duplex> {
    const { token, backend } = this.#options;
    const open = new Set<Duplex>();
    server.on('upgrade', (request, socket, head) => {
      open.add(socket);
      socket.on('close', () => open.delete(socket)).on('error', () => socket.destroy());
      const rejection = checkRequest(request.headers, token);
      try {
        if (rejection === undefined) backend.upgrade(request, socket, head);
        else socket.end(`HTTP/1.1 ${rejection.status} ${rejection.reason}\r\nconnection: close\r\n\r\n`);
      } catch {
        socket.end('HTTP/1.1 502 Bad Gateway\r\nconnection: close\r\n\r\n');
      }
    });
    return open;
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { files, token, backend } = this.#options;
    const { method = 'GET', headers } = request;
    const [path = '/'] = (request.url ?? '/').split('?');
    if (path === '/') {
      response.writeHead(307, { location: '/dashboard/' }).end();
      return;
    }
    const isStatic = isLoopbackHost(headers) && path !== contextPath;
    const file = isStatic ? await files.serve({ method, path, headers }) : undefined;
    if (file !== undefined) {
      response.writeHead(file.status, { ...file.headers, 'content-length': String(file.body.length) });
      response.end(method === 'HEAD' ? undefined : file.body);
      return;
    }
    const rejection = checkRequest(headers, token);
    if (rejection !== undefined) response.writeHead(rejection.status, json).end(statusText(rejection));
    else if (path === contextPath) response.writeHead(200, json).end(JSON.stringify(backend.context?.() ?? {}));
    else backend.handle(request, response);
  }
}
