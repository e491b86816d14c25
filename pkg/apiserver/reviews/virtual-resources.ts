import type { DocumentHandler, VirtualResource } from '../contracts/handlers.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { Authentication } from '../authentication/authentication.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import { loadSigningKey } from '../../base/crypto/token-keys.ts';
import { openIdDocuments } from '../tokens/open-id.ts';
import { TokenIssuer } from '../tokens/token-issuer.ts';
import { TokenRequestResource } from '../tokens/token-request.ts';
import { accessReviews } from './access-reviews.ts';
import { identityReviews } from './identity-reviews.ts';

export interface VirtualResourcesConfig {
  /** The first --service-account-issuer; absent: no tokens are issued and no OpenID documents are served. */
  readonly issuer?: string;
  /** --service-account-signing-key-file */
  readonly signingKeyFile?: string;
  /** --service-account-max-token-expiration in seconds; 0: no limit. */
  readonly maxExpirationSeconds: number;
  /** --service-account-extend-token-expiration */
  readonly extendExpiration: boolean;
  /** --service-account-jwks-uri, or https://ADVERTISE-ADDRESS:PORT/openid/v1/jwks. */
  readonly keySetUri: string;
}

export interface VirtualResources {
  readonly resources: readonly VirtualResource[];
  readonly documents: readonly DocumentHandler[];
}

/**
 * Returns all resources that compute a response and store nothing: the reviews and serviceaccounts/token; and the
 * OpenID documents.
 */
export async function virtualResources(
  config: VirtualResourcesConfig,
  parts: { readonly authentication: Authentication; readonly authorizer: Authorizer },
  deps: ServerDeps,
): Promise<VirtualResources> {
  const { authentication, authorizer } = parts;
  const reviews = [
    ...accessReviews(authorizer, deps.features),
    ...identityReviews({ tokens: authentication.tokens, audiences: authentication.audiences, clock: deps.clock }),
  ];
  if (config.issuer === undefined || config.signingKeyFile === undefined) return { resources: reviews, documents: [] };
  const issuer = new TokenIssuer(config.issuer, loadSigningKey(await deps.readText(config.signingKeyFile)));
  const tokenRequest = new TokenRequestResource(
    {
      audiences: authentication.audiences,
      maxExpirationSeconds: config.maxExpirationSeconds,
      extendExpiration: config.extendExpiration,
    },
    issuer,
    deps,
  );
  return {
    resources: [...reviews, tokenRequest],
    documents: openIdDocuments(
      { issuer: config.issuer, keySetUri: config.keySetUri },
      authentication.serviceAccountKeys,
    ),
  };
}
