import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { httpLimits } from '../../../base/http/http-limits.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';

const portSuffix = (port = 0): string => `:${port.toString(16).toUpperCase().padStart(4, '0')}`;

/** Returns the owners of the sockets that are connected to this one's port from its peer's. Only Linux lists them. */
async function peerUsers({ localPort, remotePort }: Socket): Promise<readonly number[]> {
  const tables = ['tcp', 'tcp6'].map((name) => readFile(`/proc/net/${name}`, 'utf8').catch(() => ''));
  return (await Promise.all(tables))
    .flatMap((table) => table.split('\n'))
    .map((row) => row.trim().split(/\s+/))
    .filter(([, local, remote]) => local?.endsWith(portSuffix(remotePort)) && remote?.endsWith(portSuffix(localPort)))
    .map(([, , , , , , , uid]) => Number(uid));
}

export interface OneTimeLinkOptions {
  /** The link stops working when this aborts. */
  readonly signal: AbortSignal;
  /** The users whose browsers may follow the link. */
  readonly uids: readonly number[];
}

/**
 * Returns a link that redirects to a URL once. Unlike the dashboard's URL, it can be an argument of a browser, which
 * every user of the host can read for as long as the browser runs.
 */
export async function serveOneTimeLink(target: string, { signal, uids }: OneTimeLinkOptions): Promise<string> {
  const linkPath = `/${randomBytes(24).toString('base64url')}`;
  const respond = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
    const isAllowed = request.url === linkPath && (await peerUsers(request.socket)).every((uid) => uids.includes(uid));
    if (!isAllowed || !server.listening) {
      response.writeHead(403, { connection: 'close' }).end('Open the URL that "coxswain dashboard" has printed.\n');
      return;
    }
    response.writeHead(303, { location: target, 'cache-control': 'no-store', connection: 'close' });
    response.end(() => server.closeAllConnections());
    server.close();
  };
  const server = serveInOrder(createServer(httpLimits, (request, response) => void respond(request, response)));
  await once(server.listen({ port: 0, host: '127.0.0.1', signal }), 'listening');
  signal.addEventListener('abort', () => server.closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}${linkPath}`;
}
