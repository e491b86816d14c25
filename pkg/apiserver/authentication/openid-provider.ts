import { decodeJwt, decodeProtectedHeader } from 'jose';
import type { ServerDeps } from '../contracts/server-deps.ts';
import { JsonClient } from '../outgoing/json-client.ts';
import type { Claims } from './claim-mappings.ts';
import { hasSigned, type PublishedKey } from './token-signature.ts';

export interface ProviderOptions {
  /** Also the issuer that the tokens must name. */
  readonly url: string;
  /** The URL of the discovery document, if it is not below `url`. */
  readonly discoveryUrl?: string;
  /** The PEM CA bundle. Defaults to the system roots. */
  readonly ca?: string;
  /** A token must be issued for one of these. */
  readonly audiences: readonly string[];
  readonly signingAlgorithms: readonly string[];
}

export type ProviderDeps = Pick<ServerDeps, 'clock' | 'logger' | 'outgoing'>;

const callMs = 30_000;
/** An unknown key id triggers a new fetch of the keys, at most once in this time. */
const keysAgeMinMs = 10_000;
/** Keys are fetched again after this time even if all ids are known, so that a revoked key stops working. */
const keysAgeMaxMs = 300_000;
/** The clocks of providers may be ahead by this much. */
const clockSkewMs = 60_000;

interface Keys {
  readonly published: readonly PublishedKey[];
  readonly fetchedMs: number;
}

/**
 * The published keys of one OpenID Connect provider. They are fetched with the first token, and again when a token
 * names an unknown key.
 */
export class OpenIdProvider {
  readonly #options: ProviderOptions;
  readonly #client: JsonClient;
  readonly #deps: ProviderDeps;
  #keysUrl: string | undefined;
  #keys: Keys | undefined;
  #fetching: Promise<Keys> | undefined;
  constructor(options: ProviderOptions, deps: ProviderDeps) {
    this.#options = options;
    this.#deps = deps;
    this.#client = new JsonClient(
      { url: options.discoveryUrl ?? options.url, ...(options.ca === undefined ? {} : { ca: options.ca }) },
      deps,
    );
  }

  /**
   * Returns the claims of a token that this provider signed for one of the audiences, and that is valid now. Throws
   * otherwise.
   */
  async verify(token: string, nowMs: number): Promise<Claims> {
    const claims: Claims = decodeJwt(token);
    checkClaims(claims, this.#options, nowMs);
    const { signingAlgorithms } = this.#options;
    const { alg = '', kid = '', crit } = decodeProtectedHeader(token);
    if (!signingAlgorithms.includes(alg))
      throw new Error(
        `oidc: id token signed with unsupported algorithm, expected ${goList(signingAlgorithms)} got ${JSON.stringify(alg)}`,
      );
    if (crit !== undefined) throw new Error('oidc: malformed jwt: unsupported crit header');
    // Without an id, each key of the provider may have signed it.
    const signed = ({ published }: Keys): boolean =>
      published.some((key) => (kid === '' || key.kid === kid) && hasSigned(key, token, alg));
    const keys = await this.#current();
    if (signed(keys)) return claims;
    // The provider may have new keys, also under an id that is known.
    const isNew = this.#deps.clock.monotonicMs() - keys.fetchedMs < keysAgeMinMs;
    if (isNew || !signed(await this.#fetch()))
      throw new Error('failed to verify signature: failed to verify id token signature');
    return claims;
  }

  /** Known keys remain valid while the provider does not respond. */
  async #current(): Promise<Keys> {
    const keys = this.#keys;
    if (keys === undefined) return this.#fetch();
    return this.#deps.clock.monotonicMs() - keys.fetchedMs < keysAgeMaxMs ? keys : this.#fetch().catch(() => keys);
  }

  /** Concurrent callers share one fetch. */
  #fetch(): Promise<Keys> {
    this.#fetching ??= this.#fetchKeys().finally(() => {
      this.#fetching = undefined;
    });
    return this.#fetching;
  }

  async #fetchKeys(): Promise<Keys> {
    this.#keysUrl ??= await this.#discover();
    const { pathname, search, origin } = new URL(this.#keysUrl);
    const client =
      origin === new URL(this.#client.url).origin
        ? this.#client
        : new JsonClient(
            { url: this.#keysUrl, ...(this.#options.ca === undefined ? {} : { ca: this.#options.ca }) },
            this.#deps,
          );
    const { status, body } = await client.call('GET', { path: `${pathname}${search}` }, { timeoutMs: callMs });
    if (status !== 200) throw new Error(`the key set at ${this.#keysUrl} returned ${status}`);
    const { keys } = body as { readonly keys?: unknown };
    if (!Array.isArray(keys)) throw new Error(`the key set at ${this.#keysUrl} has no keys`);
    this.#keys = {
      published: keys as readonly PublishedKey[],
      fetchedMs: this.#deps.clock.monotonicMs(),
    };
    this.#deps.logger.debug({ issuer: this.#options.url, keys: keys.length }, 'fetched the keys of an OpenID provider');
    return this.#keys;
  }

  async #discover(): Promise<string> {
    const { url, discoveryUrl } = this.#options;
    const where = new URL(discoveryUrl ?? `${url.replace(/\/$/, '')}/.well-known/openid-configuration`);
    const { status, body } = await this.#client.call(
      'GET',
      { path: `${where.pathname}${where.search}` },
      { timeoutMs: callMs },
    );
    if (status !== 200) throw new Error(`${where.href} returned ${status}`);
    const { issuer, jwks_uri: keysUrl } = body as { readonly issuer?: unknown; readonly jwks_uri?: unknown };
    if (issuer !== url)
      throw new Error(
        `oidc: issuer did not match the issuer returned by provider, expected ${JSON.stringify(url)} got ${JSON.stringify(issuer)}`,
      );
    if (typeof keysUrl !== 'string') throw new Error(`${where.href} has no jwks_uri`);
    return keysUrl;
  }
}

