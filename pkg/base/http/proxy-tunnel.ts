import { once } from 'node:events';
import { request, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { errorMessage } from '../errors.ts';

/** The proxy has not opened the tunnel. */
export class TunnelError extends Error {
  override readonly name = 'TunnelError';
}

/** An IPv6 address has no brackets. */
interface TunnelTarget {
  readonly host: string;
  readonly port: number;
}

/** Returns the headers that log in to a proxy. */
export function proxyHeaders({ username, password }: URL): Readonly<Record<string, string>> {
  const pair = Buffer.from(`${decodeURIComponent(username)}:${decodeURIComponent(password)}`).toString('base64');
  return username === '' ? {} : { 'proxy-authorization': `Basic ${pair}` };
}

/**
 * Turns a connection to a proxy into a tunnel, with SOCKS5 or HTTP's CONNECT. The proxy resolves the target's name. Use
 * the socket in the same turn of the event loop. On failure, it is destroyed.
 */
export async function openTunnel(socket: Socket, proxy: URL, target: TunnelTarget, signal: AbortSignal): Promise<void> {
  try {
    await (proxy.protocol.startsWith('socks') ? bySocks : byConnect)(socket, proxy, target, signal);
  } catch (err) {
    socket.destroy();
    throw err;
  }
}

async function byConnect(socket: Socket, proxy: URL, { host, port }: TunnelTarget, signal: AbortSignal): Promise<void> {
  const authority = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  const headers = { host: authority, ...proxyHeaders(proxy) };
  const call = request({ createConnection: () => socket, method: 'CONNECT', path: authority, headers }).end();
  call.on('error', () => undefined);
  const [response, , head] = (await once(call, 'connect', { signal })) as [IncomingMessage, Socket, Buffer];
  if (response.statusCode !== 200) throw new TunnelError(`${response.statusCode} ${response.statusMessage}`);
  if (head.length > 0) socket.unshift(head);
}

async function bySocks(socket: Socket, proxy: URL, destination: TunnelTarget, signal: AbortSignal): Promise<void> {
  const { SocksClient } = await import('socks');
  signal.throwIfAborted();
  if (socket.destroyed) throw new TunnelError('unexpected EOF');
  const abort = (): void => void socket.destroy(new Error('the connection timed out'));
  signal.addEventListener('abort', abort);
  const login = { userId: decodeURIComponent(proxy.username), password: decodeURIComponent(proxy.password) };
  try {
    await SocksClient.createConnection({
      command: 'connect',
      destination,
      existing_socket: socket,
      // The library validates the address, but does not use it.
      proxy: { type: 5, host: proxy.hostname, port: 0, ...login },
    });
  } catch (err) {
    // Not as the cause, because the library's error contains the password.
    throw new TunnelError(errorMessage(err));
  } finally {
    signal.removeEventListener('abort', abort);
  }
}
