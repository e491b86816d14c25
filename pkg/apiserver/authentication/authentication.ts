import type { Authenticator } from '../contracts/authenticator.ts';
import type { WatchedFiles } from '../files/watched-files.ts';
import { loadVerificationKeys, type VerificationKey } from '../../base/crypto/token-keys.ts';
import { AuthenticatorUnion } from './authenticator-union.ts';
import { BearerAuthenticator } from './bearer.ts';
import { BootstrapTokenAuthenticator } from './bootstrap-token.ts';
import { CertificateVerifier } from './certificate-verifier.ts';
import type { ServerDeps } from '../contracts/server-deps.ts';
import { FrontProxyAuthenticator, identifyingHeaders, type RequestHeaderNames } from './front-proxy.ts';
import { loadIssuers, webhookTokens, type AnonymousRule, type RemoteIdentityConfig } from './remote-identity.ts';
import { parseCertificates } from '../../base/crypto/parse-certificates.ts';
import { ServiceAccountAuthenticator } from './service-account.ts';
import { TokenUnion, type TokenAuthenticator } from './token-authenticator.ts';
import { TokenCache } from './token-cache.ts';
import { TokenFileAuthenticator } from './token-file.ts';
import { CertificateAuthenticator } from './x509.ts';

export interface AuthenticationConfig extends RemoteIdentityConfig {
  /** --client-ca-file */
  readonly clientCaFile?: string;
  /** --token-auth-file */
  readonly tokenFile?: string;
  /** --enable-bootstrap-token-auth */
  readonly bootstrapTokens: boolean;
  /** --anonymous-auth */
  readonly anonymous: boolean;
  /** --requestheader-*; absent without a CA file. */
  readonly requestHeader?: RequestHeaderNames & { readonly caFile: string };
  /** --service-account-issuer; the first one signs new tokens. Empty: service account tokens are not accepted. */
  readonly issuers: readonly string[];
  /** --service-account-key-file */
  readonly serviceAccountKeyFiles: readonly string[];
  /** --service-account-lookup */
  readonly serviceAccountLookup: boolean;
  /** --api-audiences; absent: the issuers. */
  readonly audiences?: readonly string[];
}

export interface Authentication {
  /**
   * Never resolves to undefined: a request without credentials is system:anonymous, or gets 401 where anonymous
   * requests are not allowed.
   */
  readonly authenticator: Authenticator;
  /** Authenticates tokens for TokenReview. */
  readonly tokens: TokenAuthenticator;
  readonly audiences: readonly string[];
  readonly serviceAccountKeys: readonly VerificationKey[];
  /** The PEM CA certificates that the TLS handshake advertises to clients. */
  readonly clientCas: readonly string[];
  /** Calls `listener` when the CA bundles change. */
  onCasChange(listener: () => void): void;
}

export interface AuthenticationDeps extends ServerDeps {
  /** With it, files are reloaded when they change; without it they are read once. */
  readonly watched?: WatchedFiles;
  /** Tried before all other authenticators. */
  readonly authenticators?: readonly Authenticator[];
}

export async function buildAuthentication(
  config: AuthenticationConfig,
  deps: AuthenticationDeps,
): Promise<Authentication> {
  const audiences = config.audiences ?? config.issuers;
  const serviceAccountKeys = loadVerificationKeys(await Promise.all(config.serviceAccountKeyFiles.map(deps.readText)));
  const cas = new CaBundles(deps);
  const clients = config.clientCaFile === undefined ? undefined : await cas.add(config.clientCaFile);
  const proxies = config.requestHeader === undefined ? undefined : await cas.add(config.requestHeader.caFile);
  const issuers = await loadIssuers(config, deps);

  const tokenMembers: TokenAuthenticator[] = [];
  if (config.tokenFile !== undefined)
    tokenMembers.push(new TokenFileAuthenticator(await deps.readText(config.tokenFile)));
  if (config.issuers.length > 0 && serviceAccountKeys.length > 0) {
    tokenMembers.push(
      new ServiceAccountAuthenticator(
        { issuers: config.issuers, audiences, lookup: config.serviceAccountLookup },
        serviceAccountKeys,
        deps.storage,
      ),
    );
  }
  if (config.bootstrapTokens) tokenMembers.push(new BootstrapTokenAuthenticator(deps.storage));
  if (issuers !== undefined) tokenMembers.push(issuers.tokens);
  if (config.webhook !== undefined) tokenMembers.push(await webhookTokens(config.webhook, audiences, deps));
  const tokens = new TokenCache(new TokenUnion(tokenMembers), deps.random);
  issuers?.onChange(() => tokens.clear());

  const members: Authenticator[] = [...(deps.authenticators ?? [])];
  if (config.requestHeader !== undefined && proxies !== undefined)
    members.push(new FrontProxyAuthenticator(proxies, config.requestHeader));
  if (clients !== undefined) members.push(new CertificateAuthenticator(clients));
  members.push(new BearerAuthenticator(tokens, audiences));
  const anonymous = (): AnonymousRule => issuers?.anonymous ?? { enabled: config.anonymous };
  return {
    authenticator: new AuthenticatorUnion(members, anonymous, identifyingHeaders(config.requestHeader), deps),
    tokens,
    audiences,
    serviceAccountKeys,
    get clientCas() {
      return cas.pems;
    },
    onCasChange: (listener) => cas.onChange(listener),
  };
}

/** The CA bundles for verifying client certificates, reloaded when their files change. */
class CaBundles {
  readonly #deps: AuthenticationDeps;
  readonly #pems = new Map<string, string>();
  readonly #listeners: (() => void)[] = [];
  constructor(deps: AuthenticationDeps) {
    this.#deps = deps;
  }
  get pems(): readonly string[] {
    return [...this.#pems.values()];
  }
  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }
  async add(file: string): Promise<CertificateVerifier> {
    const verifier = new CertificateVerifier([]);
    const use = (pem: string): void => {
      verifier.replace(parseCertificates(pem));
      this.#pems.set(file, pem);
      for (const listener of this.#listeners) listener();
    };
    if (this.#deps.watched === undefined) use(await this.#deps.readText(file));
    else await this.#deps.watched.add([file], ([pem = '']) => use(pem));
    return verifier;
  }
}
