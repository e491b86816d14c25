import type { IncomingMessage } from 'node:http';
import type { SecureContextOptions, TLSSocket } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { AccessReviews, type AccessDecision, type RequestUser } from '../../client/access-reviews.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { KubeletSettings } from '../settings/config.ts';
import { requestUser } from './request-user.ts';
import { clientCertificateError, peerCertificate } from '../../base/pki/verify-peer.ts';

/** The requested action as a verb on a subresource of this node. */
export interface RequestedAction {
  readonly verb: string;
  readonly subresource: string;
}

export type AuthVerdict =
  | { readonly allowed: true; readonly user: RequestUser }
  | { readonly allowed: false; readonly status: 401 | 403 | 500; readonly message: string };

const verbs: Readonly<Record<string, string>> = {
  GET: 'get',
  HEAD: 'get',
  POST: 'create',
  PUT: 'update',
  PATCH: 'patch',
  DELETE: 'delete',
};

/**
 * Maps the request to a subresource. Some paths have their own, so that reading metrics does not require the right to
 * run commands.
 */
export function requestedAction(method: string, path: string): RequestedAction {
  const verb = verbs[method] ?? 'get';
  const under = (prefix: string): boolean => path === prefix || path.startsWith(`${prefix}/`);
  if (under('/stats')) return { verb, subresource: 'stats' };
  if (under('/metrics')) return { verb, subresource: 'metrics' };
  if (under('/logs')) return { verb, subresource: 'log' };
  if (under('/checkpoint')) return { verb, subresource: 'checkpoint' };
  if (under('/pods') || under('/runningpods')) return { verb, subresource: 'pods' };
  if (under('/healthz')) return { verb, subresource: 'healthz' };
  if (under('/configz')) return { verb, subresource: 'configz' };
  return { verb, subresource: 'proxy' };
}

/** Subresources that nodes/proxy also grants access to. */
const alsoProxy = new Set(['pods', 'healthz', 'configz']);

/**
 * Authenticates and authorizes requests: client certificates by the CA, tokens and permissions by the API server.
 * Without an API only certificates and AlwaysAllow work.
 */
export class RequestAuth {
  readonly #settings: KubeletSettings;
  readonly #nodeName: string;
  readonly #reviews: AccessReviews;
  constructor(
    settings: KubeletSettings,
    nodeName: string,
    deps: { readonly client: () => ApiClient | undefined; readonly clock: Clock },
  ) {
    this.#settings = settings;
    this.#nodeName = nodeName;
    this.#reviews = new AccessReviews(deps.client, deps.clock, {
      userMs: settings.webhookAuthTtlMs,
      allowedMs: settings.authorizedTtlMs,
      deniedMs: settings.unauthorizedTtlMs,
    });
  }

  async check(request: IncomingMessage, clientCa?: SecureContextOptions['ca']): Promise<AuthVerdict> {
    let user: RequestUser | undefined;
    try {
      user = await this.#authenticate(request, clientCa);
    } catch {
      return { allowed: false, status: 401, message: 'Unauthorized' };
    }
    if (user === undefined) return { allowed: false, status: 401, message: 'Unauthorized' };
    if (this.#settings.authorizationMode === 'AlwaysAllow') return { allowed: true, user };
    const { verb, subresource } = requestedAction(
      request.method ?? 'GET',
      new URL(request.url ?? '/', 'https://kubelet').pathname,
    );
    try {
      const decision = await this.#authorize(user, verb, subresource);
      const allowed =
        decision.allowed || (alsoProxy.has(subresource) && (await this.#authorize(user, verb, 'proxy')).allowed);
      if (allowed) return { allowed: true, user };
      return {
        allowed: false,
        status: 403,
        message: `Forbidden (user=${user.name}, verb=${verb}, resource=nodes, subresource(s)=[${alsoProxy.has(subresource) ? `${subresource} proxy` : subresource}])`,
      };
    } catch {
      return {
        allowed: false,
        status: 500,
        message: `Authorization error (user=${user.name}, verb=${verb}, resource=nodes, subresource(s)=[${subresource}])`,
      };
    }
  }

  async #authenticate(
    request: IncomingMessage,
    clientCa: SecureContextOptions['ca'],
  ): Promise<RequestUser | undefined> {
    const socket = request.socket as TLSSocket;
    const cert = peerCertificate(socket);
    if (cert !== undefined && clientCa !== undefined && clientCertificateError(socket, clientCa) === undefined)
      return requestUser(cert);
    const token = /^Bearer (.+)$/i.exec(request.headers.authorization ?? '')?.[1]?.trim();
    if (token !== undefined && this.#settings.webhookAuth) return this.#reviews.userOf(token);
    return this.#settings.anonymousAuth ? { name: 'system:anonymous', groups: ['system:unauthenticated'] } : undefined;
  }

  #authorize(user: RequestUser, verb: string, subresource: string): Promise<AccessDecision> {
    return this.#reviews.decide(user, { verb, version: 'v1', resource: 'nodes', subresource, name: this.#nodeName });
  }
}
