import { constants, createHmac, createPublicKey, timingSafeEqual, verify, type KeyObject } from 'node:crypto';
import type { Clock } from '../../base/clock.ts';
import { parsePrivateKey } from '../../base/crypto/parse-keys.ts';
import type { Caller } from '../server/access-rules.ts';
import type { Sessions } from '../server/access-rules.ts';
import { TokenError } from './token-error.ts';
import type { Tokens } from '../rpc/tokens.ts';

type Algorithm =
  | { readonly kind: 'hmac'; readonly hash: string; readonly secret: Buffer }
  | {
      readonly kind: 'key';
      readonly hash: string | null;
      readonly padding?: number;
      readonly pointPairs: boolean;
      readonly privateKey: KeyObject | undefined;
      readonly publicKey: KeyObject;
    };

export interface JwtOptions {
  readonly method: string;
  /** PEM, or the secret itself for HS methods. */
  readonly privateKey: Buffer | undefined;
  readonly publicKey: Buffer | undefined;
  readonly ttlMs: number;
}

export const jwtMethods = [
  'RS256',
  'RS384',
  'RS512',
  'PS256',
  'PS384',
  'PS512',
  'ES256',
  'ES384',
  'ES512',
  'HS256',
  'HS384',
  'HS512',
  'EdDSA',
] as const;

/** Tokens with signed claims {username, revision, exp}. Without a private key they can be verified but not issued. */
export class JwtTokens implements Tokens {
  /** No state is kept: the auth revision in the claims invalidates the tokens after any change of users. */
  readonly sessions: Sessions = { opened: () => undefined, closed: () => undefined, closedAll: () => undefined };
  readonly #options: JwtOptions;
  readonly #algorithm: Algorithm;
  readonly #clock: Clock;
  /** Throws TokenError badOption. */
  constructor(options: JwtOptions, clock: Clock) {
    this.#options = options;
    this.#algorithm = algorithmOf(options);
    this.#clock = clock;
  }
  newPrefix(): string {
    return '';
  }
  async issue(username: string, authRevision: number): Promise<string> {
    const key = this.#algorithm.kind === 'hmac' ? this.#algorithm.secret : this.#algorithm.privateKey;
    if (key === undefined)
      throw new TokenError(
        'verifyOnly',
        'auth: token signing attempted with verify-only key (--auth-token has no priv-key)',
      );
    const claims = {
      username,
      revision: authRevision,
      exp: Math.floor((this.#clock.nowMs() + this.#options.ttlMs) / 1000),
    };
    const { SignJWT } = await import('jose');
    return new SignJWT(claims).setProtectedHeader({ alg: this.#options.method, typ: 'JWT' }).sign(key);
  }
  verify(token: string): Caller | undefined {
    const [header, claims, signature, ...rest] = token.split('.');
    if (header === undefined || claims === undefined || signature === undefined || rest.length > 0) return undefined;
    // Buffer skips the characters that are not base64.
    if (!/^[\w-]+$/.test(signature)) return undefined;
    if (
      decodePart(header)?.alg !== this.#options.method ||
      !this.#isSigned(`${header}.${claims}`, Buffer.from(signature, 'base64url'))
    )
      return undefined;
    const { username, revision, exp } = decodePart(claims) ?? {};
    if (
      typeof username !== 'string' ||
      typeof revision !== 'number' ||
      typeof exp !== 'number' ||
      exp * 1000 <= this.#clock.nowMs()
    )
      return undefined;
    return { username, revision };
  }
  indexOf(): number {
    return 0;
  }
  #isSigned(content: string, signature: Buffer): boolean {
    const algorithm = this.#algorithm;
    if (algorithm.kind === 'hmac') {
      const expected = createHmac(algorithm.hash, algorithm.secret).update(content).digest();
      return expected.length === signature.length && timingSafeEqual(expected, signature);
    }
    return verify(
      algorithm.hash,
      Buffer.from(content),
      { key: algorithm.publicKey, ...paddingOf(algorithm) },
      signature,
    );
  }
}

function paddingOf(algorithm: Algorithm & { readonly kind: 'key' }): {
  padding?: number;
  saltLength?: number;
  dsaEncoding?: 'ieee-p1363';
} {
  if (algorithm.pointPairs) return { dsaEncoding: 'ieee-p1363' };
  return algorithm.padding === undefined
    ? {}
    : { padding: algorithm.padding, saltLength: constants.RSA_PSS_SALTLEN_DIGEST };
}

function algorithmOf({ method, privateKey, publicKey }: JwtOptions): Algorithm {
  if (!(jwtMethods as readonly string[]).includes(method))
    throw new TokenError('badOption', `--auth-token: sign-method "${method}" is not one of ${jwtMethods.join(', ')}`);
  const hash = method === 'EdDSA' ? null : `sha${method.slice(2)}`;
  if (method.startsWith('HS')) {
    if (privateKey === undefined)
      throw new TokenError('badOption', `--auth-token: ${method} needs priv-key, a file with the secret`);
    return { kind: 'hmac', hash: hash ?? '', secret: privateKey };
  }
  if (privateKey === undefined && publicKey === undefined)
    throw new TokenError('badOption', `--auth-token: ${method} needs priv-key (to sign) or pub-key (only to verify)`);
  try {
    const signing = privateKey === undefined ? undefined : parsePrivateKey(privateKey.toString());
    const verifying = createPublicKey(publicKey ?? (signing as KeyObject));
    checkKeyType(method, verifying.asymmetricKeyType);
    if ((signing?.asymmetricKeyDetails?.modulusLength ?? 2048) < 2048)
      throw new TokenError('badOption', `--auth-token: ${method} needs a priv-key of at least 2048 bits`);
    return {
      kind: 'key',
      hash,
      pointPairs: method.startsWith('ES'),
      privateKey: signing,
      publicKey: verifying,
      ...(method.startsWith('PS') ? { padding: constants.RSA_PKCS1_PSS_PADDING } : {}),
    };
  } catch (cause) {
    if (cause instanceof TokenError) throw cause;
    throw new TokenError('badOption', `--auth-token: a key file cannot be read as PEM (${(cause as Error).message})`, {
      cause,
    });
  }
}

function checkKeyType(method: string, type: string | undefined): void {
  const wanted = method.startsWith('ES') ? 'ec' : method === 'EdDSA' ? 'ed25519' : 'rsa';
  if (type !== wanted)
    throw new TokenError(
      'badOption',
      `--auth-token: ${method} needs a key of type ${wanted}, the file holds ${type ?? 'none'}`,
    );
}

function decodePart(text: string): Record<string, unknown> | undefined {
  try {
    const value: unknown = JSON.parse(Buffer.from(text, 'base64url').toString());
    return typeof value === 'object' && value !== null ? (value as Record<string, unknown>) : undefined;
  } catch {
    return undefined;
  }
}
