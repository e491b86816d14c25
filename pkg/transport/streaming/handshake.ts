/** Negotiates the protocol of an exec, attach or port-forward connection, as a container runtime does. */
import { type IncomingMessage, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { acceptWebSocket, preferredProtocol } from '../../base/http/web-socket.ts';
import { WebSocketChannels } from './web-socket-channels.ts';

/** The arguments of an HTTP server's `upgrade` event. */
export interface UpgradeRequest {
  readonly request: IncomingMessage;
  readonly socket: Duplex;
  readonly head: Buffer;
}

export function refuseUpgrade(socket: Duplex, status: number, text: string): void {
  const lines = [
    `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
    'Content-Type: text/plain; charset=utf-8',
    `Content-Length: ${Buffer.byteLength(text)}`,
    'Connection: close',
  ];
  socket.end(`${lines.join('\r\n')}\r\n\r\n${text}`);
}

/** Upgrades to SPDY, and returns the chosen protocol. Returns undefined if it has refused the request. */
export function upgradeToSpdy({ request, socket }: UpgradeRequest, supported: readonly string[]): string | undefined {
  const offered = String(request.headers['x-stream-protocol-version'] ?? '').match(/[^,\s]+/g);
  if (offered === null) {
    refuseUpgrade(socket, 400, 'unable to upgrade: X-Stream-Protocol-Version is required\n');
    return undefined;
  }
  const protocol = offered.find((name) => supported.includes(name));
  if (protocol === undefined) {
    const choices = `client supports [${offered.join(' ')}], server accepts [${supported.join(' ')}]`;
    refuseUpgrade(socket, 403, `unable to upgrade: unable to negotiate protocol: ${choices}\n`);
    return undefined;
  }
  if (request.headers.upgrade?.toLowerCase() !== 'spdy/3.1') {
    refuseUpgrade(socket, 400, 'unable to upgrade: missing upgrade headers in request\n');
    return undefined;
  }
  const headers = `Connection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: ${protocol}`;
  socket.write(`HTTP/1.1 101 Switching Protocols\r\n${headers}\r\n\r\n`);
  return protocol;
}

/** Upgrades to a WebSocket. Returns undefined if it has refused the request. */
export async function upgradeToChannels(
  { request, socket, head }: UpgradeRequest,
  supported: readonly string[],
): Promise<WebSocketChannels | undefined> {
  const protocol = preferredProtocol(request, supported);
  if (protocol === undefined) {
    refuseUpgrade(socket, 403, '');
    return undefined;
  }
  return new WebSocketChannels(await acceptWebSocket(request, socket, head, protocol), protocol);
}
