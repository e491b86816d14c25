import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createConnection, createServer, type Server } from 'node:net';
import { networkInterfaces } from 'node:os';
import { backendPorts, backendRange } from './services.ts';

const serviceRange = '10.96.0.0/12';
const silenceMs = 50;

function ip(...args: readonly string[]): void {
  const { status, stderr } = spawnSync('ip', args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`ip ${args.join(' ')}: ${stderr}`);
}

/** Prepares an empty network namespace. Throws if the namespace has any interface besides loopback. */
export async function buildNetwork(): Promise<readonly Server[]> {
  const others = Object.keys(networkInterfaces()).filter((name) => name !== 'lo');
  if (others.length > 0)
    throw new Error(
      `this needs a network namespace of its own, not one with ${others.join()}: use "make bench NAME=proxy"`,
    );
  ip('link', 'set', 'lo', 'up');
  ip('route', 'add', 'local', backendRange, 'dev', 'lo');
  ip('address', 'add', '10.200.255.254/32', 'dev', 'lo');
  ip('route', 'add', serviceRange, 'dev', 'lo', 'src', '10.200.255.254');
  const servers = backendPorts.map((port) =>
    createServer((socket) => socket.on('error', () => undefined).end(String(port))).listen(port, '0.0.0.0'),
  );
  await Promise.all(servers.map((server) => once(server, 'listening')));
  return servers;
}

/** Connects to a Service, and returns the port of the backend that responded, if any. */
export function backendPort(serviceIp: string): Promise<number | undefined> {
  return new Promise((resolve) => {
    const socket = createConnection({ host: serviceIp, port: 80 });
    let text = '';
    socket.setTimeout(silenceMs, () => socket.destroy());
    socket.on('data', (chunk) => (text += chunk.toString()));
    socket.on('error', () => undefined);
    socket.on('close', () => resolve(text === '' ? undefined : Number(text)));
  });
}
