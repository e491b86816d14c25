import { randomInt } from 'node:crypto';
import { createServer, type ListenOptions } from 'node:net';

export function canListen(at: ListenOptions): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(at, () => server.close(() => resolve(true)));
  });
}

export const isFreePort = (port: number): Promise<boolean> => canListen({ port, host: '127.0.0.1' });

/**
 * Returns a free, unreserved port of 127.0.0.1, or undefined after 100 attempts. It is random, so that concurrent
 * commands are unlikely to collide. It is below the NodePort range, and below the ephemeral ports that an outgoing
 * connection could take before the listener does.
 */
export async function findFreePort(reserved: readonly number[] = [], lowest = 20_000): Promise<number | undefined> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const port = randomInt(lowest, 30_000);
    if (!reserved.includes(port) && (await isFreePort(port))) return port;
  }
  return undefined;
}
