/** One process uses a store at a time. The docker driver's clusters share stores, but cannot see each other's PIDs. */
import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import path from 'node:path';
import { socketsIn, tryLock } from '../../../base/files/socket-lock.ts';

export type LockAttempt =
  | { readonly isLocked: true; readonly unlock: () => Promise<void> }
  | { readonly isLocked: false; readonly holders: readonly string[] };

export interface Contender {
  /** Whether to ask the holder for the store. */
  readonly asks: boolean;
  /** Is called whenever another process asks for the store. */
  readonly onWanted?: () => void;
}

/** Does not wait. Two contenders that come at the same moment can both fail. */
export async function tryLockStore(store: string, { asks, onWanted }: Contender): Promise<LockAttempt> {
  // The sockets are beside the store, so that its holder can remove it.
  const directory = path.dirname(store);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const result = await tryLock(socketsIn(directory, onWanted), randomUUID(), `.${path.basename(store)}-`);
  if ('release' in result) return { isLocked: true, unlock: result.release };
  for (const holder of result.holders.values()) holder.leave(asks);
  return { isLocked: false, holders: [...result.holders.keys()] };
}
