import { formatTime } from '../../api/meta/time.ts';
import { at } from '../../api/behavior.ts';
import { invalid } from '../../api/field-errors.ts';
import { isJsonNumber, isJsonObject, type JsonObject, textsOf } from '../../base/json.ts';
import type { HandlerRequest, VirtualResource } from '../contracts/handlers.ts';
import { type ApiError, badRequest, conflict, invalidObject, notFound, resourceName } from '../contracts/api-error.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { tokenClaims, type TokenSubject } from './claims.ts';
import type { TokenIssuer } from './token-issuer.ts';

const [group, kind] = ['authentication.k8s.io', 'TokenRequest'];

export interface TokenRequestConfig {
  readonly audiences: readonly string[];
  /** 0: no limit. */
  readonly maxExpirationSeconds: number;
  /** Extends tokens of the injected volume to a year, for clients that never reload the token file. */
  readonly extendExpiration: boolean;
}

const defaultSeconds = 3600;
const minSeconds = 600;
/**
 * The lifetime that the injected volume requests. Upstream uses the odd number to recognize tokens that may be
 * extended.
 */
const injectedSeconds = 3607;
const extendedSeconds = 365 * 24 * 3600;

/** Handles serviceaccounts/token: issues a token for the account, optionally bound to a pod, a secret or a node. */
export class TokenRequestResource implements VirtualResource {
  readonly group = '';
  readonly resource = 'serviceaccounts';
  readonly subresource = 'token';
  readonly #config: TokenRequestConfig;
  readonly #issuer: TokenIssuer;
  readonly #deps: Pick<ServerDeps, 'storage' | 'clock' | 'random'>;
  constructor(config: TokenRequestConfig, issuer: TokenIssuer, deps: Pick<ServerDeps, 'storage' | 'clock' | 'random'>) {
    this.#config = config;
    this.#issuer = issuer;
    this.#deps = deps;
  }

