import { readdirSync, readFileSync, statSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../base/errors.ts';

/**
 * Returns true while a process of upstream's etcd uses the log in a directory. It locks the segments, and the kernel lists
 * such locks (OFDLCK) for the processes of all namespaces. Undetected on file systems that give their files other device
 * numbers than the kernel lists, such as btrfs.
 */
export function isUsedByUpstream(walDirectory: string, locks = kernelLocks()): boolean {
  if (locks.size === 0 || statSync(walDirectory, { throwIfNoEntry: false }) === undefined) return false;
  return readdirSync(walDirectory).some((name) => {
    if (!name.endsWith('.wal')) return false;
    const found = statSync(path.join(walDirectory, name), { bigint: true, throwIfNoEntry: false });
    return found !== undefined && locks.has(`${deviceName(found.dev)}:${found.ino}`);
  });
}

/** The locked files, as device:inode. Empty where the system has no such list. */
function kernelLocks(): ReadonlySet<string> {
  const text = attempt(() => readFileSync('/proc/locks', 'utf8')) ?? '';
  // 2: OFDLCK ADVISORY  WRITE -1 fe:00:2188245 0 EOF
  return new Set([...text.matchAll(/OFDLCK +\S+ +WRITE +\S+ +(\S+)/g)].map(([, file = '']) => file));
}

/** Returns major:minor as the kernel writes them; `dev` has their bits in four groups. */
function deviceName(dev: bigint): string {
  const major = ((dev >> 8n) & 0xfffn) | ((dev >> 32n) & ~0xfffn);
  const minor = (dev & 0xffn) | ((dev >> 12n) & ~0xffn);
  const hex = (number: bigint): string => number.toString(16).padStart(2, '0');
  return `${hex(major)}:${hex(minor & 0xffffffffn)}`;
}
