import type { JsonObject } from '../../../base/json.ts';
import type { ResourceQuota } from '../../../generated/types/core-v1.ts';
import { behaviorFor, type FieldError } from '../../behavior.ts';
import { columnsOf, nameOf, age } from '../../columns.ts';
import { invalid, required } from '../../field-errors.ts';
import { compareQuantities } from '../../quantity.ts';
import { strategy } from '../../strategy.ts';
import { structValue } from '../../struct-text.ts';
import { sortedKeys } from '../../text.ts';
import { isStandardQuotaResource, quotaResourceNameErrors, resourceValueErrors } from './resource-names.ts';
import { sameTyped } from '../../../base/same-json.ts';

type Quantities = Readonly<Record<string, string>>;
const scopes = new Set([
  'Terminating',
  'NotTerminating',
  'BestEffort',
  'NotBestEffort',
  'PriorityClass',
  'CrossNamespacePodAffinity',
  'VolumeAttributesClass',
]);
const opposites: readonly (readonly [string, string])[] = [
  ['BestEffort', 'NotBestEffort'],
  ['Terminating', 'NotTerminating'],
];

function listErrors(list: Quantities | undefined, field: string): readonly FieldError[] {
  return sortedKeys(list ?? {}).flatMap((name) => {
    const path = `${field}[${name}]`;
    return [...quotaResourceNameErrors(name, path), ...resourceValueErrors(name, list?.[name] ?? '0', path)];
  });
}

const podNames = new Set(['cpu', 'memory', 'requests.cpu', 'requests.memory', 'limits.cpu', 'limits.memory', 'pods']);

/**
 * Reports whether a scope can be combined with a resource name. Most scopes select pods; BestEffort pods have no
 * compute resources to count.
 */
function scopeAllows(scope: string, name: string): boolean {
  if (!isStandardQuotaResource(name)) return true;
  if (scope === 'BestEffort') return name === 'pods';
  if (scope === 'VolumeAttributesClass') return name === 'persistentvolumeclaims' || name === 'requests.storage';
  return !scopes.has(scope) || podNames.has(name);
}

function scopeErrors(quota: ResourceQuota): readonly FieldError[] {
  const list = quota.spec?.scopes ?? [];
  const errors: FieldError[] = [];
  for (const scope of list) {
    if (!scopes.has(scope)) errors.push(invalid('spec.scopes', list, 'unsupported scope'));
    for (const name of sortedKeys((quota.spec?.hard ?? {}) as Quantities))
      if (!scopeAllows(scope, name)) errors.push(invalid('spec.scopes', list, 'unsupported scope applied to resource'));
  }
  if (conflicts(list)) errors.push(invalid('spec.scopes', list, 'conflicting scopes'));
  return [...errors, ...selectorErrors(quota)];
}

const conflicts = (list: readonly string[]): boolean =>
  opposites.some(([left, right]) => list.includes(left) && list.includes(right));

const existsOnly = new Set([
  'BestEffort',
  'NotBestEffort',
  'Terminating',
  'NotTerminating',
  'CrossNamespacePodAffinity',
]);
const existsMessage =
  "must be 'Exists' when scope is any of ResourceQuotaScopeTerminating, ResourceQuotaScopeNotTerminating, ResourceQuotaScopeBestEffort, ResourceQuotaScopeNotBestEffort or ResourceQuotaScopeCrossNamespacePodAffinity";

