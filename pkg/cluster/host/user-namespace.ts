import { existsSync, readFileSync, readlinkSync } from 'node:fs';
import { userInfo } from 'node:os';
import { attempt } from '../../base/errors.ts';
import { findExecutable } from './find-executable.ts';
import { readValue } from './proc.ts';

export interface IdRange {
  readonly start: number;
  readonly count: number;
}

/** Images use IDs up to 65534, which is `nobody`. */
const idsNeeded = 65_535;
/** The default of SUB_UID_MIN in login.defs. */
const firstSubordinateId = 100_000;

export function isRoot(): boolean {
  return process.getuid?.() === 0;
}

/** Whether this process runs in a container of Docker or Podman. */
export function isInContainer(): boolean {
  return ['/.dockerenv', '/run/.containerenv'].some((file) => existsSync(file));
}

/** Returns a user's first range in /etc/subuid or /etc/subgid that is large enough. Both name users, not groups. */
export function parseIdRange(text: string, owners: readonly string[]): IdRange | undefined {
  return text
    .split('\n')
    .map((line) => line.trim().split(':'))
    .filter(([owner = '']) => owners.includes(owner))
    .map(([, start, count]) => ({ start: Number(start), count: Number(count) }))
    .find(({ start, count }) => Number.isInteger(start) && count >= idsNeeded);
}

/** Returns a range, as FIRST-LAST, that lies above all in this text of /etc/subuid and /etc/subgid. */
export function freeIdRange(text: string): string {
  const ends = [...text.matchAll(/:(\d+):(\d+)\s*$/gm)].map(([, start, count]) => Number(start) + Number(count));
  const first = ends.reduce((highest, end) => Math.max(highest, end), firstSubordinateId);
  return `${first}-${first + 65_535}`;
}

/** The ID stands in for the name of a user who is not in the password database. */
export function userName(): string {
  return attempt(() => userInfo().username) ?? String(process.getuid?.());
}

export function subordinateRanges(): { readonly users: IdRange; readonly groups: IdRange } | undefined {
  const owners = [userName(), String(process.getuid?.())];
  const [users, groups] = ['/etc/subuid', '/etc/subgid'].map((file) =>
    existsSync(file) ? parseIdRange(readFileSync(file, 'utf8'), owners) : undefined,
  );
  return users === undefined || groups === undefined ? undefined : { users, groups };
}

export function hasIdMapTools(): boolean {
  return findExecutable('newuidmap') !== undefined && findExecutable('newgidmap') !== undefined;
}

/** Returns the subordinate IDs that this user can map. */
export function mappableRanges(): ReturnType<typeof subordinateRanges> {
  return hasIdMapTools() ? subordinateRanges() : undefined;
}

/** Flags of unshare for a user namespace in which this user is root, and its subordinate IDs, if any, follow. */
export function newUserNamespaceFlags(): readonly string[] {
  const ranges = mappableRanges();
  if (ranges === undefined) return ['--map-root-user'];
  const { users, groups } = ranges;
  return [
    '--map-root-user',
    `--map-users=1:${users.start}:${users.count}`,
    `--map-groups=1:${groups.start}:${groups.count}`,
  ];
}

/** Flags of nsenter for the user namespace of a process; none if it is this process's own. */
export function joinUserNamespaceFlags(pid: number): readonly string[] {
  const namespace = `/proc/${pid}/ns/user`;
  if (!existsSync(namespace) || readlinkSync(namespace) === readlinkSync('/proc/self/ns/user')) return [];
  // For the cluster's owner the credentials map to root already, and setgroups is denied where only one ID is mapped.
  return [`--user=${namespace}`, '--preserve-credentials'];
}

/** Whether the user namespace of a process maps only one ID. */
export function hasSingleId(pid: number): boolean {
  return /^\d+\s+\d+\s+1$/.test(readValue(`/proc/${pid}/uid_map`));
}

/** Whether a process is in a user namespace other than the initial one, which maps all IDs. */
export function isInUserNamespace(pid: number | 'self'): boolean {
  const file = `/proc/${pid}/uid_map`;
  return existsSync(file) && !readFileSync(file, 'utf8').includes('4294967295');
}
