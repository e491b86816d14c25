import { decodeProtectedHeader, errors, jwtVerify, decodeJwt, type JWTPayload } from 'jose';
import { at } from '../../api/behavior.ts';
import { dateOf, dayMs, invalidSinceLabel, lastUsedLabel } from '../../api/legacy-tokens.ts';
import { isJsonObject, type JsonObject, textOrEmpty } from '../../base/json.ts';
import { StorageError, type ObjectKey, type Storage } from '../storage/storage.ts';
import type { VerificationKey } from '../../base/crypto/token-keys.ts';
import { goStrings } from '../../api/struct-text.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import type { TokenAuthenticator, TokenIdentity } from './token-authenticator.ts';
import { sameSecret } from './token-file.ts';
import { credentialIdKey, serviceAccountGroups, serviceAccountUserName } from '../contracts/user.ts';
import { isListed } from '../../api/list-search.ts';

const legacyIssuer = 'kubernetes/serviceaccount';
/** Tolerance for clock differences. Tokens also work this long after the deletion of their object has begun. */
const leewayMs = 60_000;

export interface ServiceAccountTokenConfig {
  readonly issuers: readonly string[];
  readonly audiences: readonly string[];
  /** false: the signature suffices; the objects are not looked up. */
  readonly lookup: boolean;
}

/**
 * Authenticates service account JWTs: checks signature, issuer, audience and validity period, then that the account and
 * the bound objects still exist with the same uids.
 */
export class ServiceAccountAuthenticator implements TokenAuthenticator {
  readonly #config: ServiceAccountTokenConfig;
  readonly #keys: readonly VerificationKey[];
  readonly #storage: Storage;
  constructor(config: ServiceAccountTokenConfig, keys: readonly VerificationKey[], storage: Storage) {
    this.#config = config;
    this.#keys = keys;
    this.#storage = storage;
  }

  async authenticateToken(
    token: string,
    audiences: readonly string[],
    nowMs: number,
  ): Promise<TokenIdentity | undefined> {
    const issuer = unverifiedIssuer(token);
    if (issuer === undefined || !(issuer === legacyIssuer || this.#config.issuers.includes(issuer))) return undefined;
    const claims = await this.#verify(token, nowMs);
    const held = Array.isArray(claims.aud)
      ? claims.aud
      : claims.aud === undefined
        ? this.#config.audiences
        : [claims.aud];
    const wanted = audiences.length === 0 ? this.#config.audiences : audiences;
    const granted = wanted.filter((audience) => isListed(held, audience));
    if (granted.length === 0 && this.#config.audiences.length > 0)
      throw new Error(`token audiences ${goStrings(held)} is invalid for the target audiences ${goStrings(wanted)}`);
    const user =
      issuer === legacyIssuer ? await this.#legacyUser(token, claims, nowMs) : await this.#boundUser(claims, nowMs);
    return { user, audiences: granted };
  }

  async #verify(token: string, nowMs: number): Promise<JWTPayload> {
    const { kid } = decodeProtectedHeader(token);
    const named = this.#keys.filter((key) => key.id === kid);
    for (const { key, algorithm } of named.length > 0 ? named : this.#keys) {
      try {
        const { payload } = await jwtVerify(token, key, {
          algorithms: [algorithm],
          currentDate: new Date(nowMs),
          clockTolerance: leewayMs / 1000,
        });
        return payload;
      } catch (err) {
        if (err instanceof errors.JWTExpired) throw new Error('service account token has expired', { cause: err });
        if (err instanceof errors.JWTClaimValidationFailed && err.claim === 'nbf')
          throw new Error('service account token is not valid yet', { cause: err });
        if (!(err instanceof errors.JWSSignatureVerificationFailed)) throw err;
      }
    }
    throw new Error('the token is not signed by a key of this server');
  }

  async #boundUser(claims: JWTPayload, nowMs: number): Promise<TokenIdentity['user']> {
    const own = claims['kubernetes.io'];
    const text = (...path: readonly string[]): string => textOrEmpty(at(own as JsonObject | undefined, ...path));
    const namespace = text('namespace');
    const name = text('serviceaccount', 'name');
    const uid = text('serviceaccount', 'uid');
    if (claims.sub !== serviceAccountUserName(namespace, name))
      throw new Error('sub claim does not match the service account of the token');
    await this.#exists('serviceaccounts', namespace, name, uid, nowMs);
    for (const [part, plural] of [
      ['secret', 'secrets'],
      ['pod', 'pods'],
    ] as const) {
      if (text(part, 'name') !== '')
        await this.#exists(plural, namespace, text(part, 'name'), text(part, 'uid'), nowMs);
    }
    // The node of a pod is informational; a token bound to the node itself becomes invalid with it.
    if (text('node', 'name') !== '' && text('pod', 'name') === '')
      await this.#exists('nodes', '', text('node', 'name'), text('node', 'uid'), nowMs);
    const extra: Record<string, readonly string[]> = {};
    if (claims.jti !== undefined) extra[credentialIdKey] = [`JTI=${claims.jti}`];
    for (const part of ['node', 'pod'] as const) {
      if (text(part, 'name') !== '') extra[`authentication.kubernetes.io/${part}-name`] = [text(part, 'name')];
      if (text(part, 'uid') !== '') extra[`authentication.kubernetes.io/${part}-uid`] = [text(part, 'uid')];
    }
    return { name: claims.sub, uid, groups: serviceAccountGroups(namespace), extra };
  }

  async #legacyUser(token: string, claims: JWTPayload, nowMs: number): Promise<TokenIdentity['user']> {
    const namespace = textOrEmpty(claims['kubernetes.io/serviceaccount/namespace']);
    const name = textOrEmpty(claims['kubernetes.io/serviceaccount/service-account.name']);
    const uid = textOrEmpty(claims['kubernetes.io/serviceaccount/service-account.uid']);
    const secretName = textOrEmpty(claims['kubernetes.io/serviceaccount/secret.name']);
    if (claims.sub !== serviceAccountUserName(namespace, name) || secretName === '')
      throw new Error('the claims of the legacy token are incomplete');
    await this.#exists('serviceaccounts', namespace, name, uid, nowMs);
    if (this.#config.lookup) {
      const secret = await this.#storage.get(storedAt('', 'secrets'), { namespace, name: secretName });
      const value = textOrEmpty(at(secret?.object, 'data', 'token'));
      if (
        at(secret?.object, 'metadata', 'deletionTimestamp') !== undefined ||
        !sameSecret(Buffer.from(value, 'base64').toString(), token)
      )
        throw new Error('the token does not match its secret');
      await this.#recordUse({ namespace, name: secretName }, nowMs);
      if (textOrEmpty(at(secret?.object, 'metadata', 'labels', invalidSinceLabel)) !== '')
        throw new Error(
          `the token in secret ${namespace}/${secretName} for service account ${namespace}/${name} has been marked invalid. Use tokens from the TokenRequest API or manually created secret-based tokens, or remove the '${invalidSinceLabel}' label from the secret to temporarily allow use of this token`,
        );
    }
    return { name: claims.sub, uid, groups: serviceAccountGroups(namespace), extra: {} };
  }

