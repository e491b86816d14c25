import { advice, setting } from '../../base/advice.ts';
import { findFreePort } from '../../base/http/free-port.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';

/** Returns a free, unreserved port of 127.0.0.1. */
export async function freePort(reserved: readonly number[] = []): Promise<number> {
  const port = await findFreePort(reserved);
  if (port !== undefined) return port;
  throw new ClusterError(
    'port-taken',
    'found no free port on 127.0.0.1',
    advice`choose one with ${setting('api-port')}`,
  );
}
