import { formatTime, parseTime } from '../../api/meta/time.ts';
import type { JsonObject } from '../../base/json.ts';
import { parseDurationMs } from '../../base/duration.ts';
import type { Random } from '../../base/random.ts';
import type { Secret } from '../../generated/types/core-v1.ts';
import type { BootstrapToken } from '../config/kinds.ts';
import { shortDuration } from '../node/short-duration.ts';
import { parseToken } from '../plan/control-plane-node.ts';

const alphabet = 'abcdefghijklmnopqrstuvwxyz0123456789';
const usagePrefix = 'usage-bootstrap-';

/** Uses `bytes`, because the values of `next` are predictable. */
export function randomToken(random: Pick<Random, 'bytes'>): string {
  const part = (length: number): string =>
    Array.from({ length }, () => alphabet[random.bytes(4).readUInt32BE() % alphabet.length]).join('');
  return `${part(6)}.${part(16)}`;
}

/** Returns the expiration of a token created now, or undefined if it never expires. */
function expiration({ ttl = '0', expires }: BootstrapToken, nowMs: number): string | undefined {
  if (expires !== undefined) return expires;
  const ttlMs = parseDurationMs(ttl);
  return ttlMs === 0 ? undefined : formatTime(nowMs + ttlMs);
}

/** Returns the Secret that stores a bootstrap token. */
export function tokenSecret(token: BootstrapToken, nowMs: number): JsonObject {
  const [id, secret] = parseToken(token.token);
  const expires = expiration(token, nowMs);
  const texts: Readonly<Record<string, string>> = {
    'token-id': id,
    'token-secret': secret,
    ...(token.description !== undefined && token.description !== '' && { description: token.description }),
    ...Object.fromEntries(token.usages.map((usage) => [`${usagePrefix}${usage}`, 'true'])),
    ...(token.groups.length > 0 && { 'auth-extra-groups': token.groups.join(',') }),
    ...(expires !== undefined && { expiration: expires }),
  };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    type: 'bootstrap.kubernetes.io/token',
    metadata: { name: `bootstrap-token-${id}`, namespace: 'kube-system' },
    data: Object.fromEntries(Object.entries(texts).map(([key, value]) => [key, Buffer.from(value).toString('base64')])),
  };
}

/** Returns the bootstrap token in a Secret, or undefined if it has none. */
export function tokenFrom({ data = {} }: Secret): BootstrapToken | undefined {
  const text = (key: string): string => Buffer.from(data[key] ?? '', 'base64').toString();
  if (text('token-id') === '' || text('token-secret') === '') return undefined;
  const [description, expires, groups] = [text('description'), text('expiration'), text('auth-extra-groups')];
  return {
    token: `${text('token-id')}.${text('token-secret')}`,
    ...(description !== '' && { description }),
    ...(expires !== '' && { expires }),
    usages: Object.keys(data)
      .filter((key) => key.startsWith(usagePrefix) && text(key) === 'true')
      .map((key) => key.slice(usagePrefix.length))
      .sort(),
    groups: groups === '' ? [] : groups.split(','),
  };
}

export const tokenColumns = ['TOKEN', 'TTL', 'EXPIRES', 'USAGES', 'DESCRIPTION', 'EXTRA GROUPS'] as const;

export function tokenCells(token: BootstrapToken, nowMs: number): readonly string[] {
  const endMs = parseTime(token.expires);
  const listed = (values: readonly string[]): string => (values.length === 0 ? '<none>' : values.join(','));
  return [
    token.token,
    endMs === undefined ? '<forever>' : shortDuration(endMs - nowMs),
    token.expires ?? '<never>',
    listed(token.usages),
    token.description ?? '<none>',
    listed(token.groups),
  ];
}
