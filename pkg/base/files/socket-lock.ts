/**
 * A lock between processes that share a directory. Node.js cannot lock files, so the holder listens on a Unix socket in
 * the directory. Others can then check whether it is alive, from any network, PID or mount namespace.
 *
 *   announce: listen at new-ID, rename it to lock-ID
 *   check:    connect to every other lock-*      refused: its process has exited, remove the file
 *                                                accepted: withdraw
 *
 * Each process announces itself before checking, so of two processes at least one sees the other. The kernel closes the
 * connections of a killed process, and the next process removes its file. A socket belongs to one kernel, so this does
 * not cover hosts or VMs that share a directory over a network. It works only on Linux.
 */
import { closeSync, openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { errorCode } from '../errors.ts';
import { listen } from '../http/listen.ts';
import { onAbort } from '../signals.ts';

export interface DirectoryLock {
  release(): Promise<void>;
}

/** A connection to a live process. End it with one of the methods. */
export interface LockHolder {
  /** Resolves when the process has withdrawn or exited, or the signal aborts. */
  ended(signal: AbortSignal): Promise<void>;
  /** Ends the connection. With `asks`, it first tells the process that its lock is wanted. */
  leave(asks: boolean): void;
}

export interface InUse {
  /** The other processes, by the names of their sockets. */
  readonly holders: ReadonlyMap<string, LockHolder>;
}

/** The sockets in a directory, by name. etcd's simulation has its own implementation. */
export interface DirectorySockets {
  list(): readonly string[];
  /** Atomic. */
  rename(from: string, to: string): void;
  /** Does nothing when there is none. */
  remove(name: string): void;
  /** Listens until `release`. Rejects if the file system does not support sockets. */
  listen(name: string): Promise<DirectoryLock>;
  /** Returns undefined if no process is listening. */
  reach(name: string): Promise<LockHolder | undefined>;
}

/**
 * Does not wait, and two processes that come at the same moment can both fail. `id` must be unique. `prefix` separates
 * the locks of one directory.
 */
export async function tryLock(sockets: DirectorySockets, id: string, prefix = ''): Promise<DirectoryLock | InUse> {
  const announced = `${prefix}lock-`;
  const ownName = `${announced}${id}`;
  // A socket refuses connections between its creation and listen(2), so it is created under another name.
  const server = await sockets.listen(`${prefix}new-${id}`);
  const release = async (): Promise<void> => {
    sockets.remove(ownName);
    await server.release();
  };
  const holders = new Map<string, LockHolder>();
  try {
    sockets.rename(`${prefix}new-${id}`, ownName);
    for (const name of sockets.list()) {
      if (!name.startsWith(announced) || name === ownName) continue;
      const holder = await sockets.reach(name);
      if (holder === undefined) sockets.remove(name);
      else holders.set(name, holder);
    }
  } catch (err) {
    await release();
    throw err;
  }
  if (holders.size === 0) return { release };
  await release();
  return { holders };
}

/** `onWanted` is called whenever another process asks for the lock. */
export function socketsIn(directory: string, onWanted?: () => void): DirectorySockets {
  /** Socket paths are limited to 108 bytes, so use a short path to the directory. */
  const at = <T>(name: string, use: (address: string) => Promise<T>): Promise<T> => {
    const fd = openSync(directory, 'r');
    return use(`/proc/self/fd/${fd}/${name}`).finally(() => closeSync(fd));
  };
  return {
    list: () => readdirSync(directory),
    rename: (from, to) => renameSync(path.join(directory, from), path.join(directory, to)),
    remove: (name) => rmSync(path.join(directory, name), { force: true }),
    listen: (name) => at(name, (address) => holdAddress(address, onWanted)),
    reach: (name) => at(name, reach),
  };
}

/** Listens at an address until `release`. Client connections stay open until then. */
export async function holdAddress(address: string, onWanted?: () => void): Promise<DirectoryLock> {
  const waiting = new Set<Socket>();
  const server = createServer((socket) => {
    waiting.add(socket.unref());
    socket.on('data', () => onWanted?.());
    socket.on('error', () => undefined).on('close', () => waiting.delete(socket));
  });
  await listen(server, { path: address, exclusive: true });
  server.unref();
  return {
    release: () =>
      new Promise((released) => {
        server.close(() => released());
        for (const socket of waiting) socket.destroy();
      }),
  };
}

function reach(address: string): Promise<LockHolder | undefined> {
  const socket = connect({ path: address }).resume();
  const closed = new Promise((resolve) => socket.once('close', resolve));
  const holder: LockHolder = {
    ended: async (signal) => {
      const stopListening = onAbort(signal, () => socket.destroy());
      await closed;
      stopListening();
    },
    leave: (asks) => void socket.end(asks ? '?' : '', () => socket.destroy()),
  };
  return new Promise((resolve) => {
    socket.once('connect', () => resolve(holder));
    // Any other error, such as the full queue of a suspended process, means that the process is alive.
    socket.on('error', (err) =>
      resolve(['ECONNREFUSED', 'ENOENT'].includes(errorCode(err) ?? '') ? undefined : holder),
    );
  });
}
