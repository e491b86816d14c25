import { connect, createServer, type Server, type Socket } from 'node:net';
import type { Runnable } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';

export interface Target {
  readonly host: string;
  readonly port: number;
}

/** A machine that is off does not answer at all; the next one may. */
const connectTimeoutMs = 1_000;

/** Connects to the first target that accepts; rejects when none does. */
export async function connectFirst(targets: readonly Target[]): Promise<Socket> {
  let cause: unknown = new Error('there is no target');
  for (const [index, { host, port }] of targets.entries())
    try {
      return await new Promise<Socket>((resolve, reject) => {
        const socket = connect({ host, port, allowHalfOpen: true, noDelay: true });
        // The last one gets the time that the system gives.
        const timer = setTimeout(() => socket.destroy(new Error('timed out')), connectTimeoutMs);
        if (index === targets.length - 1) clearTimeout(timer);
        socket.once('error', (err) => {
          clearTimeout(timer);
          reject(err);
        });
        socket.once('connect', () => {
          clearTimeout(timer);
          resolve(socket);
        });
      });
    } catch (err) {
      cause = err;
    }
  throw cause;
}

/** Passes a server's connections on. `targets` is asked for each of them. */
export function passOn(server: Server, targets: () => readonly Target[]): void {
  // Also for a server that another process has made.
  (server as { allowHalfOpen?: boolean }).allowHalfOpen = true;
  server.on('connection', (client) => {
    client.on('error', () => client.destroy());
    client.setNoDelay(true);
    connectFirst(targets()).then(
      (target) => {
        client.on('close', () => {
          if (client.errored !== null) target.destroy();
        });
        target.on('error', () => client.destroy());
        if (client.destroyed) target.destroy();
        client.pipe(target);
        target.pipe(client);
      },
      () => client.resetAndDestroy(),
    );
  });
}

/**
 * Passes TCP connections of a socket that this process inherited (from another network namespace) on to `host:port` of
 * its own.
 */
export class SocketForwarder implements Runnable {
  readonly name = 'forward';
  readonly #fd: number;
  readonly #target: Target;
  constructor(fd: number, host: string, port: number) {
    this.#fd = fd;
    this.#target = { host, port };
  }

  async run(signal: AbortSignal): Promise<void> {
    const server = createServer();
    passOn(server, () => [this.#target]);
    await new Promise<void>((resolve, reject) => {
      server.once('error', reject).listen({ fd: this.#fd }, resolve);
    });
    await aborted(signal);
    server.close();
  }
}
