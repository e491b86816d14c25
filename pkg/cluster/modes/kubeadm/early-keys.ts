/** Generates RSA keys for `kubeadm init` while a new cluster's first node boots, which leaves all but one core idle. */
import { generateKeyPair } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { promisify } from 'node:util';
import { kubeadmPaths } from '../../../kubeadm/config/constants.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';

/** The keys are generated in libuv's pool of four threads, which file operations need too. */
const threadsMax = 3;

/** Returns a private key in PEM format. */
type KeyGenerator = () => Promise<string>;

export async function generateRsaKey(): Promise<string> {
  const { privateKey } = await promisify(generateKeyPair)('rsa', {
    modulusLength: 2048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  return privateKey;
}

/**
 * Starts generating up to `count` keys. The returned function stops that, and returns the finished ones in PEM format.
 * It returns no key twice.
 */
export function startEarlyKeys(count: number, generate: KeyGenerator, cores = availableParallelism()): () => string {
  let isStopped = false;
  const keys: string[] = [];
  let startedCount = 0;
  const generateInTurn = async (): Promise<void> => {
    while (startedCount < count && !isStopped) {
      startedCount++;
      keys.push(await generate());
    }
  };
  for (let index = 0; index < Math.min(cores - 1, threadsMax); index++) {
    // kubeadm generates whatever is missing.
    generateInTurn().catch(() => undefined);
  }
  return () => {
    isStopped = true;
    return keys.splice(0).join('');
  };
}

/** Boots the nodes, and gives the first one the keys that are finished by then. */
export async function withEarlyKeys<Booted extends { readonly control: ClusterNode }>(
  { earlyKeyCount = 0 }: { readonly earlyKeyCount?: number },
  boot: () => Promise<Booted>,
): Promise<Booted> {
  if (earlyKeyCount === 0) return boot();
  const stop = startEarlyKeys(earlyKeyCount, generateRsaKey);
  try {
    const booted = await boot();
    const keys = stop();
    if (keys !== '') await booted.control.writeFile(kubeadmPaths.earlyKeys, keys, 0o600);
    return booted;
  } finally {
    stop();
  }
}