function selectorErrors({ spec }: ResourceQuota): readonly FieldError[] {
  const selector = spec?.scopeSelector;
  const field = 'spec.scopeSelector.matchExpressions';
  const expressions = selector?.matchExpressions ?? [];
  const errors: FieldError[] = [];
  for (const { scopeName, operator, values = [] } of expressions) {
    if (!scopes.has(scopeName)) errors.push(invalid(`${field}.scopeName`, scopeName, 'unsupported scope'));
    for (const name of sortedKeys((spec?.hard ?? {}) as Quantities)) {
      if (!scopeAllows(scopeName, name))
        errors.push(
          invalid(
            field,
            structValue('io.k8s.api.core.v1.ScopeSelector', selector),
            'unsupported scope applied to resource',
          ),
        );
    }
    if (existsOnly.has(scopeName) && operator !== 'Exists')
      errors.push(invalid(`${field}.operator`, operator, existsMessage));
    if (operator === 'In' || operator === 'NotIn') {
      if (values.length === 0)
        errors.push(
          required(
            `${field}.values`,
            "must be at least one value when `operator` is 'In' or 'NotIn' for scope selector",
          ),
        );
    } else if (operator === 'Exists' || operator === 'DoesNotExist') {
      if (values.length > 0)
        errors.push(
          invalid(
            `${field}.values`,
            values,
            "must be no value when `operator` is 'Exist' or 'DoesNotExist' for scope selector",
          ),
        );
    } else errors.push(invalid(`${field}.operator`, operator, 'not a valid selector operator'));
  }
  if (conflicts(expressions.map(({ scopeName }) => scopeName)))
    errors.push(invalid(field, spec?.scopes, 'conflicting scopes'));
  return errors;
}

function validate(quota: ResourceQuota): readonly FieldError[] {
  const hard = (quota.spec?.hard ?? {}) as Quantities;
  // Upstream validates the values before the names.
  return [
    ...sortedKeys(hard).flatMap((name) => resourceValueErrors(name, hard[name] ?? '0', `spec.hard[${name}]`)),
    ...sortedKeys(hard).flatMap((name) => quotaResourceNameErrors(name, `spec.hard[${name}]`)),
    ...scopeErrors(quota),
  ];
}

function usage(object: ResourceQuota): readonly [string, string] {
  const { spec, status } = object;
  const hard = (status?.hard ?? spec?.hard ?? {}) as Quantities;
  const used = (status?.used ?? {}) as Quantities;
  const known = (status?.hard ?? {}) as Quantities;
  const text = (name: string): string =>
    `${name}: ${Object.hasOwn(used, name) ? (used[name] ?? '0') : '0'}/${hard[name] ?? '0'}`;
  const names = sortedKeys(known);
  return [
    names
      .filter((name) => !name.startsWith('limits'))
      .map(text)
      .join(', '),
    names
      .filter((name) => name.startsWith('limits'))
      .map(text)
      .join(', '),
  ];
}

/**
 * Warns about requests above the limits, which cannot be used. cpu and memory are short for requests.cpu and
 * requests.memory.
 */
function warnings(object: ResourceQuota, old?: JsonObject): readonly string[] {
  const hard = (old === undefined ? (object.spec?.hard ?? {}) : {}) as Quantities;
  return ['cpu', 'memory', 'storage', 'ephemeral-storage'].flatMap((name) => {
    const request =
      [`requests.${name}`, ...(name === 'cpu' || name === 'memory' ? [name] : [])].find((key) =>
        Object.hasOwn(hard, key),
      ) ?? '';
    const [requested, limit] = [hard[request], hard[`limits.${name}`]];
    return requested === undefined || limit === undefined || compareQuantities(requested, limit) <= 0
      ? []
      : [`ResourceQuota ${request} (${requested}) should be less than limits.${name} (${limit})`];
  });
}

export const resourceQuota = behaviorFor<ResourceQuota>({
  ...strategy({ status: true, initialStatus: {} }),
  allowUnconditionalUpdate: true,
  validate,
  warnings,
  validateUpdate: (object, old) => {
    const [next, before] = [object.spec, old.spec];
    const sorted = (list: readonly string[] | undefined): readonly string[] => [...new Set(list)].sort();
    return [
      ...validate(object),
      ...(sameTyped(sorted(next?.scopes), sorted(before?.scopes))
        ? []
        : [invalid('spec.scopes', next?.scopes, 'field is immutable')]),
    ];
  },
  validateStatusUpdate: (object) => {
    const status = object.status;
    return [
      ...listErrors(status?.hard as Quantities | undefined, 'status.hard'),
      ...listErrors(status?.used as Quantities | undefined, 'status.used'),
    ];
  },
  columns: columnsOf('Name', 'Request', 'Limit', 'Age'),
  row: (object, nowMs) => ({ cells: [nameOf(object), ...usage(object), age(object, nowMs)] }),
});
