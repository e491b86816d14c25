import { open } from 'node:fs/promises';

/** The sockets in the cache. */
export const builderSockets = {
  /** That of the service, for Docker's clients. */
  service: 'docker.sock',
  dockerd: 'dockerd.sock',
  containerd: 'containerd.sock',
} as const;

/** Calls `work` with a short path of a directory, because the path of a socket can have only 107 bytes. */
export async function withShortPath<T>(directory: string, work: (shortPath: string) => Promise<T>): Promise<T> {
  const handle = await open(directory);
  return work(`/proc/self/fd/${handle.fd}`).finally(() => handle.close());
}
