/**
 * One process uses a store at a time. As with a cluster's lock, each contender announces itself and then looks for
 * others. It does so with a socket, because the docker driver's clusters share stores but cannot see each other's PIDs.
 */
import { randomUUID } from 'node:crypto';
import { mkdir, open, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import path from 'node:path';
import { errorCode } from '../../base/errors.ts';
import { listen } from '../../base/http/listen.ts';
import { listDirectory } from '../../host/proc.ts';

export type LockAttempt =
  | { readonly isLocked: true; readonly unlock: () => Promise<void> }
  | { readonly isLocked: false; readonly holders: readonly string[] };

export interface Contender {
  /** Whether to ask the holder for the store. */
  readonly asks: boolean;
  /** Is called whenever another process asks for the store. */
  readonly onWanted?: () => void;
}

function isAlive(socket: string, { asks }: Contender): Promise<boolean> {
  return new Promise((resolve) => {
    const connection = connect(socket, () => connection.end(asks ? '?' : '', () => connection.destroy()));
    // A holder that is suspended accepts no connections, until its queue is full.
    connection.on('error', (err) => resolve(!['ECONNREFUSED', 'ENOENT'].includes(errorCode(err) ?? '')));
    connection.on('close', () => resolve(true));
  });
}

/** Does not wait. Two contenders that come at the same moment can both fail. */
export async function tryLockStore(store: string, contender: Contender): Promise<LockAttempt> {
  // The sockets are beside the store, so that its holder can remove it.
  await mkdir(path.dirname(store), { recursive: true, mode: 0o700 });
  const handle = await open(path.dirname(store));
  const shortPath = `/proc/self/fd/${handle.fd}`;
  const prefix = `.${path.basename(store)}-lock-`;
  const ownName = prefix + randomUUID();
  const server = createServer((client) => client.on('error', () => undefined).on('data', () => contender.onWanted?.()));
  const unlock = async (): Promise<void> => {
    server.close();
    await handle.close();
  };
  try {
    await listen(server, { path: path.join(shortPath, ownName) });
    const others = listDirectory(shortPath).filter((name) => name.startsWith(prefix) && name !== ownName);
    const alive = await Promise.all(others.map((name) => isAlive(path.join(shortPath, name), contender)));
    if (alive.includes(true)) {
      await unlock();
      return { isLocked: false, holders: others.filter((_, index) => alive[index]) };
    }
    await Promise.all(others.map((name) => rm(path.join(shortPath, name), { force: true })));
    return { isLocked: true, unlock };
  } catch (err) {
    await unlock();
    throw err;
  }
}
