/** Decides whether clusters may use the user's cache. They run executables from it, so others must not write to it. */
import { existsSync, statSync, type Stats } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { canAccess } from '../../base/files/can-access.ts';
import { shellArgument } from '../../base/shell/quote.ts';
import { userCacheFiles } from '../model/state/layout.ts';
import type { HostCheck } from './host-check.ts';
import { cacheDirectory, type Environment } from './host-user.ts';
import { readRows } from './proc.ts';
import { userName } from './user-namespace.ts';

/** Most distributions give each user a group of the same name. Some then use the umask 002, which lets it write. */
function isPersonalGroup(gid: number): boolean {
  const [name, , , memberList = ''] = readRows('/etc/group').find((row) => row[2] === `${gid}`) ?? [];
  const primaryMembers = readRows('/etc/passwd').flatMap((row) => (row[3] === `${gid}` ? [row[0]] : []));
  const members = [...primaryMembers, ...memberList.split(',').filter((member) => member !== '')];
  return name === userName() && members.every((member) => member === name);
}

function othersCanWrite({ mode, gid }: Stats): boolean {
  return (mode & 0o002) !== 0 || ((mode & 0o020) !== 0 && !isPersonalGroup(gid));
}

/** Returns why the cache's files may come from another user. */
function distrustReason(cache: string): string | undefined {
  const stats = attempt(() => statSync(cache));
  if (stats === undefined) return undefined;
  if (stats.uid !== process.getuid?.()) return 'it belongs to another user';
  return othersCanWrite(stats) ? 'other users may have written to it' : undefined;
}

/** A cache that does not exist yet is trusted. */
export function isTrustedCache(cache: string): boolean {
  return distrustReason(cache) === undefined;
}

function canWriteOrCreate(directory: string): boolean {
  // With the separator, a file does not count.
  return existsSync(directory)
    ? canAccess(`${directory}${path.sep}`, 'write')
    : canWriteOrCreate(path.dirname(directory));
}

/** Returns a warning if clusters cannot share their downloads and builds. A read-only cache can still provide them. */
export function userCacheWarning(env: Environment): HostCheck | undefined {
  const cache = path.resolve(cacheDirectory(env));
  const warning = (reason: string, fix: string): HostCheck => ({
    name: 'cache',
    status: 'warning',
    detail: `${cache} is not used, because ${reason}, so each new cluster builds its nodes again`,
    fix,
  });
  const otherCache = 'set XDG_CACHE_HOME to a directory of your own';
  const reason = distrustReason(cache);
  if (reason !== undefined) {
    if (statSync(cache).uid !== process.getuid?.()) return warning(reason, otherCache);
    return warning(reason, `run "coxswain prune", and then "chmod 700 ${shellArgument(cache)}" if it still exists`);
  }
  if (canWriteOrCreate(cache) || existsSync(userCacheFiles.images.pathIn(cache))) return undefined;
  return warning('you cannot write to it', otherCache);
}
