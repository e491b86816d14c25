import { createServer } from 'node:net';
import { ClusterError } from '../contracts/cluster-error.ts';

/**
 * Below the NodePort range, and below the ephemeral ports that outgoing connections could take while a cluster is
 * stopped.
 */
const range = { first: 20_000, count: 10_000 };

export function isFreePort(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

/** Returns a free, unreserved port of 127.0.0.1. It is random, so that concurrent commands are unlikely to collide. */
export async function freePort(reserved: readonly number[] = []): Promise<number> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const port = range.first + Math.floor(Math.random() * range.count);
    if (!reserved.includes(port) && (await isFreePort(port))) return port;
  }
  throw new ClusterError('port-taken', 'found no free port on 127.0.0.1', 'choose one with --api-port');
}
