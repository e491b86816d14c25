import { closeSync, existsSync, mkdirSync, openSync, readdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import path from 'node:path';
import { sleep, type Clock } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import type { Logger } from '../base/log.ts';
import { OptionError } from '../base/options.ts';
import { randomInt, type Random } from '../base/random.ts';
import { isUsedByUpstream } from './upstream-locks.ts';

/**
 * Two processes must never write the same log, even from different containers that share a volume. Node cannot lock
 * files, so a member listens on a Unix socket in the directory. Another member that sees the file can check whether its
 * process is alive, from any network, PID or mount namespace.
 *
 *   announce: listen at new-ID, rename it to lock-ID
 *   check:    connect to every other lock-*      refused: its process has exited, remove the file
 *                                                accepted: withdraw, wait until the connection ends, announce again
 *
 * Each process announces itself before checking, so of two processes at least one sees the other. The kernel closes the
 * connections of a killed process, and the next process removes its file.
 *
 * Not covered: hosts or VMs that share a directory over a network, since a socket belongs to one kernel; file systems
 * without socket support, for which a warning is logged; and members of a release without this socket in another
 * network namespace.
 */
const announced = 'lock-';
const unannounced = 'new-';
/** Two processes that announce simultaneously both withdraw, and retry after different delays. */
const retryMsMin = 20;
const retryMsMax = 200;

/** The permissions of the group and of others. */
const othersMode = 0o077;

export interface LockOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

export interface DirectoryLock {
  release(): Promise<void>;
}

const noLock: DirectoryLock = { release: () => Promise.resolve() };

/**
 * Locks a member's data directory, and its WAL directory if that is separate. Also waits for any upstream etcd process
 * whose data this member may convert. See lockDirectory.
 */
export async function lockMember(
  { dataDirectory, walDirectory }: { readonly dataDirectory: string; readonly walDirectory: string },
  options: LockOptions,
): Promise<DirectoryLock | undefined> {
  const data = await lockDirectory('data-dir', dataDirectory, options);
  if (data === undefined) return undefined;
  const isElsewhere = path.relative(dataDirectory, walDirectory).startsWith('..');
  return withSecond(data, async () => {
    const upstream = await holdWhenFree(walDirectory, options, () =>
      Promise.resolve(isUsedByUpstream(walDirectory) ? { holder: undefined } : noLock),
    );
    // Do not create a missing directory, because it may be on a disk that is not mounted.
    return upstream === undefined || !isElsewhere || !existsSync(walDirectory)
      ? upstream
      : lockDirectory('wal-dir', walDirectory, options);
  });
}

/**
 * Creates the directory and locks it against other processes on this host, waiting while it is held. `release` or
 * process exit unlocks it. Resolves to undefined if the signal aborts first. Throws OptionError if the directory is
 * unusable. Locking works only on Linux.
 */
export async function lockDirectory(
  flag: 'data-dir' | 'wal-dir',
  directory: string,
  options: LockOptions,
): Promise<DirectoryLock | undefined> {
  const identity = identityOf(flag, directory);
  if ((statSync(directory).mode & othersMode) !== 0)
    options.logger.warn({ directory }, 'the data directory is accessible to other users; run chmod 700 on it');
  if (process.platform !== 'linux') return noLock;
  // Early builds of 1.36.0 use only this socket, which is scoped to the network namespace.
  const named = await holdWhenFree(directory, options, () => listen(`\0coxswain-etcd-${identity}`));
  if (named === undefined) return undefined;
  return withSecond(named, () => announceWhenFree(directory, options));
}

/** Announces this process in the directory as soon as no other one is alive. */
export function announceWhenFree(
  directory: string,
  options: LockOptions,
  sockets?: DirectorySockets,
): Promise<DirectoryLock | undefined> {
  return holdWhenFree(directory, options, () => announce(directory, options, sockets));
}

/** Acquires a second lock, and releases the first if that fails. */
async function withSecond(
  first: DirectoryLock,
  take: () => Promise<DirectoryLock | undefined>,
): Promise<DirectoryLock | undefined> {
  let second: DirectoryLock | undefined;
  try {
    second = await take();
  } finally {
    if (second === undefined) await first.release();
  }
  if (second === undefined) return undefined;
  const { release } = second;
  return {
    release: async () => {
      await release();
      await first.release();
    },
  };
}

/** Another process holds the lock. `holder` is undefined if it no longer accepts connections. */
export interface InUse {
  readonly holder: LockHolder | undefined;
}
export interface LockHolder {
  /** Resolves when the process has ended the connection, or the signal aborts. */
  ended(signal: AbortSignal): Promise<void>;
}

/** The sockets in a directory, by name. The simulation provides its own implementation. */
export interface DirectorySockets {
  list(): readonly string[];
  /** Atomic. */
  rename(from: string, to: string): void;
  /** Does nothing when there is none. */
  remove(name: string): void;
  /** Listens until `release`. Rejects if the file system does not support sockets. */
  listen(name: string): Promise<DirectoryLock | InUse>;
  /** Returns undefined if no process is listening. */
  reach(name: string): Promise<InUse | undefined>;
}

async function holdWhenFree(
  directory: string,
  { clock, random, logger, signal }: LockOptions,
  hold: () => Promise<DirectoryLock | InUse>,
): Promise<DirectoryLock | undefined> {
  let isReported = false;
  while (!signal.aborted) {
    const result = await hold();
    if ('release' in result) return result;
    if (!isReported)
      logger.warn({ directory }, 'the directory is in use by another etcd process; waiting for it to exit');
    isReported = true;
    await result.holder?.ended(signal);
    await sleep(clock, randomInt(random, retryMsMin, retryMsMax), { signal }).catch(() => undefined);
  }
  return undefined;
}

/** Announces this process in the directory. Withdraws if another one is alive. */
export async function announce(
  directory: string,
  { logger, random }: LockOptions,
  sockets = socketsIn(directory),
): Promise<DirectoryLock | InUse> {
  const id = randomInt(random, 0, 2 ** 48).toString(16);
  const own = `${announced}${id}`;
  const fresh = `${unannounced}${id}`;
  const server = await sockets.listen(fresh).catch((cause: unknown) => {
    logger.warn(
      { directory, err: errorMessage(cause) },
      'this file system does not support sockets, so the directory is locked only against processes in the same network namespace',
    );
    return undefined;
  });
  if (server === undefined) return noLock;
  if (!('release' in server)) return server;
  const release = async (): Promise<void> => {
    sockets.remove(own);
    await server.release();
  };
  sockets.rename(fresh, own);
  for (const name of sockets.list()) {
    if (!name.startsWith(announced) || name === own) continue;
    const other = await sockets.reach(name);
    if (other !== undefined) {
      await release();
      return other;
    }
    sockets.remove(name);
  }
  return { release };
}

function socketsIn(directory: string): DirectorySockets {
  /** Socket paths are limited to 108 bytes, so use a short path to the directory. */
  const at = <T>(name: string, use: (address: string) => Promise<T>): Promise<T> => {
    const fd = openSync(directory, 'r');
    return use(`/proc/self/fd/${fd}/${name}`).finally(() => closeSync(fd));
  };
  return {
    list: () => readdirSync(directory),
    rename: (from, to) => renameSync(path.join(directory, from), path.join(directory, to)),
    remove: (name) => rmSync(path.join(directory, name), { force: true }),
    listen: (name) => at(name, listen),
    reach: (name) => at(name, reach),
  };
}

/** Listens at an address until `release`. Client connections stay open until then. */
function listen(address: string): Promise<DirectoryLock | InUse> {
  const waiting = new Set<Socket>();
  const server = createServer((socket) => {
    waiting.add(socket.unref());
    socket.on('error', () => undefined).on('close', () => waiting.delete(socket));
  });
  return new Promise((resolve, reject) => {
    server.once('error', (cause) => {
      if ((cause as NodeJS.ErrnoException).code !== 'EADDRINUSE') reject(cause);
      else void reach(address).then((other) => resolve(other ?? { holder: undefined }));
    });
    server.listen({ path: address, exclusive: true }, () => {
      server.unref();
      resolve({
        release: () =>
          new Promise((released) => {
            server.close(() => released());
            for (const socket of waiting) socket.destroy();
          }),
      });
    });
  });
}

/** Returns undefined if no process is listening at the address. */
function reach(address: string): Promise<InUse | undefined> {
  return new Promise((resolve) => {
    const socket = connect({ path: address });
    socket.once('connect', () => resolve({ holder: { ended: (signal) => ended(socket, signal) } }));
    // Any other error, such as a full accept queue, means that the process is alive.
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      resolve(code === 'ECONNREFUSED' || code === 'ENOENT' ? undefined : { holder: undefined }),
    );
  });
}

/** Resolves when the other side has ended the connection, or the signal aborts. */
async function ended(socket: Socket, signal: AbortSignal): Promise<void> {
  if (socket.destroyed) return;
  const stop = (): void => {
    socket.destroy();
  };
  signal.addEventListener('abort', stop, { once: true });
  await new Promise((resolve) => {
    socket.resume().once('close', resolve);
  });
  signal.removeEventListener('abort', stop);
}

function identityOf(flag: string, directory: string): string {
  try {
    makeDirectory(path.resolve(directory));
    const { dev, ino } = statSync(directory, { bigint: true });
    return `${dev}-${ino}`;
  } catch (cause) {
    throw new OptionError(`--${flag}=${directory} cannot be used: ${errorMessage(cause)}`, { cause });
  }
}

/**
 * Creates a directory with its parents. Node's recursive mkdir never returns if the system rejects a name inside an
 * existing directory, as /proc does.
 */
function makeDirectory(directory: string): void {
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true) return;
  makeDirectory(path.dirname(directory));
  mkdirSync(directory, { mode: 0o700 });
}
