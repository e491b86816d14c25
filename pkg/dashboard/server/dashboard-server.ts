import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Server as SocketServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { errorMessage } from '../../base/errors.ts';
import { endStalledClients, httpLimits } from '../../base/http-limits.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';
import type { PageFiles } from './static-files.ts';
import { asksThisMachine, refusalOf, type Refusal } from './request-guard.ts';

/** What the page is about. Its requests have come with the token. */
export interface Subject {
  pass(request: IncomingMessage, response: ServerResponse): void;
  upgrade(request: IncomingMessage, socket: Duplex, head: Buffer): void;
  close(): void;
}

export interface PageServerOptions {
  readonly files: PageFiles;
  /** Whoever has it may do what the subject lets its user do. */
  readonly token: string;
  readonly subject: Subject;
  /** Listens at 127.0.0.1 already, or is the number of an open file that does. */
  readonly socket: SocketServer | { readonly fd: number };
}

const json = { 'content-type': 'application/json', 'x-content-type-options': 'nosniff' };

function statusText({ status, reason, message }: Refusal): string {
  return `${JSON.stringify({ kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Failure', message, reason, code: status })}\n`;
}

/**
 * The page and its cluster at one address of this machine, over plain HTTP, so that no browser warns of a certificate. Other
 * users of the machine, and pages elsewhere that the same browser has open, reach the port, too: everything but the page's own
 * files needs the token.
 */
export class PageServer implements Runnable {
  readonly name = 'page';
  readonly #options: PageServerOptions;

  constructor(options: PageServerOptions) {
    this.#options = options;
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = createServer(httpLimits, (request, response) => {
      this.#answer(request, response).catch((err: unknown) => {
        if (response.headersSent) response.destroy();
        else
          response
            .writeHead(502, json)
            .end(statusText({ status: 502, reason: 'BadGateway', message: errorMessage(err) }));
      });
    });
    const upgraded = this.#takeUpgrades(server);
    endStalledClients(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(this.#options.socket, resolve);
    });
    await aborted(signal);
    const closed = new Promise((resolve) => {
      server.close(resolve);
    });
    server.closeAllConnections();
    for (const socket of upgraded) socket.destroy();
    this.#options.subject.close();
    await closed;
  }

  /** Returns the connections that the server no longer counts as its own. */
  #takeUpgrades(server: Server): ReadonlySet<Duplex> {
    const { token, subject } = this.#options;
    const open = new Set<Duplex>();
    server.on('upgrade', (request, socket, head) => {
      open.add(socket);
      socket.on('close', () => open.delete(socket)).on('error', () => socket.destroy());
      const refusal = refusalOf(request.headers, token);
      try {
        if (refusal === undefined) subject.upgrade(request, socket, head);
        else socket.end(`HTTP/1.1 ${refusal.status} ${refusal.reason}\r\nconnection: close\r\n\r\n`);
      } catch {
        socket.end('HTTP/1.1 502 Bad Gateway\r\nconnection: close\r\n\r\n');
      }
    });
    return open;
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { files, token, subject } = this.#options;
    const { method = 'GET', headers } = request;
    const [path = '/'] = (request.url ?? '/').split('?');
    if (path === '/') {
      response.writeHead(307, { location: '/glass/' }).end();
      return;
    }
    const page = asksThisMachine(headers) ? await files.answer({ method, path, headers }) : undefined;
    if (page !== undefined) {
      response.writeHead(page.status, { ...page.headers, 'content-length': String(page.body.length) });
      response.end(method === 'HEAD' ? undefined : page.body);
      return;
    }
    const refusal = refusalOf(headers, token);
    if (refusal === undefined) subject.pass(request, response);
    else response.writeHead(refusal.status, json).end(statusText(refusal));
  }
}
