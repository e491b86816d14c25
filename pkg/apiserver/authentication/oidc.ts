import { decodeJwt } from 'jose';
import { attempt } from '../../base/errors.ts';
import { checkRules, userOfClaims, type Claims, type ClaimMappings, type ValidationRule } from './claim-mappings.ts';
import { DistributedClaim } from './distributed-claims.ts';
import { issuerOf, OpenIdProvider, type ProviderDeps, type ProviderOptions } from './openid-provider.ts';
import type { TokenAuthenticator, TokenIdentity } from './token-authenticator.ts';

export interface OidcIssuer extends ProviderOptions {
  readonly mappings: ClaimMappings;
  readonly claimRules: readonly ValidationRule[];
  readonly userRules: readonly ValidationRule[];
}

/**
 * Authenticates ID tokens of one OpenID Connect provider: issuer, signature, audience and validity period, then the
 * configured rules.
 */
export class OidcAuthenticator implements TokenAuthenticator {
  readonly #issuer: OidcIssuer;
  readonly #provider: OpenIdProvider;
  readonly #groups: DistributedClaim | undefined;
  constructor(issuer: OidcIssuer, deps: ProviderDeps) {
    const { groups } = issuer.mappings;
    this.#issuer = issuer;
    this.#provider = new OpenIdProvider(issuer, deps);
    this.#groups = groups?.kind === 'claim' ? new DistributedClaim(groups.claim, issuer, deps) : undefined;
  }

  async authenticateToken(
    token: string,
    _audiences: readonly string[],
    nowMs: number,
  ): Promise<TokenIdentity | undefined> {
    if (unverifiedIssuer(token) !== this.#issuer.url) return undefined;
    const claims = await this.#claimsOf(token, nowMs);
    checkRules(this.#issuer.claimRules, { claims });
    const user = userOfClaims(claims, this.#issuer.mappings);
    checkRules(this.#issuer.userRules, {
      user: { username: user.name, uid: user.uid, groups: user.groups, extra: user.extra },
    });
    return { user, audiences: [] };
  }

  async #claimsOf(token: string, nowMs: number): Promise<Claims> {
    const claims = await this.#provider.verify(token, nowMs).catch((cause: unknown) => {
      throw new Error('oidc: verify token', { cause });
    });
    return (
      this.#groups?.expand(claims, nowMs).catch((cause: unknown) => {
        throw new Error('oidc: could not expand distributed claims', { cause });
      }) ?? claims
    );
  }
}

function unverifiedIssuer(token: string): string | undefined {
  if (token.split('.').length !== 3) return undefined;
  return attempt(() => issuerOf(decodeJwt(token)));
}
