import { existsSync, readdirSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Server as SocketServer } from 'node:net';
import path from 'node:path';
import { endStalledClients, httpLimits } from '../../base/http-limits.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';

/**
 * A folder of its own: what a browser keeps to open the site without a network is for this folder alone, and not for what
 * another program may serve at the same port one day.
 */
export const siteRoot = '/coxswain/';

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
};

/** What `make site` has written. */
export function findSite(programFolder: string): string | undefined {
  return ['site', '../site']
    .map((name) => path.join(programFolder, name))
    .find((folder) => existsSync(path.join(folder, 'index.html')));
}

/** The files of the site, to browsers of this machine. */
export class SiteServer implements Runnable {
  readonly name = 'site';
  readonly #folder: string;
  /** Nothing else is served, whatever a path says. */
  readonly #files: ReadonlySet<string>;
  readonly #socket: SocketServer;

  /** `socket` listens already. */
  constructor(folder: string, socket: SocketServer) {
    this.#folder = folder;
    this.#files = new Set(readdirSync(folder));
    this.#socket = socket;
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = createServer(httpLimits, (request, response) => {
      this.#answer(request, response).catch(() => response.destroy());
    });
    endStalledClients(server);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen(this.#socket, resolve);
    });
    await aborted(signal);
    const closed = new Promise((resolve) => {
      server.close(resolve);
    });
    server.closeAllConnections();
    await closed;
  }

  async #answer({ method, url = '/' }: IncomingMessage, response: ServerResponse): Promise<void> {
    const [asked = ''] = url.split('?');
    if (asked === '/' || asked === siteRoot.slice(0, -1)) {
      response.writeHead(307, { location: siteRoot }).end();
      return;
    }
    const name = asked.slice(siteRoot.length) || 'index.html';
    const common = { 'x-content-type-options': 'nosniff', 'x-frame-options': 'DENY', 'cache-control': 'no-cache' };
    if (!asked.startsWith(siteRoot) || !this.#files.has(name)) {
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
