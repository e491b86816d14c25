import { runtimeCostBudget } from '../../../cel/compile.ts';
import { runtimeTypeName } from '../../../cel/type-names.ts';
import { Evaluation, type Budget, type EvaluationInput, budgetExhausted } from '../evaluation.ts';
import { evaluateConditions } from '../match-conditions.ts';
import type { Policy, ValidatingBody, Validation } from './configured-policy.ts';

/** A validation that failed or could not be evaluated. */
export interface Denial {
  /** Its index in `validations`, for the audit log. */
  readonly index: number;
  readonly message: string;
  /** '' for the default reason. */
  readonly reason: string;
}

export interface PolicyResult {
  readonly denials: readonly Denial[];
  /** Annotations for the audit log. */
  readonly annotations: readonly { readonly key: string; readonly value: string }[];
  /** Errors of annotations that could not be computed, where the failurePolicy is Fail. */
  readonly annotationProblems: readonly string[];
}

const messageBytesMax = 5 * 1024;
const nothing: PolicyResult = { denials: [], annotations: [], annotationProblems: [] };

/** Evaluates a policy for one object and one parameter. */
export async function evaluatePolicy(
  { failurePolicy, compiled }: Policy<ValidatingBody>,
  input: EvaluationInput,
): Promise<PolicyResult> {
  const { conditions, variables, body } = compiled();
  const fresh = (): Promise<Evaluation> =>
    Evaluation.of({ ...input, withNamespace: true, ...(variables === undefined ? {} : { variables }) });
  const failure = (message: string, index = 0): PolicyResult => ({
    ...nothing,
    denials: failurePolicy === 'Ignore' ? [] : [{ index, message, reason: '' }],
  });
  if (conditions.length > 0) {
    const verdict = await evaluateConditions(conditions, await Evaluation.of(input), failurePolicy);
    if (verdict === 'unmet') return nothing;
    if (verdict !== 'met') return failure(verdict.error);
  }
  const budget: Budget = { remaining: runtimeCostBudget };
  const evaluation = await fresh();
  const failed: { readonly index: number; readonly validation: Validation; readonly error?: string }[] = [];
  for (const [index, validation] of body.validations.entries()) {
    const result = await evaluation.run(validation.compiled, validation.source, budget);
    if (result.kind === 'exhausted') return failure(budgetExhausted);
    if (result.kind === 'error') failed.push({ index, validation, error: result.message });
    else if (result.value !== true) failed.push({ index, validation });
  }
  const messages = failed.some(({ validation }) => validation.messageExpression !== undefined)
    ? await fresh()
    : evaluation;
  const denials: Denial[] = [];
  for (const { index, validation, error } of failed) {
    if (error !== undefined) denials.push(...failure(error, index).denials);
    else denials.push(...(await denialOf(validation, index, messages, budget, failure)));
  }
  return body.annotations.length === 0
    ? { ...nothing, denials }
    : annotated(body, denials, await fresh(), failurePolicy, failure);
}

async function denialOf(
  validation: Validation,
  index: number,
  evaluation: Evaluation,
  budget: Budget,
  failure: (message: string, index: number) => PolicyResult,
): Promise<readonly Denial[]> {
  const { messageExpression, message, source, reason } = validation;
  let own = '';
  if (messageExpression !== undefined) {
    const result = await evaluation.run(messageExpression.compiled, messageExpression.source, budget);
    if (result.kind === 'exhausted') return failure(`failed messageExpression: ${budgetExhausted}`, index).denials;
    // A message that does not fit on one line is replaced by the static one.
    if (result.kind === 'value' && typeof result.value === 'string') own = result.value.trim();
    if (own.includes('\n') || Buffer.byteLength(own) > messageBytesMax) own = '';
  }
  return [
    { index, reason, message: own !== '' ? own : message !== '' ? message : `failed expression: ${source.trim()}` },
  ];
}

async function annotated(
  { annotations }: ValidatingBody,
  denials: readonly Denial[],
  evaluation: Evaluation,
  failurePolicy: 'Fail' | 'Ignore',
  failure: (message: string) => PolicyResult,
): Promise<PolicyResult> {
  const budget: Budget = { remaining: runtimeCostBudget };
  const published: { readonly key: string; readonly value: string }[] = [];
  const problems: string[] = [];
  for (const { key, source, compiled } of annotations) {
    const result = await evaluation.run(compiled, source, budget);
    if (result.kind === 'exhausted') return failure(budgetExhausted);
    if (result.kind === 'error') {
      if (failurePolicy === 'Fail') problems.push(result.message);
    } else if (typeof result.value === 'string') {
      if (result.value.trim() !== '') published.push({ key, value: result.value.trim() });
    } else if (result.value !== null) {
      problems.push(
        `valueExpression '${source}' resulted in unsupported return type: ${runtimeTypeName(result.value)}. Return type must be either string or null.`,
      );
    }
  }
  return { denials, annotations: published, annotationProblems: problems };
}
