import { existsSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Server as SocketServer } from 'node:net';
import path from 'node:path';
import { endStalledClients, httpLimits } from '../../../base/http/http-limits.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';
import { closeServer, listen } from '../../../base/http/listen.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';

/**
 * The playground is served under its own path. This limits the service worker's scope, so it does not intercept another
 * application that later uses the same port.
 */
export const siteRoot = '/coxswain/';

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
};

/** Returns the directory of the built playground, if there is one. */
export function findSite(binaryDirectory: string): string | undefined {
  return ['site', '../site']
    .map((name) => path.join(binaryDirectory, name))
    .find((directory) => existsSync(path.join(directory, 'index.html')));
}

/** Serves the playground's static files. */
export class SiteServer implements Runnable {
  readonly name = 'site';
  readonly #folder: string;
  /** The allowlist of file names. It prevents path traversal. */
  readonly #files: ReadonlySet<string>;
  readonly #socket: SocketServer;

  /** `socket` must already be listening. */
  constructor(directory: string, socket: SocketServer) {
    this.#folder = directory;
    this.#files = new Set(readdirSync(directory));
    this.#socket = socket;
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = createServer(httpLimits, (request, response) => {
      this.#serve(request, response).catch(() => response.destroy());
    });
    serveInOrder(server);
    endStalledClients(server);
    await listen(server, this.#socket);
    await aborted(signal);
    await closeServer(server);
  }

  async #serve({ method, url = '/' }: IncomingMessage, response: ServerResponse): Promise<void> {
    const [requested = ''] = url.split('?');
    if (requested === '/' || requested === siteRoot.slice(0, -1)) {
      response.writeHead(307, { location: siteRoot }).end();
      return;
    }
    const name = requested.slice(siteRoot.length) || 'index.html';
    const common = { 'x-content-type-options': 'nosniff', 'x-frame-options': 'DENY', 'cache-control': 'no-cache' };
    if (!requested.startsWith(siteRoot) || !this.#files.has(name)) {
      response.writeHead(404, common).end();
    } else if (method !== 'GET' && method !== 'HEAD') {
      response.writeHead(405, { ...common, allow: 'GET, HEAD' }).end();
    } else {
      const body = await readFile(path.join(this.#folder, name));
      const type = types[path.extname(name)] ?? 'application/octet-stream';
      response.writeHead(200, { ...common, 'content-type': type, 'content-length': String(body.length) });
      response.end(method === 'HEAD' ? undefined : body);
    }
  }
}
