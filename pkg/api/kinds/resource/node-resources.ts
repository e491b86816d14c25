/** Validation of what a device needs from its node: the kubelet's calls to its driver, and resources such as memory. */
import type { JsonObject } from '../../../base/json.ts';
import type { Device, NodeAllocatableMapping, NodeAllocatableOverhead } from '../../../generated/types/resource-v1.ts';
import type { FieldError } from '../../behavior.ts';
import { invalid, oneOf, required, valueNotFound } from '../../field-errors.ts';
import { isNegativeQuantity, isZeroQuantity } from '../../quantity.ts';
import { isStandardContainerResource } from '../core/resource-names.ts';
import { listErrors, stringsOf } from './checks.ts';

const operations = ['*', 'NodePrepareResources', 'NodeUnprepareResources'];

/** Validates `skipNodeOperations` of a slice or of an allocated device. */
export function skippedOperationErrors(holder: JsonObject, holderField: string): readonly FieldError[] {
  const field = `${holderField}.skipNodeOperations`;
  const skipped = stringsOf(holder['skipNodeOperations']);
  const errors = listErrors(
    skipped,
    field,
    Infinity,
    (operation, at) => oneOf(at, operation, operations),
    (operation) => operation,
  );
  const skipsUnprepare = skipped.includes('NodeUnprepareResources') || skipped.includes('*');
  if (!skipped.includes('NodePrepareResources') || skipsUnprepare) return errors;
  const rule = 'NodePrepareResources cannot be skipped unless NodeUnprepareResources is also skipped';
  return [...errors, invalid(field, skipped, rule)];
}

export function nodeAllocatableErrors(device: Device, deviceField: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, { mapping, overhead }] of Object.entries(device.nodeAllocatableResources ?? {})) {
    const field = `${deviceField}.nodeAllocatableResources[${name}]`;
    if (!isStandardContainerResource(name))
      errors.push(invalid(field, name, 'must be a node allocatable resource name'));
    if (mapping === undefined && overhead === undefined) {
      errors.push(required(field, 'at least one of mapping or overhead must be set'));
    }
    if (mapping !== undefined) errors.push(...mappingErrors(mapping, device, `${field}.mapping`));
    if (overhead !== undefined) errors.push(...overheadErrors(overhead, `${field}.overhead`));
  }
  return errors;
}

function mappingErrors(
  mapping: NodeAllocatableMapping,
  { capacity = {} }: Device,
  field: string,
): readonly FieldError[] {
  const { capacityKey, capacityMultiplier, deviceMultiplier } = mapping;
  const errors: FieldError[] = [];
  if ((capacityKey === undefined) === (deviceMultiplier === undefined)) {
    errors.push(invalid(field, '', 'must specify exactly one of: `capacityKey`, `deviceMultiplier`'));
  }
  if (capacityKey !== undefined && !Object.hasOwn(capacity, capacityKey)) {
    errors.push(valueNotFound(`${field}.capacityKey`, capacityKey));
  }
  if (capacityKey !== undefined && capacityMultiplier === undefined) {
    errors.push(required(`${field}.capacityMultiplier`, 'capacityMultiplier is required when capacityKey is set'));
  }
  if (capacityKey === undefined && capacityMultiplier !== undefined) {
    errors.push(required(`${field}.capacityKey`, 'capacityKey is required when capacityMultiplier is set'));
  }
  for (const [name, factor] of Object.entries({ capacityMultiplier, deviceMultiplier })) {
    if (factor !== undefined && (isNegativeQuantity(factor) || isZeroQuantity(factor))) {
      errors.push(invalid(`${field}.${name}`, factor, 'must be positive'));
    }
  }
  return errors;
}

function overheadErrors({ perPod, perContainer }: NodeAllocatableOverhead, field: string): readonly FieldError[] {
  if (perPod === undefined && perContainer === undefined) {
    return [invalid(field, '', 'at least one of perPod or perContainer must be set')];
  }
  return Object.entries({ perPod, perContainer }).flatMap(([name, amount]) =>
    amount !== undefined && isNegativeQuantity(amount)
      ? [invalid(`${field}.${name}`, amount, 'must be non-negative')]
      : [],
  );
}
