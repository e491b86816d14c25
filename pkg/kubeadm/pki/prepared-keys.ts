/** A control plane has 16 keys, and one for RSA takes a tenth of a second. They are generated ahead, in memory only. */
import { availableParallelism } from 'node:os';
import { generateKeys, type KeyObjects } from '../../pki/keys.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';

/** Node.js has four threads for such work, and file operations need one of them. */
const threadsMax = 3;

/** By the configuration that they are generated for, in the order in which they become ready. */
const preparedKeys = new WeakMap<ClusterConfiguration, Promise<KeyObjects>[]>();

/** Starts generating keys in the background, for the next calls of `takeKeys`. */
export function prepareKeys(cluster: ClusterConfiguration, count: number): void {
  if (preparedKeys.has(cluster)) return;
  const threads = Math.min(availableParallelism(), threadsMax);
  const queue: Promise<KeyObjects>[] = [];
  for (let index = 0; index < count; index++) {
    const turn = queue[index - threads] ?? Promise.resolve();
    const keys = turn.then(() => generateKeys(cluster.encryptionAlgorithm));
    // The error is thrown where the key is awaited.
    keys.catch(() => undefined);
    queue.push(keys);
  }
  preparedKeys.set(cluster, queue);
}

/** Returns a new key pair with the configured algorithm. No two calls get the same one. */
export function takeKeys(cluster: ClusterConfiguration): Promise<KeyObjects> {
  return preparedKeys.get(cluster)?.shift() ?? generateKeys(cluster.encryptionAlgorithm);
}
