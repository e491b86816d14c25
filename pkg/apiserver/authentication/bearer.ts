import { isUtf8 } from 'node:buffer';
import type { Authenticator, RequestCredentials } from '../contracts/authenticator.ts';
import type { User } from '../contracts/user.ts';
import { headerLines } from '../contracts/header-lines.ts';
import { unauthorized } from '../contracts/api-error.ts';
import type { TokenAuthenticator } from './token-authenticator.ts';

const protocolPrefix = 'base64url.bearer.authorization.k8s.io.';

/** Authenticates bearer tokens of the Authorization header or of a WebSocket subprotocol. Rejects unknown tokens. */
export class BearerAuthenticator implements Authenticator {
  readonly #tokens: TokenAuthenticator;
  readonly #audiences: readonly string[];
  constructor(tokens: TokenAuthenticator, audiences: readonly string[]) {
    this.#tokens = tokens;
    this.#audiences = audiences;
  }

  async authenticate(credentials: RequestCredentials, nowMs: number): Promise<User | undefined> {
    const token = bearerToken(credentials);
    if (token === undefined) return undefined;
    const identity = await this.#tokens.authenticateToken(token, this.#audiences, nowMs).catch((cause: unknown) => {
      throw unauthorized(cause);
    });
    if (identity === undefined) throw unauthorized('invalid bearer token');
    return identity.user;
  }
}

function bearerToken({ rawHeaders, protocols }: RequestCredentials): string | undefined {
  const [scheme, token] = (headerLines(rawHeaders, 'authorization')[0] ?? '').trim().split(' ');
  if (scheme?.toLowerCase() === 'bearer' && token !== undefined && token !== '') return token;
  return protocols === undefined ? undefined : protocolToken(protocols);
}

/** Reads the token of a browser, which cannot set headers for a WebSocket. Throws 401 for a malformed one. */
function protocolToken(protocols: readonly string[]): string | undefined {
  const [encoded, ...more] = protocols.filter((name) => name.startsWith(protocolPrefix));
  if (encoded === undefined) return undefined;
  if (more.length > 0) throw unauthorized('multiple base64.bearer.authorization tokens specified');
  const text = encoded.slice(protocolPrefix.length);
  const bytes = Buffer.from(text, 'base64url');
  if (bytes.toString('base64url') !== text) throw unauthorized('invalid base64.bearer.authorization token encoding');
  if (!isUtf8(bytes)) throw unauthorized('invalid base64.bearer.authorization token');
  // The response must select one of the offered protocols, and never the one that carries the token.
  if (text !== '' && protocols.length === 1) throw unauthorized('missing additional subprotocol');
  return text === '' ? undefined : bytes.toString();
}

/** Returns the subprotocols without the one that contains the token, which must not be forwarded. */
export function withoutToken(protocols: readonly string[]): readonly string[] {
  return protocols.filter((name) => !name.startsWith(protocolPrefix));
}
