/** Generates RSA keys for `kubeadm init` while a new cluster's first node boots, which leaves all but one core idle. */
import { availableParallelism } from 'node:os';
import { kubeadmPaths } from '../../../kubeadm/config/constants.ts';
import type { ClusterNode } from '../../../cluster-model/contracts/node.ts';
import { currentRootfs, withOwnLibraries } from '../../../host/rootfs.ts';
import { mustRun } from '../../../host/run-command.ts';
import { cacheOf } from '../../../cluster-model/state/layout.ts';

const processesMax = 4;

/** Returns a private key in PEM format. */
type KeyGenerator = (signal: AbortSignal) => Promise<string>;

/** Uses the nodes' OpenSSL, which is four times as fast as the one in Node.js 20. */
export function opensslKeyGenerator(rootfs: string): KeyGenerator {
  const [loader, ...openssl] = withOwnLibraries(rootfs, 'usr/bin/openssl');
  const env = { OPENSSL_CONF: '/dev/null', LD_PRELOAD: '', LD_LIBRARY_PATH: '' };
  return (signal) => mustRun(loader, [...openssl, 'genrsa', '2048'], { env, signal });
}

/**
 * Starts generating up to `count` keys. The returned function stops that, and returns the finished ones in PEM format.
 * It returns no key twice.
 */
export function startEarlyKeys(count: number, generate: KeyGenerator, cores = availableParallelism()): () => string {
  const stop = new AbortController();
  const keys: string[] = [];
  let startedCount = 0;
  const generateInTurn = async (): Promise<void> => {
    while (startedCount < count && !stop.signal.aborted) {
      startedCount++;
      keys.push(await generate(stop.signal));
    }
  };
  for (let index = 0; index < Math.min(cores - 1, processesMax); index++) {
    // kubeadm generates whatever is missing.
    generateInTurn().catch(() => undefined);
  }
  return () => {
    stop.abort();
    return keys.splice(0).join('');
  };
}

/** Boots the nodes, and gives the first one the keys that are finished by then. */
export async function withEarlyKeys<Booted extends { readonly control: ClusterNode }>(
  { stateDirectory, earlyKeyCount = 0 }: { readonly stateDirectory: string; readonly earlyKeyCount?: number },
  boot: () => Promise<Booted>,
): Promise<Booted> {
  if (earlyKeyCount === 0) return boot();
  const stop = startEarlyKeys(earlyKeyCount, opensslKeyGenerator(currentRootfs(cacheOf(stateDirectory))));
  try {
    const booted = await boot();
    const keys = stop();
    if (keys !== '') await booted.control.writeFile(kubeadmPaths.earlyKeys, keys, 0o600);
    return booted;
  } finally {
    stop();
  }
}
