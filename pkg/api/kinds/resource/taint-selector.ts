/** The device selector of a DeviceTaintRule. */
import type { JsonObject } from '../../../base/json.ts';
import type { DeviceTaintSelector } from '../../../generated/types/resource-v1.ts';
import { at, type FieldError } from '../../behavior.ts';
import { forbidden, invalid } from '../../field-errors.ts';

const field = 'spec.deviceSelector';
const criteria = ['driver', 'pool', 'device'] as const;

export function taintSelectorOf(rule: JsonObject): DeviceTaintSelector | undefined {
  return at(rule, 'spec', 'deviceSelector') as DeviceTaintSelector | undefined;
}

export function taintSelectorErrors(selector: DeviceTaintSelector | undefined): readonly FieldError[] {
  if (selector?.all === undefined) return [];
  if (!selector.all) return [invalid(`${field}.all`, false, 'must not be equal to false')];
  return criteria
    .filter((name) => selector[name] !== undefined)
    .map((name) => forbidden(`${field}.${name}`, 'may not be set when all is set'));
}

export function taintSelectorWarnings(selector: DeviceTaintSelector | undefined): readonly string[] {
  if (selector === undefined || selector.all === true || criteria.some((name) => selector[name] !== undefined))
    return [];
  return [`${field}: an empty selector matches every device of every driver, and is deprecated; set all: true instead`];
}