  async create({ attributes, body, warn }: HandlerRequest & { readonly body: JsonObject }): Promise<JsonObject> {
    const { namespace, name } = attributes;
    checkMetadata(body, name, namespace);
    const account = await this.#object('serviceaccounts', namespace, name);
    checkAccount(body, identity(account));
    const requestedSeconds = at(body, 'spec', 'expirationSeconds');
    const seconds = isJsonNumber(requestedSeconds) ? Number(requestedSeconds) : defaultSeconds;
    checkLifetime(seconds);
    const reference = at(body, 'spec', 'boundObjectRef');
    const bound = isJsonObject(reference) ? await this.#bind(reference, namespace, name) : {};
    const granted =
      this.#config.maxExpirationSeconds > 0 ? Math.min(seconds, this.#config.maxExpirationSeconds) : seconds;
    if (granted < seconds) warn(`requested expiration of ${seconds} seconds shortened to ${granted} seconds`);
    const requestedAudiences = textsOf(at(body, 'spec', 'audiences'));
    const audiences = requestedAudiences.length === 0 ? this.#config.audiences : requestedAudiences;
    const issuedMs = this.#deps.clock.nowMs();
    const token = await this.#sign(
      { namespace, serviceAccount: identity(account), ...bound },
      audiences,
      granted,
      issuedMs,
    );
    const { kind, apiVersion } = body;
    return {
      kind,
      apiVersion,
      metadata: { name, namespace, uid: at(account, 'metadata', 'uid'), creationTimestamp: formatTime(issuedMs) },
      spec: {
        ...(audiences.length === 0 ? {} : { audiences }),
        expirationSeconds: granted,
        boundObjectRef: reference ?? null,
      },
      status: { token, expirationTimestamp: formatTime(issuedMs + granted * 1000) },
    };
  }

  #sign(subject: TokenSubject, audiences: readonly string[], seconds: number, issuedMs: number): Promise<string> {
    const issuedSeconds = Math.floor(issuedMs / 1000);
    const forServer = audiences.length > 0 && audiences.every((audience) => this.#config.audiences.includes(audience));
    const extend =
      this.#config.extendExpiration && subject.pod !== undefined && seconds === injectedSeconds && forServer;
    const lifetime = extend
      ? { issuedSeconds, expiresSeconds: issuedSeconds + extendedSeconds, warnAfterSeconds: issuedSeconds + seconds }
      : { issuedSeconds, expiresSeconds: issuedSeconds + seconds };
    return this.#issuer.sign(tokenClaims(subject, this.#issuer.issuer, audiences, this.#deps.random.uuid(), lifetime));
  }

  async #bind(reference: JsonObject, namespace: string, account: string): Promise<Partial<TokenSubject>> {
    const { apiVersion = '', kind = '', name, uid } = reference as Readonly<Record<string, string | undefined>>;
    const check = (object: JsonObject): { readonly name: string; readonly uid: string } => {
      const found = identity(object);
      if (uid !== undefined && uid !== '' && uid !== found.uid) {
        throw conflict(
          resourceName('', kind),
          found.name,
          `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`,
        );
      }
      return found;
    };
    const core = !apiVersion.includes('/');
    if (core && kind === 'Pod') {
      const pod = await this.#object('pods', namespace, name ?? '');
      const usedAccount = at(pod, 'spec', 'serviceAccountName');
      if (usedAccount !== account)
        throw badRequest(
          `cannot bind token for serviceaccount "${account}" to pod running with different serviceaccount name.`,
        );
      const nodeName = at(pod, 'spec', 'nodeName');
      const bound = { pod: check(pod) };
      return typeof nodeName === 'string' && nodeName !== ''
        ? { ...bound, node: await this.#nodeReference(nodeName) }
        : bound;
    }
    if (core && kind === 'Secret') return { secret: check(await this.#object('secrets', namespace, name ?? '')) };
    if (core && kind === 'Node') return { node: check(await this.#object('nodes', '', name ?? '')) };
    throw badRequest(`cannot bind token to object of type ${typeText(apiVersion, kind)}`);
  }

  async #nodeReference(name: string): Promise<{ readonly name: string; readonly uid?: string }> {
    const node = await this.#deps.storage.get(storedAt('', 'nodes'), { namespace: '', name }, { match: 'any' });
    return node === undefined ? { name } : identity(node.object);
  }

  async #object(plural: string, namespace: string, name: string): Promise<JsonObject> {
    const stored = await this.#deps.storage.get(storedAt('', plural), { namespace, name });
    if (stored === undefined) throw notFound(resourceName('', plural), name);
    return stored.object;
  }
}

/** Checks the metadata of the request, which may repeat the name and the namespace of the account. */
function checkMetadata(body: JsonObject, name: string, namespace: string): void {
  const space = at(body, 'metadata', 'namespace');
  if (typeof space === 'string' && space !== '' && space !== namespace)
    throw badRequest('the namespace of the provided object does not match the namespace sent on the request');
  const given = at(body, 'metadata', 'name');
  if (typeof given === 'string' && given !== '' && given !== name) {
    throw invalidObject(group, kind, name, [
      invalid('metadata.name', given, 'must match the service account name if specified'),
    ]);
  }
}

/** Checks the uid of the request: the account may have been deleted and created again. */
function checkAccount(body: JsonObject, { name, uid }: { readonly name: string; readonly uid: string }): void {
  const given = at(body, 'metadata', 'uid');
  if (typeof given !== 'string' || given === '' || given === uid) return;
  throw conflict(
    resourceName(group, kind),
    name,
    `the UID in the token request (${given}) does not match the UID of the service account (${uid})`,
  );
}

function checkLifetime(seconds: number): void {
  const reject = (detail: string): ApiError =>
    invalidObject(group, kind, '', [
      {
        reason: 'FieldValueInvalid',
        field: 'spec.expirationSeconds',
        message: `Invalid value: ${seconds}: ${detail}`,
      },
    ]);
  if (seconds < minSeconds) throw reject('may not specify a duration less than 10 minutes');
  if (seconds > 2 ** 32) throw reject('may not specify a duration larger than 2^32 seconds');
}

function identity(object: JsonObject): { readonly name: string; readonly uid: string } {
  return { name: String(at(object, 'metadata', 'name')), uid: String(at(object, 'metadata', 'uid')) };
}

/** Returns `group/version, Kind=K` as upstream prints it, with an empty group for core. */
function typeText(apiVersion: string, kind: string): string {
  return `${apiVersion.includes('/') ? apiVersion : `/${apiVersion}`}, Kind=${kind}`;
}
