import { parsedValue } from '../../../api/decode/json-text.ts';
import type { JsonObject } from '../../../base/json.ts';
import { runtimeCostBudget } from '../../../cel/compile.ts';
import { ApiError, internalError } from '../../contracts/api-error.ts';
import type { AdmissionAttributes, AdmissionPlugin } from '../../contracts/admission-plugin.ts';
import { builtInSchema, type KindSchema } from '../../resources/kind-schema.ts';
import { typeNameOf } from '../../../api/codec/find-type.ts';
import { Decisions, Evaluation, budgetExhausted } from '../evaluation.ts';
import { evaluateConditions } from '../match-conditions.ts';
import { ReviewedRequest, type ReviewedResource } from '../reviewed-request.ts';
import { matching } from '../matching.ts';
import { forbid, type MutateAttributes } from '../plugin.ts';
import type { Configurations } from '../configurations.ts';
import { Reinvocation } from '../reinvocation.ts';
import type { Mutation, MutatingBody, Policy } from './configured-policy.ts';
import { collectParams, ConfigurationProblem, paramResource } from './params.ts';
import { applyPatchList, mergeConfiguration, MutationProblem } from './patches.ts';
import type { BoundPolicy } from './policy-source.ts';
import type { PolicyDeps } from './validating.ts';
import { sameJson } from '../../../base/same-json.ts';

/** One evaluation: a policy, its binding and a parameter. */
interface Invocation {
  readonly id: string;
  readonly policy: Policy<MutatingBody>;
  readonly binding: string;
  readonly match: ReviewedResource;
  readonly params: JsonObject | null;
}

interface Rejection {
  readonly message: string;
  /** '' for the default, Forbidden. */
  readonly reason: string;
}

/** Applies the MutatingAdmissionPolicies that are bound to a request, one after another in the order of their names. */
export class MutatingPolicies implements AdmissionPlugin {
  readonly name = 'MutatingAdmissionPolicy';
  readonly #source: Configurations<BoundPolicy<MutatingBody>>;
  readonly #deps: PolicyDeps;
  constructor(source: Configurations<BoundPolicy<MutatingBody>>, deps: PolicyDeps) {
    this.#source = source;
    this.#deps = deps;
  }

  handles(
    _operation: AdmissionAttributes['operation'],
    target: Pick<AdmissionAttributes, 'group' | 'resource'>,
  ): boolean {
    return this.#source.applyTo(target);
  }

