import { spawn, type ChildProcess } from 'node:child_process';
import { createSocket, type Socket } from 'node:dgram';
import { once } from 'node:events';
import { closeSync, existsSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import path from 'node:path';

/** The inherited descriptor of the host's network namespace. */
export const hostNetworkFd = 4;

interface Opened {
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
 * Runs in the host's network namespace. For each request, such as "53,8053,0/UDP", opens the first free port and passes
 * its socket to the parent process.
 */
export async function handOverPorts(requests: readonly string[]): Promise<void> {
  await sendPorts(requests, process);
  process.disconnect?.();
}

/**
 * A process in a user namespace cannot return to the host's network namespace. This process therefore stays there,
 * starts the forwarder with `command` and `inherited` descriptors starting at 3, and opens ports on its behalf.
 */
export function servePorts(inherited: number, [program = '', ...args]: readonly string[]): void {
  const fds = Array.from({ length: inherited }, (_, index) => 3 + index);
  const child = spawn(program, args, { stdio: ['ignore', 'inherit', 'inherit', ...fds, 'ipc'] });
  for (const fd of fds) closeSync(fd);
  child.on('message', (requests) => {
    void sendPorts(requests as readonly string[], child).then(() => child.send('done'));
  });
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

async function sendPorts(requests: readonly string[], to: Partial<Pick<ChildProcess, 'send'>>): Promise<void> {
  for (const [index, request] of requests.entries()) {
    const [list = '', protocol, address] = request.split('/');
    const candidates = list.split(',').map(Number);
    const listener = await openFirst({ protocol: protocol === 'UDP' ? 'UDP' : 'TCP', candidates, address });
    if (listener === undefined) continue;
    const message: Opened = { index, port: listener.port };
    await new Promise<void>((resolve, reject) => {
      to.send?.(message, listener.server as Server, {}, (err) => (err === null ? resolve() : reject(err)));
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

function requestText({ protocol, candidates, address }: PortRequest): string {
  return `${candidates.join(',')}/${protocol}${address === undefined ? '' : `/${address}`}`;
}

/** Responses carry no ID, so requests are sent one at a time. */
let lastRequest: Promise<HostListeners> = Promise.resolve([]);

/** The client of `servePorts`. */
function requestFromParent(requests: readonly PortRequest[]): Promise<HostListeners> {
  const opened = requests.map((): HostListener | undefined => undefined);
  return new Promise((resolve) => {
    const receive = (message: unknown, handle: unknown): void => {
      if (message === 'done') {
        process.off('message', receive);
        resolve(opened);
        return;
      }
      const { index, port } = message as Opened;
      opened[index] = { port, server: handle as Server | Socket };
    };
    process.on('message', receive);
    process.send?.(requests.map(requestText));
  });
}

/** Opens ports on the host from inside the sandbox, through a short-lived process. */
export function openHostPorts(requests: readonly PortRequest[]): Promise<HostListeners> {
  if (process.send !== undefined) return (lastRequest = lastRequest.then(() => requestFromParent(requests)));
  const inherited = Array.from({ length: hostNetworkFd - 3 }, () => 'ignore' as const);
  return openPortsThrough(['nsenter', `--net=/proc/self/fd/${hostNetworkFd}`], requests, [...inherited, hostNetworkFd]);
}

/** Opens ports in the network namespace that the command `enter` runs its arguments in. `fds` start at descriptor 3. */
export async function openPortsThrough(
  [program, ...flags]: readonly [string, ...string[]],
  requests: readonly PortRequest[],
  fds: readonly ('ignore' | number)[] = [],
): Promise<HostListeners> {
  // This dedicated bundle starts five times as fast as the combined one.
  const small = path.join(import.meta.dirname, 'listen.cjs');
  const script = existsSync(small) ? [small] : [process.argv[1] ?? '', 'internal', 'listen'];
  const child = spawn(program, [...flags, process.execPath, ...script, ...requests.map(requestText)], {
    stdio: ['ignore', 'inherit', 'inherit', ...fds, 'ipc'],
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
