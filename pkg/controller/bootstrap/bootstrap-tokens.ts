import { hmacSha256 } from '../../base/digest.ts';
import { parseTime } from '../../api/meta/time.ts';
import type { Secret } from '../../generated/types/core-v1.ts';

export const bootstrapTokenType = 'bootstrap.kubernetes.io/token';
export const jwsPrefix = 'jws-kubeconfig-';

export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
  readonly signs: boolean;
  /** undefined: the token never expires. */
  readonly expiresMs: number | undefined;
}

function valueOf({ data }: Secret, name: string): string {
  return Buffer.from(data?.[name] ?? '', 'base64').toString('utf8');
}

/** Returns when a bootstrap token Secret expires, regardless of its other fields, or undefined if it never does. */
export function expirationMs(secret: Secret): number | undefined {
  const text = valueOf(secret, 'expiration');
  // An unparsable expiration counts as expired.
  return text === '' ? undefined : (parseTime(text) ?? 0);
}

/**
 * Returns the token in a Secret, or undefined if it has none. A malformed token secret is still used for signing,
 * although the API server rejects it for authentication.
 */
export function bootstrapToken(secret: Secret): BootstrapToken | undefined {
  const value = (name: string): string => valueOf(secret, name);
  const id = value('token-id');
  const text = value('token-secret');
  if (
    secret.type !== bootstrapTokenType ||
    secret.metadata.name !== `bootstrap-token-${id}` ||
    !/^[a-z0-9]{6}$/.test(id) ||
    text === ''
  )
    return undefined;
  return {
    id,
    secret: text,
    signs: value('usage-bootstrap-signing') === 'true',
    expiresMs: expirationMs(secret),
  };
}

/** Returns a detached JWS (RFC 7515, HS256): the payload between the dots is left out. */
export function detachedSignature(content: string, token: Pick<BootstrapToken, 'id' | 'secret'>): string {
  const header = Buffer.from(JSON.stringify({ alg: 'HS256', kid: token.id })).toString('base64url');
  const payload = Buffer.from(content).toString('base64url');
  const signature = hmacSha256(token.secret, `${header}.${payload}`).toString('base64url');
  return `${header}..${signature}`;
}

/** Returns the cluster-info data with exactly one signature for each unexpired token that is allowed to sign. */
export function signedClusterInfo(
  data: Readonly<Record<string, string>>,
  tokens: readonly BootstrapToken[],
  nowMs: number,
): Readonly<Record<string, string>> {
  const bare = Object.fromEntries(Object.entries(data).filter(([name]) => !name.startsWith(jwsPrefix)));
  const valid = tokens.filter(({ signs, expiresMs }) => signs && (expiresMs === undefined || expiresMs > nowMs));
  const content = bare['kubeconfig'];
  if (content === undefined) return bare;
  return {
    ...bare,
    ...Object.fromEntries(valid.map((token) => [jwsPrefix + token.id, detachedSignature(content, token)])),
  };
}
