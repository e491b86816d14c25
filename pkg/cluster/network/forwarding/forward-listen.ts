import { spawn } from 'node:child_process';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import path from 'node:path';

/** The message that comes with a socket. */
export interface Opened {
  readonly index: number;
  readonly port: number;
}

export interface PortRequest {
  readonly protocol: 'TCP' | 'UDP';
  /** Ports in order of preference. 0 means any free port. */
  readonly candidates: readonly number[];
  /** Default: 127.0.0.1. */
  readonly address?: string | undefined;
}

export async function openPort(
  protocol: PortRequest['protocol'],
  port: number,
  address = '127.0.0.1',
): Promise<Server | Socket> {
  const socket =
    protocol === 'UDP'
      ? createSocket(address.includes(':') ? 'udp6' : 'udp4').bind({ port, address, exclusive: true })
      : createServer().listen(port, address);
  try {
    await once(socket, 'listening');
    return socket;
  } catch (err) {
    socket.close();
    throw err;
  }
}

/**
 * Runs in another network namespace. For each request, such as "53,8053,0/UDP", opens the first free port and passes
 * its socket to the parent process.
 */
export async function handOverPorts(requests: readonly string[]): Promise<void> {
  await sendPorts(requests);
  process.disconnect?.();
}

/** Opens the first candidate that is available. */
export async function openFirst(
  { protocol, candidates, address }: PortRequest,
  open = openPort,
): Promise<HostListener | undefined> {
  for (const port of candidates) {
    const server = await open(protocol, port, address).catch(() => undefined);
    if (server !== undefined) return { server, port: (server.address() as AddressInfo).port };
  }
  return undefined;
}

/** Each message also has the fields of `label`. */
export async function sendPorts(requests: readonly string[], label: object = {}): Promise<void> {
  for (const [index, request] of requests.entries()) {
    const [list = '', protocol, address] = request.split('/');
    const candidates = list.split(',').map(Number);
    const listener = await openFirst({ protocol: protocol === 'UDP' ? 'UDP' : 'TCP', candidates, address });
    if (listener === undefined) continue;
    const message: Opened = { ...label, index, port: listener.port };
    await new Promise<void>((resolve, reject) => {
      process.send?.(message, listener.server as Server, {}, (err) => (err === null ? resolve() : reject(err)));
    });
    // The parent has its own copy, and this one would keep the process alive.
    listener.server.close();
  }
}

export interface HostListener {
  readonly port: number;
  /** A Socket for UDP. */
  readonly server: Server | Socket;
}

/** Has undefined for a request whose candidates are all taken. */
export type HostListeners = readonly (HostListener | undefined)[];

export type OpenPorts = (requests: readonly PortRequest[]) => Promise<HostListeners>;

export function requestText({ protocol, candidates, address }: PortRequest): string {
  return `${candidates.join(',')}/${protocol}${address === undefined ? '' : `/${address}`}`;
}

/** Opens ports in the network namespace that the command `enter` runs its arguments in. */
export async function openPortsThrough(
  [program, ...flags]: readonly [string, ...string[]],
  requests: readonly PortRequest[],
): Promise<HostListeners> {
  // This dedicated bundle starts five times as fast as the combined one.
  const small = path.join(import.meta.dirname, 'listen.cjs');
  const script = existsSync(small) ? [small] : [process.argv[1] ?? '', 'internal', 'listen'];
  const child = spawn(program, [...flags, process.execPath, ...script, ...requests.map(requestText)], {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const opened = requests.map((): HostListener | undefined => undefined);
  child.on('message', (message, handle) => {
    const { index, port } = message as Opened;
    if (handle !== undefined) opened[index] = { port, server: handle as Server | Socket };
  });
  await once(child, 'close');
  if (child.exitCode === 0) return opened;
  for (const listener of opened) listener?.server.close();
  throw new Error(`failed to open ports: the helper process exited with code ${child.exitCode}`);
}
