/** The rules that 1.38 added for devices and claims. They do not apply to a field that an update leaves as it is. */
import type {
  CapacityRequirements,
  Device,
  DeviceClaim,
  DeviceConstraint,
} from '../../../generated/types/resource-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { invalid } from '../../field-errors.ts';
import { isNegativeQuantity } from '../../quantity.ts';
import { qualifiedNameErrors } from './checks.ts';
import { parseSemanticVersion } from '../../../base/semantic-version.ts';

const int64Max = 2n ** 63n - 1n;

function slashErrors(name: string, field: string): readonly FieldError[] {
  return name.split('/').length > 2 ? [invalid(field, name, 'must not contain more than one slash')] : [];
}

function versionErrors(text: string, field: string): readonly FieldError[] {
  const isTooLarge = parseSemanticVersion(text)?.numbers.some((number) => number > int64Max) === true;
  return isTooLarge ? [invalid(field, text, 'version numbers must fit into a signed 64-bit integer')] : [];
}

export function laterDeviceErrors(
  { attributes = {}, capacity = {}, nodeSelector }: Device,
  field: string,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, attribute] of Object.entries(attributes)) {
    const path = `${field}.attributes[${name}]`;
    errors.push(...slashErrors(name, `${field}.attributes`));
    if (attribute?.version !== undefined) errors.push(...versionErrors(attribute.version, `${path}.version`));
    for (const [index, version] of (attribute?.versions ?? []).entries()) {
      errors.push(...versionErrors(version, `${path}.versions[${index}]`));
    }
  }
  for (const name of Object.keys(capacity)) errors.push(...slashErrors(name, `${field}.capacity`));
  const terms = nodeSelector?.nodeSelectorTerms ?? [];
  if (terms.length > 1) {
    errors.push(invalid(`${field}.nodeSelector.nodeSelectorTerms`, terms, 'must have exactly one node selector term'));
  }
  return errors;
}

function constraintErrors(constraint: DeviceConstraint, field: string): readonly FieldError[] {
  return [
    ...slashErrors(constraint.matchAttribute ?? '', `${field}.matchAttribute`),
    ...slashErrors(constraint.distinctAttribute ?? '', `${field}.distinctAttribute`),
  ];
}

function* capacityErrors(capacity: CapacityRequirements | undefined, requestField: string): Iterable<FieldError> {
  const field = `${requestField}.capacity.requests`;
  for (const [name, amount] of Object.entries(capacity?.requests ?? {})) {
    yield* qualifiedNameErrors(name, field);
    yield* slashErrors(name, field);
    if (isNegativeQuantity(amount)) yield invalid(`${field}[${name}]`, amount, 'must be greater than or equal to 0');
  }
}

export function* laterClaimErrors(
  { requests = [], constraints = [] }: DeviceClaim,
  field: string,
): Iterable<FieldError> {
  for (const [index, { exactly, firstAvailable = [] }] of requests.entries()) {
    yield* capacityErrors(exactly?.capacity, `${field}.requests[${index}].exactly`);
    for (const [choice, { capacity }] of firstAvailable.entries()) {
      yield* capacityErrors(capacity, `${field}.requests[${index}].firstAvailable[${choice}]`);
    }
  }
  for (const [index, constraint] of constraints.entries()) {
    yield* constraintErrors(constraint, `${field}.constraints[${index}]`);
  }
}