  /** Records the date on the Secret, so that unused tokens can be found. A failure must not reject the request. */
  async #recordUse(key: ObjectKey, nowMs: number): Promise<void> {
    const secrets = storedAt('', 'secrets');
    const [today, tomorrow] = [dateOf(nowMs), dateOf(nowMs + dayMs)];
    // Another server's clock may be ahead.
    const isRecorded = (secret: JsonObject): boolean =>
      [today, tomorrow].includes(textOrEmpty(at(secret, 'metadata', 'labels', lastUsedLabel)));
    const cached = await this.#storage.get(secrets, key, { match: 'any' });
    if (cached !== undefined && isRecorded(cached.object)) return;
    await this.#storage
      .update(secrets, key, (current) => {
        if (current === undefined) throw new StorageError('notFound', 'the secret is gone');
        const { metadata } = current.object;
        if (isRecorded(current.object) || !isJsonObject(metadata)) return current.object;
        const labels = isJsonObject(metadata['labels']) ? metadata['labels'] : {};
        return { ...current.object, metadata: { ...metadata, labels: { ...labels, [lastUsedLabel]: today } } };
      })
      .catch(() => undefined);
  }

  /** Checks the cache first. It may be stale, so storage is read before a token is rejected. */
  async #exists(plural: Bound, namespace: string, name: string, uid: string, nowMs: number): Promise<void> {
    if (!this.#config.lookup) return;
    const found = await this.#find(plural, { namespace, name }, uid);
    const [kind, claim] = boundTexts[plural];
    if (found === undefined)
      throw new Error(
        plural === 'serviceaccounts'
          ? `serviceaccounts "${name}" not found`
          : 'service account token has been invalidated',
      );
    const actual = textOrEmpty(at(found, 'metadata', 'uid'));
    if (actual !== uid) throw new Error(`${kind} UID (${actual}) does not match ${claim} (${uid})`);
    const deleted = at(found, 'metadata', 'deletionTimestamp');
    if (typeof deleted !== 'string' || Date.parse(deleted) + leewayMs >= nowMs) return;
    throw new Error(
      plural === 'serviceaccounts'
        ? `service account ${namespace}/${name} has been deleted`
        : 'service account token has been invalidated',
    );
  }

  async #find(
    plural: Bound,
    key: { readonly namespace: string; readonly name: string },
    uid: string,
  ): Promise<JsonObject | undefined> {
    const cached = await this.#storage.get(storedAt('', plural), key, { match: 'any' });
    return at(cached?.object, 'metadata', 'uid') === uid
      ? cached?.object
      : (await this.#storage.get(storedAt('', plural), key, { match: 'latest' }))?.object;
  }
}

type Bound = 'serviceaccounts' | 'secrets' | 'pods' | 'nodes';

/** Names of the bound object and of its claim in error messages. */
const boundTexts: Readonly<Record<Bound, readonly [kind: string, claim: string]>> = {
  serviceaccounts: ['service account', 'claim'],
  secrets: ['secret', 'service account secret ref claim'],
  pods: ['pod', 'service account pod ref claim'],
  nodes: ['node', 'service account node ref claim'],
};

function unverifiedIssuer(token: string): string | undefined {
  if (token.split('.').length !== 3) return undefined;
  try {
    const { iss } = decodeJwt(token);
    return iss;
  } catch {
    return undefined;
  }
}
