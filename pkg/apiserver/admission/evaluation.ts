import {
  namespaceType,
  requestType,
  type CompiledExpression,
  type CompiledVariables,
} from '../../api/kinds/admissionregistration/expressions.ts';
import { perCallCostLimit } from '../../cel/compile.ts';
import { CelError } from '../../cel/errors.ts';
import {
  authorizerValue,
  PendingAuthorization,
  requestResourceValue,
  type AuthorizationDecision,
  type AuthorizationCheck,
} from '../../cel/library/authorizer.ts';
import type { EvaluationOutcome, Program } from '../../cel/program.ts';
import { lazyObject } from '../../cel/schema/lazy-object.ts';
import { toCel } from '../../cel/schema/to-cel.ts';
import type { CelValue } from '../../cel/values.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Authorizer } from '../contracts/authorizer.ts';
import type { User } from '../contracts/user.ts';
import type { ReviewedRequest, ReviewedResource } from './reviewed-request.ts';
import { isHeavy, pause, type Workload } from '../responses/slices.ts';

const authorizerChecksMax = 64;

export const budgetExhausted =
  'validation failed due to running out of cost budget, no further validation rules will be run';

/** The remaining CEL cost budget. */
export interface Budget {
  remaining: number;
}

export type Evaluated =
  | { readonly kind: 'value'; readonly value: CelValue }
  | { readonly kind: 'error'; readonly message: string }
  /** The budget is used up; nothing more may be evaluated with it. */
  | { readonly kind: 'exhausted' };

export interface EvaluationInput {
  readonly subject: ReviewedRequest;
  readonly match: ReviewedResource;
  /** null: the policy has parameters, but the binding refers to none. */
  readonly params?: JsonObject | null;
  readonly variables?: CompiledVariables;
  /** Provide `namespaceObject`, the namespace of the object. Match conditions do not have it. */
  readonly withNamespace?: true;
  readonly answers: Decisions;
}

/** Caches authorization decisions during one request, so that each check runs once. */
export class Decisions {
  /** The evaluation cost that the request has incurred so far. */
  readonly load: Workload = {};
  readonly #known = new Map<string, AuthorizationDecision>();
  readonly #authorizer: Authorizer;
  readonly #user: User;
  constructor(authorizer: Authorizer, user: User) {
    this.#authorizer = authorizer;
    this.#user = user;
  }
  get(question: AuthorizationCheck): AuthorizationDecision | undefined {
    return this.#known.get(JSON.stringify(question));
  }
  /** Returns undefined when the per-request limit of checks is reached. */
  async authorize(question: AuthorizationCheck): Promise<AuthorizationDecision | undefined> {
    if (this.#known.size >= authorizerChecksMax) return undefined;
    const { verb, path = '', resource, serviceAccount } = question;
    const {
      group = '',
      subresource = '',
      namespace = '',
      name = '',
      fieldSelector = '',
      labelSelector = '',
    } = resource ?? {};
    const { allowed, reason, error } = await this.#authorizer.authorize({
      user: serviceAccount === undefined ? this.#user : accountUser(serviceAccount),
      verb,
      resourceRequest: resource !== undefined,
      path,
      group,
      version: resource === undefined ? '' : '*',
      resource: resource?.resource ?? '',
      subresource,
      namespace,
      name,
      ...(fieldSelector === '' ? {} : { fieldSelector }),
      ...(labelSelector === '' ? {} : { labelSelector }),
    });
    const response = { allowed: allowed === true, reason, ...(error === undefined ? {} : { error }) };
    this.#known.set(JSON.stringify(question), response);
    return response;
  }
}

function accountUser({ namespace, name }: { readonly namespace: string; readonly name: string }): User {
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    uid: '',
    groups: ['system:serviceaccounts', `system:serviceaccounts:${namespace}`, 'system:authenticated'],
    extra: {},
  };
}

