import { spend } from '../../../base/work.ts';
import type { PodSpec, ResourceRequirements } from '../../../generated/types/core-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { countedError, duplicate, forbidden, invalid, invalidAll, notSupported, required } from '../../field-errors.ts';
import { checkDns1123Label } from '../../names.ts';
import { compareQuantities, isQuantity, quantityToInteger } from '../../quantity.ts';
import { podLimits, podRequests } from '../../resources.ts';
import { sortedKeys } from '../../text.ts';
import {
  containerResourceNameErrors,
  isHugePages,
  isOvercommitAllowed,
  resourceNameErrors,
  resourceValueErrors,
} from './resource-names.ts';

type Names = (name: string, field: string) => readonly FieldError[];

/** Validates the resources of a container. `claims` are the names of the pod's resource claims. */
export function validateResources(
  resources: ResourceRequirements | undefined,
  field: string,
  claims: ReadonlySet<string> = new Set(),
): readonly FieldError[] {
  if (resources === undefined) return [];
  return [
    ...requirementErrors(resources, field, containerResourceNameErrors),
    ...claimErrors(resources, field, claims),
  ];
}

function requirementErrors(resources: ResourceRequirements, field: string, names: Names): readonly FieldError[] {
  const errors: FieldError[] = [];
  const limits = (resources.limits ?? {}) as Readonly<Record<string, string>>;
  const requests = (resources.requests ?? {}) as Readonly<Record<string, string>>;
  let hugePages = false;
  for (const [name, value] of Object.entries(limits)) {
    const path = `${field}.limits[${name}]`;
    errors.push(...names(name, path), ...resourceValueErrors(name, value, path), ...pageErrors(name, value, path));
    hugePages ||= isHugePages(name);
  }
  for (const [name, value] of Object.entries(requests)) {
    const path = `${field}.requests[${name}]`;
    errors.push(...names(name, path), ...resourceValueErrors(name, value, path));
    hugePages ||= isHugePages(name);
    const limit = Object.hasOwn(limits, name) ? limits[name] : undefined;
    if (limit === undefined) {
      if (!isOvercommitAllowed(name))
        errors.push(required(`${field}.limits`, 'Limit must be set for non overcommitable resources'));
    } else if (!isOvercommitAllowed(name) && compareQuantities(value, limit) !== 0) {
      errors.push(invalid(`${field}.requests`, value, `must be equal to ${name} limit of ${limit}`));
    } else if (isOvercommitAllowed(name) && compareQuantities(value, limit) > 0) {
      errors.push(invalid(`${field}.requests`, value, `must be less than or equal to ${name} limit of ${limit}`));
    }
    errors.push(...pageErrors(name, value, path));
  }
  const computes = ['cpu', 'memory'].some((name) => Object.hasOwn(limits, name) || Object.hasOwn(requests, name));
  if (hugePages && !computes) errors.push(forbidden(field, 'HugePages require cpu or memory'));
  return errors;
}

/** Requires a multiple of the page size. */
function pageErrors(name: string, value: string, field: string): readonly FieldError[] {
  if (!isHugePages(name)) return [];
  const size = name.slice('hugepages-'.length);
  const page = isQuantity(size) ? quantityToInteger(size) : 0n;
  return page > 0n && quantityToInteger(value) % page === 0n
    ? []
    : [invalid(field, value, `${value} is not positive integer multiple of ${name}`)];
}

/** Requires that a claim is used once as a whole, or each of its requests once. */
function claimErrors(
  resources: ResourceRequirements,
  field: string,
  claims: ReadonlySet<string>,
): readonly FieldError[] {
  const seen = new Set<string>();
  const requestCounts = new Map<string, number>();
  return (resources.claims ?? []).flatMap(({ name, request = '' }, index): readonly FieldError[] => {
    const path = `${field}.claims[${String(index)}]`;
    if (name === '') return [required(path)];
    const errors: FieldError[] = [];
    if (seen.has(name)) errors.push(duplicate(path, name));
    else {
      const key = request === '' ? name : `${name}/${request}`;
      if (request !== '') errors.push(...invalidAll(`${path}.request`, request, checkDns1123Label(request)));
      if (seen.has(key)) errors.push(duplicate(path, key));
      else if (request !== '') requestCounts.set(name, (requestCounts.get(name) ?? 0) + 1);
      else for (let count = requestCounts.get(name) ?? 0; count > 0; count--) errors.push(duplicate(path, name));
      seen.add(key);
    }
    if (claims.has(name)) return errors;
    spend(claims.size);
    const known = claims.size === 0 ? ' which is empty' : `: ${[...claims].sort().join(', ')}`;
    return [
      ...errors,
      countedError({
        reason: 'FieldValueNotFound',
        field: path,
        message: `Not found: ${JSON.stringify(name)}: must be one of the names in pod.spec.resourceClaims${known}`,
      }),
    ];
  });
}

const isPodLevel = (name: string): boolean => name === 'cpu' || name === 'memory' || isHugePages(name);

function podResourceNameErrors(name: string, field: string): readonly FieldError[] {
  const errors = resourceNameErrors(name, field);
  return errors.length > 0 || isPodLevel(name) ? errors : [notSupported(field, name, ['cpu', 'hugepages-', 'memory'])];
}

/**
 * Validates spec.resources of a pod, which allows only shareable resources and not less than the containers request.
 */
export function validatePodLevelResources(
  spec: PodSpec,
  field: string,
  claims: ReadonlySet<string>,
): readonly FieldError[] {
  const resources = spec.resources;
  if (resources === undefined) return [];
  const path = `${field}.resources`;
  if (spec.os?.name === 'windows') return [forbidden(path, 'may not be set for a windows pod')];
  return [
    ...(resources.claims !== undefined
      ? [forbidden(`${path}.claims`, 'claims may not be set for Resources at pod-level')]
      : []),
    ...requirementErrors(resources, path, podResourceNameErrors),
    ...claimErrors(resources, path, claims),
    ...consistencyErrors(spec, resources, path),
  ];
}

type Quantities = Readonly<Record<string, string>>;

function consistencyErrors(spec: PodSpec, resources: ResourceRequirements, path: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  const below = (own: Quantities, sums: Quantities, list: 'requests' | 'limits'): void => {
    for (const name of sortedKeys(sums)) {
      const [value, sum] = [own[name], sums[name] ?? '0'];
      if (value !== undefined && compareQuantities(sum, value) > 0)
        errors.push(
          invalid(
            `${path}.${list}[${name}]`,
            value,
            `must be greater than or equal to aggregate container ${list} of ${sum}`,
          ),
        );
    }
  };
  const limits = (resources.limits ?? {}) as Quantities;
  const containersOnly = { spec: { containers: spec.containers, initContainers: spec.initContainers } };
  below((resources.requests ?? {}) as Quantities, podRequests(containersOnly), 'requests');
  below(
    Object.fromEntries(Object.entries(limits).filter(([name]) => isHugePages(name))),
    podLimits(containersOnly),
    'limits',
  );
  (spec.containers ?? []).forEach((container, index) => {
    const own = (container.resources?.limits ?? {}) as Quantities;
    for (const name of sortedKeys(own)) {
      const [value, most] = [own[name] ?? '0', limits[name]];
      if (most !== undefined && compareQuantities(value, most) > 0)
        errors.push(
          invalid(
            `${path}.containers[${String(index)}][${name}].limits`,
            value,
            `must be less than or equal to pod limits of ${most}`,
          ),
        );
    }
  });
  return errors;
}
