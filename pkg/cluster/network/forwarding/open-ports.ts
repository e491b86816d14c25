/** Opens ports in this process, which is on the host's network. */
import type { RemoteInfo } from 'node:dgram';
import type { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { errorCode } from '../../../base/errors.ts';
import { type HostListener, type HostListeners, openFirst, openPort, type PortRequest } from './forward-listen.ts';

const isLoopback = (address = ''): boolean => /^((::ffff:)?127\.|::1$)/.test(address);

/** Hides the connections and datagrams of other computers from every listener of a socket. */
function rejectRemoteClients(server: EventEmitter): void {
  const emit = server.emit.bind(server);
  server.emit = (event: string, ...args: unknown[]): boolean => {
    if (event === 'message' && !isLoopback((args[1] as RemoteInfo).address)) return true;
    if (event !== 'connection' || isLoopback((args[0] as Socket).remoteAddress)) return emit(event, ...args);
    (args[0] as Socket).destroy();
    return true;
  };
}

/**
 * Opens the port of a mapping. macOS lets a user open a port below 1024 on all addresses, but not on one of them. A
 * loopback address is then imitated.
 */
export async function openMappedPort(
  protocol: PortRequest['protocol'],
  port: number,
  address?: string,
): Promise<HostListener['server']> {
  try {
    return await openPort(protocol, port, address);
  } catch (err) {
    if (errorCode(err) !== 'EACCES' || address === undefined || !isLoopback(address)) throw err;
    const server = await openPort(protocol, port, address.includes(':') ? '::' : '0.0.0.0');
    rejectRemoteClients(server);
    return server;
  }
}

export async function openPorts(requests: readonly PortRequest[]): Promise<HostListeners> {
  const listeners: (HostListener | undefined)[] = [];
  for (const request of requests) listeners.push(await openFirst(request, openMappedPort));
  return listeners;
}