/**
 * Evaluates the expressions of one webhook or policy for one object. They share variables, each of which is computed
 * once.
 */
export class Evaluation {
  readonly #answers: Decisions;
  readonly #bindings: Record<string, CelValue>;
  #variableCost = 0;
  private constructor(answers: Decisions, bindings: Record<string, CelValue>) {
    this.#answers = answers;
    this.#bindings = bindings;
  }

  /** Throws 404 when the namespace of the object no longer exists. */
  static async of(input: EvaluationInput): Promise<Evaluation> {
    const { subject, match, params, variables, withNamespace, answers } = input;
    const { attributes, own } = subject;
    const { object, oldObject } = await subject.view(match);
    const namespaced =
      withNamespace === true && attributes.namespace !== '' && !(own.group === '' && own.resource === 'namespaces');
    const namespace = namespaced ? await subject.namespace(attributes.namespace) : undefined;
    const requested = { group: own.group, version: own.version, resource: own.resource };
    const host = (question: AuthorizationCheck): AuthorizationDecision | undefined => answers.get(question);
    const bindings: Record<string, CelValue> = {
      object: toCel(object ?? null),
      oldObject: toCel(oldObject ?? null),
      // Match conditions see the requested resource, but the equivalent kind.
      request: toCel({ ...subject.request(match), ...(!withNamespace && { resource: requested }) }, requestType),
      namespaceObject: namespace === undefined ? null : toCel(namespace, namespaceType),
      params: toCel(params ?? null),
      authorizer: authorizerValue(host),
      'authorizer.requestResource': requestResourceValue(host, {
        group: own.group,
        resource: own.resource,
        subresource: attributes.subresource,
        namespace: attributes.namespace,
        name: attributes.name,
      }),
    };
    const made = new Evaluation(answers, bindings);
    if (variables !== undefined)
      bindings['variables'] = lazyObject(
        Object.fromEntries(variables.compiled.map(({ name, result }) => [name, () => made.#variable(name, result)])),
      );
    return made;
  }

  /**
   * Evaluates the expression and deducts its cost from the budget, including the variables that it is the first to
   * read.
   */
  async run(expression: CompiledExpression, source: string, budget: Budget): Promise<Evaluated> {
    if (expression.fault !== undefined) return { kind: 'error', message: `compilation error: ${expression.fault}` };
    const outcome = await this.#outcome(expression.program);
    const cost = outcome.cost + this.#variableCost;
    this.#variableCost = 0;
    if (cost > budget.remaining) return { kind: 'exhausted' };
    budget.remaining -= cost;
    return outcome.kind === 'value'
      ? { kind: 'value', value: outcome.value }
      : { kind: 'error', message: `expression '${source}' resulted in error: ${outcome.message}` };
  }

  async #outcome(program: Program): Promise<EvaluationOutcome> {
    const { load } = this.#answers;
    for (;;) {
      if (isHeavy(load)) await pause(load);
      try {
        return program.tryEvaluate(this.#bindings, { costLimit: perCallCostLimit, meter: load });
      } catch (thrown) {
        if (!(thrown instanceof PendingAuthorization)) throw thrown;
        if ((await this.#answers.authorize(thrown.question)) === undefined)
          return {
            kind: 'error',
            code: 'runtime',
            message: `more than ${String(authorizerChecksMax)} authorization checks`,
            cost: 0,
          };
      }
    }
  }

  #variable(name: string, result: CompiledExpression): CelValue {
    if (result.fault !== undefined)
      throw new CelError('runtime', `composited variable ${JSON.stringify(name)} fails to compile: ${result.fault}`);
    const outcome = result.program.tryEvaluate(this.#bindings, { costLimit: perCallCostLimit });
    this.#variableCost += outcome.cost;
    if (outcome.kind === 'value') return outcome.value;
    throw new CelError('runtime', `composited variable ${JSON.stringify(name)} fails to evaluate: ${outcome.message}`);
  }
}
