import { randomInt } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { attempt, errorCode, errorMessage, isNotFound } from '../../../base/errors.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { isFullDisk } from './disk-full.ts';

/**
 * One command changes a cluster at a time. Each contender creates a file of its own in the state directory, and holds
 * the lock if it then finds no file of another live process. No contender ever takes over another's file, so a killed
 * holder needs no recovery. A file names its holder by PID, so the lock does not exclude other PID namespaces or hosts.
 *
 * Commands that change only images share the lock. The last number in the names of their files starts with a zero.
 */
const lockName = /^\.coxswain-lock-(\d+-\w*)-(\d+)$/;

export const isLockName = (entry: string): boolean => lockName.test(entry);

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

/** Returns a name for this process that no other process has, not even after a reboot. */
export function processName(): string {
  return `${process.pid}-${startToken(process.pid)}`;
}

/** Whether the process with this result of `processName` is still running. */
export function isProcessAlive(name: string): boolean {
  const [pid = '', token = ''] = name.split('-');
  try {
    process.kill(Number(pid), 0);
  } catch (err) {
    if (errorCode(err) === 'ESRCH') return false;
  }
  return startToken(Number(pid)) === token;
}

interface Contender {
  readonly name: string;
  readonly pid: number;
  readonly isAlive: boolean;
  readonly isShared: boolean;
}

function contenders(directory: string): readonly Contender[] {
  const names = attempt(() => readdirSync(directory), 'ENOENT') ?? [];
  return names.flatMap((name) => {
    const [, owner, number = ''] = lockName.exec(name) ?? [];
    if (owner === undefined) return [];
    return { name, pid: Number.parseInt(owner), isAlive: isProcessAlive(owner), isShared: number.startsWith('0') };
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

export interface LockOptions {
  readonly signal?: AbortSignal | undefined;
  /** Lets other holders that pass this option run at the same time. */
  readonly isShared?: boolean;
}

/** Runs `work` while no other command changes the cluster. `onWait` is called once if it has to wait. */
export async function withClusterLock<T>(
  directory: string,
  onWait: (pid: number) => void,
  work: () => Promise<T>,
  { signal, isShared = false }: LockOptions = {},
): Promise<T> {
  // The threads of a test runner share a PID, but no counter.
  const own = `.coxswain-lock-${processName()}-${isShared ? '0' : ''}${randomInt(1, 2 ** 47)}`;
  const file = path.join(directory, own);
  let hasNotified = false;
  for (let round = 0; ; round++) {
    signal?.throwIfAborted();
    if (announce(file)) {
      const others = contenders(directory).filter(({ name }) => name !== own);
      const holder = others.find((row) => row.isAlive && !(isShared && row.isShared));
      if (holder === undefined) {
        for (const { name } of others.filter((row) => !row.isAlive))
          rmSync(path.join(directory, name), { force: true });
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
