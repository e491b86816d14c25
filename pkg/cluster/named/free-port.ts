import { createServer } from 'node:net';
import { ClusterError } from '../cluster-error.ts';

/** Below the node ports, and below the ports that the kernel gives to outgoing connections while a cluster is stopped. */
const range = { first: 20_000, count: 10_000 };

export function isFreePort(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

/** Returns a port of 127.0.0.1 that is free and not reserved. It is random, so that concurrent commands get their own. */
export async function freePort(reserved: readonly number[] = []): Promise<number> {
  for (let attempt = 0; attempt < 100; attempt++) {
    const port = range.first + Math.floor(Math.random() * range.count);
    if (!reserved.includes(port) && (await isFreePort(port))) return port;
  }
  throw new ClusterError('port-taken', 'found no free port on 127.0.0.1', 'choose one with --api-port');
}
