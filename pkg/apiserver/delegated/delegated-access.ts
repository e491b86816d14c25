import type { IncomingMessage } from 'node:http';
import type { TLSSocket } from 'node:tls';
import { errorMessage } from '../../base/errors.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { aborted } from '../../base/signals.ts';
import { AccessReviews, type ReviewLifetimes } from '../../client/access-reviews.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { AuthenticatorUnion } from '../authentication/authenticator-union.ts';
import { BearerAuthenticator } from '../authentication/bearer.ts';
import type { TokenAuthenticator } from '../authentication/token-authenticator.ts';
import { forbiddenError } from '../contracts/forbidden-error.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { Authenticator, RequestCredentials } from '../contracts/authenticator.ts';
import { attributesOf, type RequestAttributes } from '../contracts/request-attributes.ts';
import { parseRequestInfo } from '../contracts/request-info.ts';
import { statusOf } from '../contracts/status.ts';
import { mastersGroup, type User } from '../contracts/user.ts';
import { pathMatcher } from './path-matcher.ts';
import { TrustedCallers, type TrustedCallersConfig } from './trusted-callers.ts';
import { peerCertificate } from '../../base/pki/verify-peer.ts';

export interface DelegatedAccessConfig extends TrustedCallersConfig {
  /** The client for TokenReviews. If absent, tokens are ignored and their requests are anonymous. */
  readonly authentication?: ApiClient;
  /** The client for SubjectAccessReviews. If absent, only system:masters may read more than `alwaysAllowedPaths`. */
  readonly authorization?: ApiClient;
  readonly lifetimes: ReviewLifetimes;
  /** Paths that need no authorization, such as /healthz. A trailing `*` matches a prefix. */
  readonly alwaysAllowedPaths: readonly string[];
}

export interface AccessDenial {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

/**
 * Delegates authentication and authorization for a component's port to the API server. Client certificates and front
 * proxy headers are verified against the CAs that it publishes, tokens by TokenReview, and paths and resources by
 * SubjectAccessReview. `run` keeps the CA bundles up to date.
 */
export class DelegatedAccess implements Runnable {
  readonly name = 'delegated access';
  readonly #authenticator: Authenticator;
  readonly #reviews: AccessReviews | undefined;
  readonly #allowed: (path: string) => boolean;
  readonly #callers: TrustedCallers;
  readonly #deps: ClientDependencies;
  constructor(config: DelegatedAccessConfig, deps: ClientDependencies) {
    const { authentication, authorization, lifetimes } = config;
    const reviewsOf = (client: ApiClient | undefined): AccessReviews | undefined =>
      client === undefined ? undefined : new AccessReviews(() => client, deps.clock, lifetimes);
    const tokens = reviewsOf(authentication);
    this.#reviews = authorization === authentication ? tokens : reviewsOf(authorization);
    this.#allowed = pathMatcher(config.alwaysAllowedPaths);
    this.#callers = new TrustedCallers(config, authentication, deps);
    this.#deps = deps;
    this.#authenticator = new AuthenticatorUnion(
      [this.#callers, ...(tokens === undefined ? [] : [new BearerAuthenticator(reviewedTokens(tokens), [])])],
      () => ({ enabled: true }),
      () => false,
      deps,
    );
  }

  async run(signal: AbortSignal): Promise<void> {
    const services = await this.#callers.services();
    if (services.length === 0) await aborted(signal);
    else await runServices(services, signal);
  }

  /** Returns the error response for a rejected request, or undefined if the request is allowed. */
  async refusal(
    request: Pick<IncomingMessage, 'method' | 'url' | 'rawHeaders' | 'socket'>,
  ): Promise<AccessDenial | undefined> {
    const certificate = peerCertificate(request.socket as Partial<TLSSocket>);
    return this.check(request.method ?? 'GET', request.url ?? '/', {
      rawHeaders: request.rawHeaders,
      ...(certificate === undefined ? {} : { certificate }),
    });
  }

  async check(method: string, url: string, credentials: RequestCredentials): Promise<AccessDenial | undefined> {
    try {
      const user = await this.#authenticator.authenticate(credentials, this.#deps.clock.nowMs());
      if (user === undefined) throw new Error('the authenticator allows anonymous users');
      await this.#authorize(attributesOf(parseRequestInfo(method, url), user));
      return undefined;
    } catch (err) {
      if (err instanceof ApiError)
        return { status: err.status, contentType: 'application/json', body: `${JSON.stringify(statusOf(err))}\n` };
      this.#deps.logger.warn({ url, cause: errorMessage(err) }, 'delegated authorization failed');
      const body = `Internal Server Error: ${JSON.stringify(url)}: ${errorMessage(err)}\n`;
      return { status: 500, contentType: 'text/plain; charset=utf-8', body };
    }
  }

  async #authorize(attributes: RequestAttributes): Promise<void> {
    if (attributes.user.groups.includes(mastersGroup)) return;
    if (!attributes.resourceRequest && this.#allowed(attributes.path)) return;
    const { user, verb, path } = attributes;
    const decision = await (attributes.resourceRequest
      ? this.#reviews?.decide(user, { verb, ...resourceOf(attributes) })
      : this.#reviews?.decidePath(user, path, verb));
    if (decision?.allowed !== true) throw forbiddenError(attributes, decision?.reason ?? '');
  }
}

function resourceOf({ group, version, resource, subresource, namespace, name }: RequestAttributes): object {
  const given = Object.entries({ group, version, resource, subresource, namespace, name });
  return Object.fromEntries(given.filter(([, value]) => value !== ''));
}

function reviewedTokens(reviews: AccessReviews): TokenAuthenticator {
  return {
    authenticateToken: async (token) => {
      const found = await reviews.userOf(token);
      if (found === undefined) return undefined;
      const user: User = { uid: '', extra: {}, ...found };
      return { user, audiences: [] };
    },
  };
}
