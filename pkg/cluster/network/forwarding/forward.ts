import { Socket as DatagramSocket } from 'node:dgram';
import { once } from 'node:events';
import { createServer, Socket, type Server } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';
import { errorCode } from '../../../base/errors.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { abortConnection, splice } from '../../../base/splice.ts';
import { serveUntil } from '../../host/serve-until.ts';
import { forwardDatagrams } from './forward-datagrams.ts';
import type { Target } from './forward-plan.ts';
import { routeTo } from './pod-routes.ts';

/** A node that is off does not respond at all, so the next one is tried after this timeout. */
const connectTimeoutMs = 1_000;
/** A client that has just seen its pod become ready is faster than kube-proxy, so its connection waits for the rule. */
const retryMs = 50;
const retriesMax = 100;

async function tryEachTarget(targets: readonly Target[]): Promise<Socket> {
  let cause: unknown = new Error('there is no target');
  for (const [index, target] of targets.entries()) {
    const { host, port } = target;
    let timer: NodeJS.Timeout | undefined;
    try {
      await routeTo(target);
      const socket = new Socket({ allowHalfOpen: true }).setNoDelay(true);
      socket.on('error', () => undefined).connect({ host, port });
      // The last target gets the operating system's timeout.
      if (index < targets.length - 1)
        timer = setTimeout(() => socket.destroy(new Error('timed out')), connectTimeoutMs);
      await once(socket, 'connect');
      return socket;
    } catch (err) {
      cause = err;
    } finally {
      clearTimeout(timer);
    }
  }
  throw cause;
}

/** Connects to the first target that accepts; rejects when none does. */
export async function connectFirst(targets: readonly Target[]): Promise<Socket> {
  for (let retries = 0; ; retries++) {
    try {
      return await tryEachTarget(targets);
    } catch (err) {
      const isEarly = errorCode(err) === 'ECONNREFUSED' && targets.some(({ isReady }) => isReady);
      if (!isEarly || retries === retriesMax) throw err;
      await delay(retryMs);
    }
  }
}

/** Joins a client to the connection that `connectTarget` opens, and resets it if that fails. */
export function relayConnection(client: Socket, connectTarget: () => Promise<Duplex>): void {
  client.on('error', () => client.destroy());
  connectTarget().then(
    (target) => splice(client, target),
    () => abortConnection(client),
  );
}

export function relayConnections(server: Server, connectTarget: () => Promise<Duplex>): void {
  // Set here because the server may come from another process.
  (server as { allowHalfOpen?: boolean }).allowHalfOpen = true;
  server.on('connection', (client) => relayConnection(client, connectTarget));
}

/** Forwards a server's connections. `targets` is called for each connection. */
export function forwardConnections(server: Server, targets: () => readonly Target[]): void {
  relayConnections(server, () => connectFirst(targets()));
}

/** Forwards the connections of a TCP server, or the datagrams of a UDP socket. */
export function forwardTraffic(server: Server | DatagramSocket, targets: () => readonly Target[]): void {
  if (server instanceof DatagramSocket) forwardDatagrams(server, targets);
  else forwardConnections(server, targets);
}

/** Forwards TCP connections from an inherited socket in another network namespace to a target in this one. */
export function socketForwarder(fd: number, target: Target): Runnable {
  const server = createServer();
  forwardConnections(server, () => [target]);
  return { name: 'forward', run: (signal) => serveUntil(server, { fd }, signal) };
}
