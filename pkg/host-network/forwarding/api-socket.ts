/** A container with a network of its own cannot reach the host's loopback, so it gets the API server as a socket. */
import { once } from 'node:events';
import { open, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import path from 'node:path';
import { listen } from '../../base/http/listen.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import { splice } from '../../base/splice.ts';
import { serveUntil } from '../../host/serve-until.ts';
import type { Target } from './forward-plan.ts';

/** Connects a client to `target` when it first sends data. A silent client only learns when this process exits. */
export function apiSocketServer(file: string, target: Target): Runnable {
  const server = createServer((client) => {
    client.on('error', () => undefined);
    client.once('data', (first) => {
      client.pause().unshift(first);
      void splice(client, connect({ ...target, noDelay: true }));
    });
  });
  const run = async (signal: AbortSignal): Promise<void> => {
    await rm(file, { force: true });
    // The path of a socket can have only 107 bytes.
    const directory = await open(path.dirname(file));
    const short = `/proc/self/fd/${directory.fd}/${path.basename(file)}`;
    await serveUntil(server, { path: short }, signal).finally(() => directory.close());
  };
  return { name: 'API socket', run };
}

/** Passes the connections of a port to the socket of `apiSocketServer`. Returns when that server has exited. */
export async function relayApiSocket(file: string, port: number, onReady: () => void): Promise<void> {
  const idle = connect(file).resume();
  await once(idle, 'connect');
  const server = createServer({ noDelay: true }, (client) => void splice(client, connect(file)));
  const closed = once(idle, 'close');
  await listen(server, { port });
  onReady();
  await closed.finally(() => server.close());
}
