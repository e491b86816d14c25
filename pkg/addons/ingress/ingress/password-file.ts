import type { Secret } from '../../../generated/types/core-v1.ts';
import type { Resolved } from '../cluster/certificates.ts';
import type { BasicAuth } from '../model.ts';

type User = BasicAuth['users'][number];

const digits = '[./0-9A-Za-z]';

/** The formats of htpasswd and nginx. HAProxy rejects its whole configuration for a malformed crypt(3) hash. */
const formats: readonly RegExp[] = [
  `\\$(?:apr1|1)\\$${digits}{1,8}\\$${digits}{22}`,
  `\\$2[aby]\\$(?:0[4-9]|[12]\\d|3[01])\\$${digits}{53}`,
  `\\$5\\$(?:rounds=[1-9]\\d{3,8}\\$)?${digits}{1,16}\\$${digits}{43}`,
  `\\$6\\$(?:rounds=[1-9]\\d{3,8}\\$)?${digits}{1,16}\\$${digits}{86}`,
  `${digits}{13}`,
  '\\{SHA\\}[A-Za-z0-9+/]{27}=',
  '\\{SSHA\\}(?:[A-Za-z0-9+/]{4}){6,40}(?:[A-Za-z0-9+/]{4}|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{2}==)',
  '\\{PLAIN\\}.{1,256}',
].map((pattern) => new RegExp(`^${pattern}$`));

/**
 * Limits in units of one bcrypt round, about 60 µs. HAProxy blocks while it hashes: one password for a request, and
 * those of all users for a reload.
 */
const [userWorkMax, totalWorkMax] = [2 ** 12, 2 ** 15];

function workOf(hash: string): number {
  if (hash.startsWith('$2')) return 2 ** Number(hash.slice(4, 6));
  return /^\$[56]\$/.test(hash) ? Number(/rounds=(\d+)/.exec(hash)?.[1] ?? 5000) / 100 : 4;
}

function problemOf({ name, hash }: User): string | undefined {
  if (!/^[^\s\p{Cc}](?:[^\p{Cc}]{0,254})$/u.test(name))
    return 'a user name is empty, too long or has control characters';
  if (!formats.some((format) => format.test(hash))) return `the password hash of user "${name}" has an unknown format`;
  return workOf(hash) > userWorkMax
    ? `the password hash of user "${name}" is too slow; use a bcrypt cost of at most 12`
    : undefined;
}

/** Reads `auth-file` Secrets, whose key `auth` has the lines of htpasswd, and `auth-map` Secrets with a key per user. */
export function usersOf({ data = {} }: Secret, type: 'auth-file' | 'auth-map'): Resolved<readonly User[]> {
  const decoded = (key: string): string => Buffer.from(data[key] ?? '', 'base64').toString();
  if (type === 'auth-file' && data['auth'] === undefined) return { fault: 'it has no key "auth"' };
  const lines =
    type === 'auth-file'
      ? decoded('auth').split(/\r?\n/)
      : Object.keys(data).map((key) => `${key}:${decoded(key).trim()}`);
  const users = new Map<string, User>();
  for (const line of lines.filter((text) => text.trim() !== '' && !text.startsWith('#'))) {
    const [name = '', hash] = line.split(':');
    // The line may be a password, so the message does not quote it.
    if (hash === undefined) return { fault: 'a line does not have the form USER:HASH' };
    const user = { name, hash: hash.trimEnd() };
    const fault = problemOf(user);
    if (fault !== undefined) return { fault };
    if (!users.has(name)) users.set(name, user);
  }
  const all = [...users.values()];
  if (all.length === 0) return { fault: 'it has no users' };
  const work = all.reduce((sum, { hash }) => sum + workOf(hash), 0);
  return work > totalWorkMax ? { fault: 'it has too many users for the cost of their hashes' } : { value: all };
}