/** Checks issuer, audience and dates in the order of upstream, before any key is needed. */
function checkClaims(claims: Claims, { url, audiences }: ProviderOptions, nowMs: number): void {
  const issuer = issuerOf(claims);
  if (issuer !== url)
    throw new Error(
      `oidc: id token issued by a different provider, expected ${JSON.stringify(url)} got ${JSON.stringify(issuer)}`,
    );
  const named = [claims['aud']].flat().filter((name): name is string => typeof name === 'string');
  if (!named.some((name) => audiences.includes(name)))
    throw new Error(
      audiences.length === 1
        ? `oidc: expected audience ${JSON.stringify(audiences[0])} got ${goList(named)}`
        : `oidc: expected audience in ${goList([...audiences].sort())} got ${goList(named)}`,
    );
  const timeMs = (claim: string): number => {
    const value = claims[claim] ?? 0;
    if (typeof value !== 'number') throw new Error(`oidc: failed to unmarshal claims: ${claim} is not a number`);
    return Math.trunc(value) * 1000;
  };
  const date = (ms: number): string => new Date(ms).toISOString();
  if (timeMs('exp') < nowMs) throw new Error(`oidc: token is expired (Token Expiry: ${date(timeMs('exp'))})`);
  if (timeMs('nbf') > nowMs + clockSkewMs)
    throw new Error(`oidc: current time ${date(nowMs)} before the nbf (not before) time: ${date(timeMs('nbf'))}`);
}

/** Google leaves out the scheme in some tokens. */
export function issuerOf({ iss }: { readonly iss?: unknown }): string {
  return iss === 'accounts.google.com' ? 'https://accounts.google.com' : typeof iss === 'string' ? iss : '';
}

function goList(values: readonly string[]): string {
  return `[${values.map((value) => JSON.stringify(value)).join(' ')}]`;
}
