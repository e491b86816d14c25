/** A control plane has 16 keys, and one for RSA takes a tenth of a second. They are generated ahead. */
import { createPublicKey } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { parsePrivateKey } from '../../base/crypto/parse-keys.ts';
import { attempt } from '../../base/errors.ts';
import { generateKeys, type KeyObjects } from '../../base/pki/keys.ts';
import { kubeadmPaths } from '../config/constants.ts';
import type { ClusterConfiguration } from '../config/kinds.ts';
import type { NodeFiles } from '../node/files.ts';

/** Node.js has four threads for such work, and file operations need one of them. */
const threadsMax = 3;

/** By the configuration that they are generated for, in the order in which they become ready. */
const preparedKeys = new WeakMap<ClusterConfiguration, Promise<KeyObjects>[]>();

/** Returns the keys from "coxswain create" that have the configured algorithm. A later run does not get them again. */
export async function claimEarlyKeys(cluster: ClusterConfiguration, files: NodeFiles): Promise<readonly KeyObjects[]> {
  // A user without root cannot read the file. The preflight checks report that.
  const text = await files.read(kubeadmPaths.earlyKeys).catch(() => undefined);
  if (text === undefined) return [];
  await files.remove(kubeadmPaths.earlyKeys);
  return text
    .split(/^(?=-----BEGIN )/m)
    .flatMap((pem) => attempt(() => parsePrivateKey(pem)) ?? [])
    .filter((key) => cluster.encryptionAlgorithm === `RSA-${key.asymmetricKeyDetails?.modulusLength}`)
    .map((privateKey) => ({ privateKey, publicKey: createPublicKey(privateKey) }));
}

/** Starts generating keys in the background, for the next calls of `takeKeys`. */
export function prepareKeys(cluster: ClusterConfiguration, count: number, earlyKeys: readonly KeyObjects[] = []): void {
  if (preparedKeys.has(cluster)) return;
  const threads = Math.min(availableParallelism(), threadsMax);
  const queue = earlyKeys.map((keys) => Promise.resolve(keys));
  for (let index = queue.length; index < count; index++) {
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
