/** Other clusters, and containers with a network of their own, cannot reach the host's loopback. They use a socket. */
import { once } from 'node:events';
import { open, rm, type FileHandle } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { listen } from '../../../base/http/listen.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';
import { splice } from '../../../base/splice.ts';
import { forwarderFiles, sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import type { Target } from './forward-plan.ts';

/** The path of a socket can have only 107 bytes, so this returns one that leads through its open directory. */
function shortPath(directory: FileHandle, file: string): string {
  return `/proc/self/fd/${directory.fd}/${path.basename(file)}`;
}

/**
 * Listens on a socket, and returns a function that closes it. A client is connected when it first sends data. A silent
 * client only learns when this process exits.
 */
export async function openApiSocket(file: string, connectToApi: () => Duplex): Promise<() => Promise<void>> {
  const server = createServer({ allowHalfOpen: true }, (client) => {
    const leave = (): void => void client.end();
    client.on('error', () => undefined).once('end', leave);
    client.once('data', (first) => {
      client.off('end', leave).pause().unshift(first);
      void splice(client, connectToApi());
    });
  });
  await rm(file, { force: true });
  const directory = await open(path.dirname(file));
  const close = async (): Promise<void> => {
    server.close();
    await directory.close();
  };
  await listen(server, { path: shortPath(directory, file) }).catch(async (err: unknown) => {
    await close();
    throw err;
  });
  return close;
}

export function apiSocketServer(file: string, target: Target): Runnable {
  const run = async (signal: AbortSignal): Promise<void> => {
    const close = await openApiSocket(file, () => connect({ ...target, noDelay: true }));
    await aborted(signal);
    await close();
  };
  return { name: 'API socket', run };
}

async function connectToSocket(file: string): Promise<Socket> {
  const directory = await open(path.dirname(file));
  const socket = connect({ path: shortPath(directory, file), allowHalfOpen: true }).on('error', () => undefined);
  await once(socket, 'connect').finally(() => directory.close());
  return socket;
}

/** Connects to the API server of the running cluster in a state directory, whatever its driver is. */
export function connectToApiSocket(stateDirectory: string): Promise<Socket> {
  return connectToSocket(sandboxFiles.apiSocket.pathIn(sandboxOf(stateDirectory))).catch(() =>
    connectToSocket(forwarderFiles.apiSocket.pathIn(stateDirectory)),
  );
}

/** Passes the connections of a port to the socket of `openApiSocket`. Returns when that server has exited. */
export async function relayApiSocket(file: string, port: number, onReady: () => void): Promise<void> {
  const idle = connect(file).resume();
  await once(idle, 'connect');
  const server = createServer({ noDelay: true }, (client) => void splice(client, connect(file)));
  const closed = once(idle, 'close');
  await listen(server, { port });
  onReady();
  await closed.finally(() => server.close());
}
