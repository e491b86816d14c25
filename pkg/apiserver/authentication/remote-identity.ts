import type { ServerDeps } from '../contracts/server-deps.ts';
import type { WatchedFiles } from '../files/watched-files.ts';
import type { AuthenticationFile } from './authentication-file.ts';
import type { OidcOptions } from './oidc-options.ts';
import { TokenUnion, type TokenAuthenticator, type TokenIdentity } from './token-authenticator.ts';

/** The flags for authentication by external services. Their modules are loaded only when a flag is set. */
export interface RemoteIdentityConfig {
  /** --authentication-config; mutually exclusive with `oidc`. */
  readonly authenticationFile?: string;
  /** --anonymous-auth=false was specified, so the file must not enable anonymous requests. */
  readonly forbidsAnonymous?: boolean;
  readonly oidc?: OidcOptions;
  /** --authentication-token-webhook-* */
  readonly webhook?: { readonly configFile: string; readonly version: 'v1' | 'v1beta1'; readonly cacheTtlMs: number };
}

export interface AnonymousRule {
  readonly enabled: boolean;
  /** Absent: all paths. */
  readonly paths?: readonly string[];
}

type Deps = ServerDeps & { readonly watched?: WatchedFiles };

/** A TokenAuthenticator that can be replaced while requests run. */
export class ReplaceableTokens implements TokenAuthenticator {
  #current: TokenAuthenticator = new TokenUnion([]);
  replace(next: TokenAuthenticator): void {
    this.#current = next;
  }
  authenticateToken(token: string, audiences: readonly string[], nowMs: number): Promise<TokenIdentity | undefined> {
    return this.#current.authenticateToken(token, audiences, nowMs);
  }
}

export interface Issuers {
  readonly tokens: TokenAuthenticator;
  readonly anonymous: AnonymousRule | undefined;
  onChange(listener: () => void): void;
}

/**
 * Loads the OpenID issuers from the flags, or from the configuration file, which is reloaded when it changes.
 * undefined: neither is set.
 */
export async function loadIssuers(
  config: RemoteIdentityConfig & { readonly issuers: readonly string[]; readonly anonymous: boolean },
  deps: Deps,
): Promise<Issuers | undefined> {
  const { oidc, authenticationFile } = config;
  if (oidc === undefined && authenticationFile === undefined) return undefined;
  if (oidc !== undefined && authenticationFile !== undefined)
    throw new Error(
      '--authentication-config and the --oidc-* flags are mutually exclusive: move the flags into the file',
    );
  const [{ OidcAuthenticator }, { issuerOfOptions }, { readAuthenticationFile, rejectAnonymous }] = await Promise.all([
    import('./oidc.ts'),
    import('./oidc-options.ts'),
    import('./authentication-file.ts'),
  ]);
  const tokens = new ReplaceableTokens();
  const listeners: (() => void)[] = [];
  if (oidc !== undefined) {
    const issuer = await issuerOfOptions(oidc, deps.readText);
    if (config.issuers.includes(issuer.url))
      throw new Error(`--oidc-issuer-url: ${issuer.url} is the issuer of service account tokens`);
    tokens.replace(new OidcAuthenticator(issuer, deps));
    return { tokens, anonymous: undefined, onChange: () => undefined };
  }
  const [{ readYaml, rejectRepeatedKeys }, { compileClaimExpression }] = await Promise.all([
    import('../../api/yaml/read-yaml.ts'),
    import('./expressions.ts'),
  ]);
  let file: AuthenticationFile = { issuers: [] };
  const use = (text: string): void => {
    const next = readAuthenticationFile(readYaml(text, rejectRepeatedKeys), (expression, over, result) =>
      compileClaimExpression(expression, over, result, deps.features.version),
    );
    if (config.forbidsAnonymous === true) rejectAnonymous(next);
    const own = next.issuers.find(({ url }) => config.issuers.includes(url));
    if (own !== undefined)
      throw new Error(`authentication configuration: ${own.url} is the issuer of service account tokens`);
    file = next;
    tokens.replace(new TokenUnion(next.issuers.map((issuer) => new OidcAuthenticator(issuer, deps))));
    for (const listener of listeners) listener();
  };
  const path = authenticationFile as string;
  if (deps.watched === undefined) use(await deps.readText(path));
  else await deps.watched.add([path], ([text = '']) => use(text));
  return {
    tokens,
    get anonymous() {
      return file.anonymous;
    },
    onChange: (listener) => {
      listeners.push(listener);
    },
  };
}

export async function webhookTokens(
  config: NonNullable<RemoteIdentityConfig['webhook']>,
  audiences: readonly string[],
  deps: Deps,
): Promise<TokenAuthenticator> {
  const [{ readDestination }, { JsonClient }, { WebhookTokenAuthenticator }] = await Promise.all([
    import('../outgoing/kubeconfig.ts'),
    import('../outgoing/json-client.ts'),
    import('./webhook-token.ts'),
  ]);
  const client = new JsonClient(await readDestination(config.configFile, deps.readText), deps);
  return new WebhookTokenAuthenticator(
    client,
    { version: config.version, cacheTtlMs: config.cacheTtlMs, audiences },
    deps.random,
  );
}
