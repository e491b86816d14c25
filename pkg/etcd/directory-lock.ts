/** Two processes must never write the same log, even from different containers that share a volume. */
import { existsSync, mkdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { sleep, type Clock } from '../base/clock.ts';
import { errorCode, errorMessage } from '../base/errors.ts';
import {
  type DirectoryLock,
  type DirectorySockets,
  holdAddress,
  type InUse,
  socketsIn,
  tryLock,
} from '../base/files/socket-lock.ts';
import type { Logger } from '../base/log.ts';
import { OptionError } from '../base/options.ts';
import { randomInt, type Random } from '../base/random.ts';
import { isUsedByUpstream } from './upstream-locks.ts';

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

const noLock: DirectoryLock = { release: () => Promise.resolve() };
/** The process cannot be watched, so the waiter polls. */
const unknownHolder: InUse = { holders: new Map() };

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
      Promise.resolve(isUsedByUpstream(walDirectory) ? unknownHolder : noLock),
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
  try {
    makeDirectory(path.resolve(directory));
  } catch (cause) {
    throw new OptionError(`--${flag}=${directory} cannot be used: ${errorMessage(cause)}`, { cause });
  }
  if ((statSync(directory).mode & othersMode) !== 0)
    options.logger.warn({ directory }, 'the data directory is accessible to other users; run chmod 700 on it');
  if (process.platform !== 'linux') return noLock;
  return announceWhenFree(directory, options);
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
    await Promise.all([...result.holders.values()].map((holder) => holder.ended(signal)));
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
  try {
    return await tryLock(sockets, randomInt(random, 0, 2 ** 48).toString(16));
  } catch (cause) {
    logger.warn(
      { directory, err: errorMessage(cause) },
      'this file system does not support sockets, so the directory is locked only against processes in the same network namespace',
    );
    return holdAbstractSocket(directory);
  }
}

function holdAbstractSocket(directory: string): Promise<DirectoryLock | InUse> {
  const { dev, ino } = statSync(directory, { bigint: true });
  return holdAddress(`\0coxswain-etcd-${dev}-${ino}`).catch((err: unknown) => {
    if (errorCode(err) !== 'EADDRINUSE') throw err;
    return unknownHolder;
  });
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
