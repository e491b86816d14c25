/** Validation of podFailurePolicy and successPolicy. */
import type {
  JobSpec,
  PodFailurePolicyOnExitCodesRequirement,
  PodFailurePolicyOnPodConditionsPattern,
  PodFailurePolicyRule,
  SuccessPolicyRule,
} from '../../../generated/types/batch-v1.ts';
import type { FieldError } from '../../behavior.ts';
import {
  duplicate,
  invalid,
  invalidAll,
  invalidHidden,
  nonNegative,
  oneOf,
  required,
  tooLong,
  tooMany,
} from '../../field-errors.ts';
import { checkQualifiedName } from '../../names.ts';
import { structValue } from '../../struct-text.ts';
import { byteLength } from '../../text.ts';
import { countIndexes } from './indexes.ts';
import { firstIndex } from '../../list-search.ts';

const rulesMax = 20;
const exitCodesMax = 255;
const conditionsMax = 20;
const indexesBytesMax = 65_536;
const actions = ['Count', 'FailIndex', 'FailJob', 'Ignore'];

const choices = (values: readonly string[]): string =>
  `valid values: [${values.map((value) => JSON.stringify(value)).join(' ')}]`;

export function podFailurePolicyErrors(spec: JobSpec, field: string): readonly FieldError[] {
  const policy = spec.podFailurePolicy;
  if (policy === undefined) return [];
  const path = `${field}.podFailurePolicy.rules`;
  const rules = policy.rules ?? [];
  const names = new Set(
    [...(spec.template.spec?.containers ?? []), ...(spec.template.spec?.initContainers ?? [])].map(
      (container) => container.name,
    ),
  );
  return [
    ...(rules.length > rulesMax ? [tooMany(path, rules.length, rulesMax)] : []),
    ...rules.flatMap((rule, index) => failureRuleErrors(rule, `${path}[${String(index)}]`, spec, names)),
  ];
}

function failureRuleErrors(
  rule: PodFailurePolicyRule,
  field: string,
  spec: JobSpec,
  names: ReadonlySet<string>,
): readonly FieldError[] {
  const { action, onExitCodes: codes, onPodConditions: conditions = [] } = rule;
  const errors: FieldError[] = [...oneOf(`${field}.action`, action, actions, choices(actions))];
  if (action === 'FailIndex' && spec.backoffLimitPerIndex === undefined)
    errors.push(invalid(`${field}.action`, action, 'requires the backoffLimitPerIndex to be set'));
  if (codes !== undefined) errors.push(...exitCodeErrors(codes, `${field}.onExitCodes`, names));
  errors.push(...conditionErrors(conditions, `${field}.onPodConditions`));
  if (codes !== undefined && conditions.length > 0)
    errors.push(invalidHidden(field, 'specifying both OnExitCodes and OnPodConditions is not supported'));
  if (codes === undefined && conditions.length === 0)
    errors.push(invalidHidden(field, 'specifying one of OnExitCodes and OnPodConditions is required'));
  return errors;
}

function exitCodeErrors(
  codes: PodFailurePolicyOnExitCodesRequirement,
  field: string,
  names: ReadonlySet<string>,
): readonly FieldError[] {
  const values = codes.values ?? [];
  const errors: FieldError[] = [
    ...oneOf(`${field}.operator`, codes.operator, ['In', 'NotIn'], choices(['In', 'NotIn'])),
  ];
  if (codes.containerName !== undefined && !names.has(codes.containerName))
    errors.push(
      invalid(
        `${field}.containerName`,
        codes.containerName,
        'must be one of the container or initContainer names in the pod template',
      ),
    );
  if (values.length === 0) errors.push(invalid(`${field}.values`, codes.values, 'at least one value is required'));
  else if (values.length > exitCodesMax) errors.push(tooMany(`${field}.values`, values.length, exitCodesMax));
  values.forEach((value, index) => {
    if (codes.operator === 'In' && value === 0)
      errors.push(invalid(`${field}.values[${String(index)}]`, value, 'must not be 0 for the In operator'));
    if (firstIndex(values, value) < index) errors.push(duplicate(`${field}.values[${String(index)}]`, value));
  });
  if (values.some((value, index) => index > 0 && (values[index - 1] ?? value) > value))
    errors.push(invalid(`${field}.values`, values, 'must be ordered'));
  return errors;
}

function conditionErrors(
  patterns: readonly PodFailurePolicyOnPodConditionsPattern[],
  field: string,
): readonly FieldError[] {
  return [
    ...(patterns.length > conditionsMax ? [tooMany(field, patterns.length, conditionsMax)] : []),
    ...patterns.flatMap((pattern, index) => [
      ...invalidAll(`${field}[${String(index)}].type`, pattern.type, checkQualifiedName(pattern.type)),
      ...oneOf(
        `${field}[${String(index)}].status`,
        pattern.status,
        ['False', 'True', 'Unknown'],
        choices(['False', 'True', 'Unknown']),
      ),
    ]),
  ];
}

export function successPolicyErrors(spec: JobSpec, field: string): readonly FieldError[] {
  const policy = spec.successPolicy;
  if (policy === undefined) return [];
  const path = `${field}.successPolicy`;
  if (spec.completionMode !== 'Indexed')
    return [
      invalid(path, structValue('io.k8s.api.batch.v1.SuccessPolicy', policy), 'requires indexed completion mode'),
    ];
  const rules = policy.rules ?? [];
  const errors: FieldError[] = [];
  if (rules.length === 0)
    errors.push(required(`${path}.rules`, 'at least one rules must be specified when the successPolicy is specified'));
  if (rules.length > rulesMax) errors.push(tooMany(`${path}.rules`, rules.length, rulesMax));
  return [
    ...errors,
    ...rules.flatMap((rule, index) =>
      successRuleErrors(rule, `${path}.rules[${String(index)}]`, spec.completions ?? 0),
    ),
  ];
}

function successRuleErrors(
  { succeededCount: count, succeededIndexes: indexes }: SuccessPolicyRule,
  field: string,
  completions: number,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (count === undefined && indexes === undefined)
    errors.push(required(field, 'at least one of succeededCount or succeededIndexes must be specified'));
  let total = 0;
  if (indexes !== undefined) {
    if (byteLength(indexes) > indexesBytesMax) errors.push(tooLong(`${field}.succeededIndexes`, indexesBytesMax));
    const counted = countIndexes(indexes, completions);
    if (typeof counted === 'string')
      errors.push(invalid(`${field}.succeededIndexes`, indexes, `error parsing succeededIndexes: ${counted}`));
    else total = counted;
  }
  if (count === undefined) return errors;
  errors.push(...nonNegative(`${field}.succeededCount`, count));
  if (count > completions)
    errors.push(
      invalid(
        `${field}.succeededCount`,
        count,
        `must be less than or equal to ${String(completions)} (the number of specified completions)`,
      ),
    );
  if (indexes !== undefined && count > total)
    errors.push(
      invalid(
        `${field}.succeededCount`,
        count,
        `must be less than or equal to ${String(total)} (the number of indexes in the specified succeededIndexes field)`,
      ),
    );
  return errors;
}