  async mutate(attributes: MutateAttributes): Promise<JsonObject> {
    return (await this.#run(attributes)).attributes.object ?? attributes.object;
  }

  /** A deletion or connection has nothing to mutate, but policies that cannot be evaluated reject it as well. */
  async validate(attributes: AdmissionAttributes): Promise<void> {
    if (attributes.operation === 'DELETE' || attributes.operation === 'CONNECT') await this.#run(attributes);
  }

  async #run(attributes: AdmissionAttributes): Promise<ReviewedRequest> {
    const configured = await this.#source.for(attributes);
    let subject = new ReviewedRequest(attributes, this.#deps);
    const answers = new Decisions(this.#deps.authorizer, attributes.user);
    const memory = Reinvocation.of(this.name, attributes.rounds, attributes.object);
    const rejections: Rejection[] = [];
    const invocations: Invocation[] = [];
    for (const bound of configured) invocations.push(...(await this.#invocations(bound, subject, rejections)));
    for (const invocation of invocations) {
      if (!memory.mayRun(invocation.id)) continue;
      const before = subject;
      subject = await this.#invoke(invocation, subject, answers, rejections);
      if (subject !== before && !sameJson(subject.attributes.object, before.attributes.object)) memory.changed();
      if (invocation.policy.compiled().body.reinvoked) memory.markInvoked(invocation.id);
    }
    memory.setOutput(subject.attributes.object);
    if (rejections.length > 0) throw denied(attributes, rejections);
    return subject;
  }

  async #invocations(
    { policy, bindings }: BoundPolicy<MutatingBody>,
    subject: ReviewedRequest,
    rejections: Rejection[],
  ): Promise<readonly Invocation[]> {
    const match = await matching(policy.criteria, subject);
    if (match === undefined) return [];
    const { storage, table } = this.#deps;
    const found: Invocation[] = [];
    let about = 'policy';
    let named: string | undefined;
    try {
      const resource = policy.paramKind === undefined ? undefined : paramResource(policy.paramKind, table);
      about = 'binding';
      for (const binding of bindings) {
        named = binding.name;
        if (binding.criteria !== undefined && (await matching(binding.criteria, subject)) === undefined) continue;
        const params = await collectParams(resource, binding.paramRef, subject.attributes.namespace, storage);
        params.forEach((param, index) =>
          found.push({
            id: `${policy.name}/${binding.name}/${String(index)}`,
            policy,
            binding: binding.name,
            match,
            params: param,
          }),
        );
      }
    } catch (err) {
      if (!(err instanceof ConfigurationProblem)) throw err;
      if (policy.failurePolicy === 'Fail')
        rejections.push({
          message: rejectionText(policy.name, named, `failed to configure ${about}: ${err.message}`),
          reason: '',
        });
    }
    return found;
  }

  async #invoke(
    { policy, binding, match, params }: Invocation,
    subject: ReviewedRequest,
    answers: Decisions,
    rejections: Rejection[],
  ): Promise<ReviewedRequest> {
    const { conditions, variables, body } = policy.compiled();
    const rejectWith = (message: string): void => {
      if (policy.failurePolicy === 'Fail')
        rejections.push({ message: rejectionText(policy.name, binding, message), reason: 'Invalid' });
    };
    if (conditions.length > 0) {
      const verdict = await evaluateConditions(
        conditions,
        await Evaluation.of({ subject, match, params, answers }),
        policy.failurePolicy,
      );
      if (verdict === 'unmet') return subject;
      if (verdict !== 'met') {
        rejectWith(verdict.error);
        return subject;
      }
    }
    let current = subject;
    if (current.attributes.object === undefined) return current;
    if (current.attributes.operation === 'CONNECT') {
      rejectWith(
        'policies cannot change the options of a connection on this server; remove CONNECT from the operations of the policy',
      );
      return current;
    }
    for (const mutation of body.mutations) {
      try {
        const evaluation = await Evaluation.of({
          subject: current,
          match,
          params,
          answers,
          withNamespace: true,
          ...(variables === undefined ? {} : { variables }),
        });
        current = await mutated(mutation, current, match, evaluation);
      } catch (err) {
        if (!(err instanceof MutationProblem)) throw err;
        rejectWith(err.message);
      }
    }
    return current;
  }
}

async function mutated(
  { patchType, source, compiled }: Mutation,
  subject: ReviewedRequest,
  match: ReviewedResource,
  evaluation: Evaluation,
): Promise<ReviewedRequest> {
  const result = await evaluation.run(compiled, source, { remaining: runtimeCostBudget });
  if (result.kind !== 'value') throw new MutationProblem(result.kind === 'error' ? result.message : budgetExhausted);
  const { object } = await subject.view(match);
  if (object === undefined) return subject;
  const made =
    patchType === 'JSONPatch'
      ? applyPatchList(object, result.value)
      : mergeConfiguration(object, result.value, schemaOf(subject, match)?.shape);
  if (made === object) return subject;
  if (patchType === 'JSONPatch') {
    const next = await subject.changed(match, made);
    checkMembers(schemaOf(subject, match), made);
    return next;
  }
  try {
    return await subject.changed(match, made);
  } catch (err) {
    throw err instanceof ApiError && err.status === 500 ? new MutationProblem(err.message) : err;
  }
}

/** A JSON patch with an invalid result fails the request, whatever the failurePolicy is. */
function checkMembers(schema: KindSchema | undefined, made: JsonObject): void {
  if (schema?.typeName === undefined) return;
  const { strict } = schema.decode(parsedValue(made));
  if (strict.length > 0) throw internalError(`strict decoding error: ${strict.join(', ')}`);
}

/** Returns the schema of the object's kind, which some subresources have of their own. */
function schemaOf(subject: ReviewedRequest, match: ReviewedResource): KindSchema | undefined {
  const { group, version, kind } = subject.kindOf(match);
  if (match.served?.kind === kind) return match.served.schema;
  const typeName = typeNameOf(group, version, kind);
  return typeName === undefined ? undefined : builtInSchema(typeName, subject.features);
}

function rejectionText(policy: string, binding: string | undefined, message: string): string {
  return binding === undefined
    ? `policy ${JSON.stringify(policy)} denied request: ${message}`
    : `policy '${policy}' with binding '${binding}' denied request: ${message}`;
}

/**
 * Returns an error with the first denial as its message and all denials as causes. The status is always 403, regardless
 * of the reason.
 */
function denied(attributes: AdmissionAttributes, rejections: readonly Rejection[]): ApiError {
  const [first] = rejections;
  const plain = forbid(
    attributes,
    '',
    rejections.map(({ message }) => ({ message })),
  );
  return new ApiError(
    plain.status,
    first === undefined || first.reason === '' ? plain.reason : first.reason,
    first?.message ?? '',
    plain.details,
  );
}
