import { at } from '../../api/behavior.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Clock } from '../../base/clock.ts';
import type { VirtualResource } from '../contracts/handlers.ts';
import { badRequest } from '../contracts/api-error.ts';
import type { TokenAuthenticator } from '../authentication/token-authenticator.ts';
import { userInfo, withAuthenticatedGroup } from '../contracts/user.ts';
import { isListed } from '../../api/list-search.ts';

const group = 'authentication.k8s.io';

export interface IdentityReviewDeps {
  readonly tokens: TokenAuthenticator;
  readonly audiences: readonly string[];
  readonly clock: Clock;
}

/** Handles TokenReview, which authenticates a token, and SelfSubjectReview, which returns the caller's own identity. */
export function identityReviews(deps: IdentityReviewDeps): readonly VirtualResource[] {
  return [
    {
      group,
      resource: 'tokenreviews',
      subresource: '',
      create: async ({ body }) => {
        const token = at(body, 'spec', 'token');
        if (typeof token !== 'string' || token === '')
          throw badRequest('token is required for TokenReview in authentication');
        // Upstream returns the fields of the client's status that the review does not set.
        const { authenticated: _, ...sent } = (body['status'] ?? {}) as JsonObject;
        return {
          kind: body['kind'],
          apiVersion: body['apiVersion'],
          metadata: isJsonObject(body['metadata']) ? body['metadata'] : {},
          spec: body['spec'],
          status: { user: {}, ...sent, ...(await reviewToken(token, at(body, 'spec', 'audiences'), deps)) },
        };
      },
    },
    {
      group,
      resource: 'selfsubjectreviews',
      subresource: '',
      create: ({ body, attributes }) =>
        Promise.resolve({
          kind: body['kind'],
          apiVersion: body['apiVersion'],
          metadata: { creationTimestamp: `${new Date(deps.clock.nowMs()).toISOString().slice(0, 19)}Z` },
          status: { userInfo: userInfo(attributes.user) },
        }),
    },
  ];
}

async function reviewToken(
  token: string,
  requested: unknown,
  { tokens, audiences, clock }: IdentityReviewDeps,
): Promise<JsonObject> {
  const wanted = Array.isArray(requested) && requested.length > 0 ? (requested as readonly string[]) : audiences;
  try {
    const identity = await tokens.authenticateToken(token, wanted, clock.nowMs());
    if (identity === undefined) return { error: 'invalid bearer token' };
    // A token without audiences is valid for this server.
    const granted =
      identity.audiences.length > 0 ? identity.audiences : wanted.filter((audience) => isListed(audiences, audience));
    if (wanted.length > 0 && granted.length === 0) return { error: 'invalid bearer token' };
    return {
      authenticated: true,
      user: userInfo(withAuthenticatedGroup(identity.user)),
      ...(granted.length === 0 ? {} : { audiences: granted }),
    };
  } catch (err) {
    return { error: `[invalid bearer token, ${errorMessage(err)}]` };
  }
}
