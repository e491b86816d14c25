import { isJsonObject, type JsonObject } from '../../base/json.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import { parseFieldSelector } from '../../api/selectors/field-selector.ts';
import { SelectorError, type LabelOperator } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import type { Authorizer, Decision } from '../contracts/authorizer.ts';
import type { RequestAttributes } from '../contracts/request-attributes.ts';
import type { User } from '../contracts/user.ts';
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import type { JsonClient } from '../outgoing/json-client.ts';

/** Evaluates a condition for the spec of a SubjectAccessReview. Throws when the evaluation fails. */
export type RequestCondition = (request: JsonObject) => boolean;

export interface WebhookOptions {
  /** The name of the authorizer in logs and messages. */
  readonly name: string;
  readonly version: 'v1' | 'v1beta1';
  /** 0: no cache. */
  readonly authorizedTtlMs: number;
  readonly unauthorizedTtlMs: number;
  readonly timeoutMs: number;
  /** The decision when the webhook fails. */
  readonly failurePolicy: 'NoOpinion' | 'Deny';
  /** The webhook is called only when all conditions are met. */
  readonly matchConditions: readonly RequestCondition[];
}

const decisionsMax = 8192;
/** Clients control the length of the attributes; longer ones are not cached. */
const keyCharsMax = 10_000;

/** Authorizes requests by sending SubjectAccessReviews to a webhook, and caches the decisions. */
export class WebhookAuthorizer implements Authorizer {
  readonly #client: JsonClient;
  readonly #options: WebhookOptions;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  readonly #answers = new UntilRollback(
    () => new BoundedCache<string, { readonly decision: Decision; readonly expiresMs: number }>(decisionsMax),
  );
  constructor(client: JsonClient, options: WebhookOptions, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#client = client;
    this.#options = options;
    this.#deps = deps;
  }

  async authorize(attributes: RequestAttributes): Promise<Decision> {
    const spec = specOf(attributes, this.#options.version);
    try {
      if (!this.#concerns(this.#options.version === 'v1' ? spec : specOf(attributes, 'v1')))
        return { allowed: undefined, reason: '' };
      return await this.#remembered(spec);
    } catch (err) {
      const why = errorMessage(err);
      this.#deps.logger.warn({ authorizer: this.#options.name, cause: why }, 'authorization webhook failed');
      return this.#options.failurePolicy === 'Deny'
        ? { allowed: false, reason: '', error: why }
        : { allowed: undefined, reason: '', error: why };
    }
  }

  /** One false condition suffices to skip the webhook; an error counts only when no condition is false. */
  #concerns(spec: JsonObject): boolean {
    let failure: unknown;
    for (const condition of this.#options.matchConditions) {
      try {
        if (!condition(spec)) return false;
      } catch (err) {
        failure ??= err;
      }
    }
    if (failure !== undefined) throw failure;
    return true;
  }

  async #remembered(spec: JsonObject): Promise<Decision> {
    const key = JSON.stringify(spec);
    const nowMs = this.#deps.clock.monotonicMs();
    const known = this.#answers.value.get(key);
    if (known !== undefined && nowMs < known.expiresMs) return known.decision;
    const decision = await this.#query(spec);
    const ttlMs = decision.allowed === true ? this.#options.authorizedTtlMs : this.#options.unauthorizedTtlMs;
    if (ttlMs > 0 && key.length <= keyCharsMax) this.#answers.value.set(key, { decision, expiresMs: nowMs + ttlMs });
    return decision;
  }

  async #query(spec: JsonObject): Promise<Decision> {
    const response = await this.#client.post(
      {
        kind: 'SubjectAccessReview',
        apiVersion: `authorization.k8s.io/${this.#options.version}`,
        metadata: {},
        spec,
        status: { allowed: false },
      },
      { timeoutMs: this.#options.timeoutMs },
    );
    const status = isJsonObject(response['status']) ? response['status'] : {};
    const reason = typeof status['reason'] === 'string' ? status['reason'] : '';
    if (status['allowed'] === true && status['denied'] === true)
      return {
        allowed: false,
        reason,
        error: 'webhook subject access review returned both allow and deny response',
      };
    if (status['allowed'] === true) return { allowed: true, reason };
    return { allowed: status['denied'] === true ? false : undefined, reason };
  }

  /** A webhook cannot list the permissions of a user. */
  rulesFor(): ReturnType<Authorizer['rulesFor']> {
    return Promise.resolve({
      resourceRules: [],
      nonResourceRules: [],
      incomplete: true,
      evaluationError: 'webhook authorizer does not support user rule resolution',
    });
  }
}

function specOf(attributes: RequestAttributes, version: 'v1' | 'v1beta1'): JsonObject {
  const { user, verb } = attributes;
  return {
    ...(attributes.resourceRequest
      ? { resourceAttributes: resourceOf(attributes, version) }
      : { nonResourceAttributes: { path: attributes.path, verb } }),
    ...userOf(user, version),
  };
}

function userOf({ name, uid, groups, extra }: User, version: 'v1' | 'v1beta1'): JsonObject {
  return {
    ...(name === '' ? {} : { user: name }),
    ...(groups.length === 0 ? {} : { [version === 'v1' ? 'groups' : 'group']: groups }),
    ...(Object.keys(extra).length === 0 ? {} : { extra }),
    ...(uid === '' ? {} : { uid }),
  };
}

function resourceOf(
  { namespace, verb, group, version, resource, subresource, name, fieldSelector, labelSelector }: RequestAttributes,
  api: 'v1' | 'v1beta1',
): JsonObject {
  const parts = { namespace, verb, group, version, resource, subresource, name };
  const selectors =
    api === 'v1'
      ? {
          ...selectorOf('fieldSelector', () => fieldRequirements(fieldSelector ?? '')),
          ...selectorOf('labelSelector', () => labelRequirements(labelSelector ?? '')),
        }
      : {};
  return { ...Object.fromEntries(Object.entries(parts).filter(([, value]) => value !== '')), ...selectors };
}

/** A selector only narrows a request, so an unparsable one is omitted, which makes the check broader. */
function selectorOf(name: string, read: () => readonly JsonObject[]): JsonObject {
  try {
    const requirements = read();
    return requirements.length === 0 ? {} : { [name]: { requirements } };
  } catch (err) {
    if (err instanceof SelectorError) return {};
    throw err;
  }
}

function fieldRequirements(text: string): readonly JsonObject[] {
  return parseFieldSelector(text).map(({ field, operator, value }) => ({
    key: field,
    operator: operator === '=' ? 'In' : 'NotIn',
    values: [value],
  }));
}

/** The review has no operators for `gt` and `lt`. */
const labelOperators: Readonly<Partial<Record<LabelOperator, string>>> = {
  in: 'In',
  '=': 'In',
  '==': 'In',
  notin: 'NotIn',
  '!=': 'NotIn',
  exists: 'Exists',
  '!': 'DoesNotExist',
};

function labelRequirements(text: string): readonly JsonObject[] {
  return parseLabelSelector(text).flatMap(({ key, operator, values }) => {
    const named = labelOperators[operator];
    return named === undefined ? [] : [{ key, operator: named, ...(values.length === 0 ? {} : { values }) }];
  });
}
