import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { attempt, errorCode, errorMessage, isNotFound } from '../../base/errors.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { isFullDisk } from './disk-full.ts';

/**
 * One command changes a cluster at a time. Each contender creates a file of its own in the state directory, and holds
 * the lock if it then finds no file of another live process. No contender ever takes over another's file, so a killed
 * holder needs no recovery.
 */
const lockName = /^\.coxswain-lock-(\d+)-(\w*)-\d+$/;

/** Distinguishes a process from a later one with the same pid. It is empty without /proc, and for a zombie. */
function startToken(pid: number): string {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
    const boot = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').slice(0, 8);
    return fields[0] === 'Z' ? '' : `${boot}${fields[19]}`;
  } catch {
    return '';
  }
}

function isAlive(pid: number, token: string): boolean {
  try {
    process.kill(pid, 0);
  } catch (err) {
    if (errorCode(err) === 'ESRCH') return false;
  }
  return startToken(pid) === token;
}

function contenders(directory: string): readonly { name: string; pid: number; isAlive: boolean }[] {
  const names = attempt(() => readdirSync(directory), 'ENOENT') ?? [];
  return names.flatMap((name) => {
    const [, pid, token = ''] = lockName.exec(name) ?? [];
    return pid === undefined ? [] : [{ name, pid: Number(pid), isAlive: isAlive(Number(pid), token) }];
  });
}

/** The pid of the command that is changing the cluster. */
export function lockHolder(directory: string): number | undefined {
  return contenders(directory).find((row) => row.isAlive)?.pid;
}

/** Returns false when another command has just removed the directory. */
function announce(file: string): boolean {
  try {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, '');
    return true;
  } catch (cause) {
    if (isNotFound(cause)) return false;
    // Deleting a cluster is how users free space. This command still waits for others, but they do not see it.
    if (isFullDisk(cause) && existsSync(path.dirname(file))) return true;
    throw new ClusterError(
      'bad-file',
      `cannot write to ${path.dirname(file)}: ${errorMessage(cause)}`,
      'run the command as the user who created the cluster',
      { cause },
    );
  }
}

/** Runs `work` while no other command changes the cluster. `onWait` is called once if it has to wait. */
export async function withClusterLock<T>(
  directory: string,
  onWait: (pid: number) => void,
  work: () => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  // The threads of a test runner share a PID, but no counter.
  const own = `.coxswain-lock-${process.pid}-${startToken(process.pid)}-${randomInt(2 ** 47)}`;
  const file = path.join(directory, own);
  let hasNotified = false;
  for (let round = 0; ; round++) {
    signal?.throwIfAborted();
    if (announce(file)) {
      const others = contenders(directory).filter(({ name }) => name !== own);
      const holder = others.find((row) => row.isAlive);
      if (holder === undefined) {
        for (const { name } of others) rmSync(path.join(directory, name), { force: true });
        break;
      }
      rmSync(file, { force: true });
      if (round > 0 && !hasNotified) onWait(holder.pid);
      hasNotified = round > 0;
    }
    // Jitter keeps two contenders from colliding again.
    await delay(20 + Math.random() * 100);
  }
  try {
    return await work();
  } finally {
    rmSync(file, { force: true });
  }
}
