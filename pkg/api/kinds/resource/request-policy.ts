/** Validation of request policies: how much of a shared device one claim may take. */
import type { JsonObject } from '../../../base/json.ts';
import type { FieldError } from '../../behavior.ts';
import type { Features } from '../../features/features.ts';
import { forbidden, invalid, required } from '../../field-errors.ts';
import {
  addQuantities,
  compareQuantities,
  isNegativeQuantity,
  isZeroQuantity,
  quantityToInteger,
  subtractQuantities,
} from '../../quantity.ts';
import { listErrors, stringsOf } from './checks.ts';

const valuesMax = 10;

export function requestPolicyErrors(
  policy: JsonObject,
  capacity: string,
  field: string,
  features: Features,
): readonly FieldError[] {
  const values = stringsOf(policy['validValues']);
  const range = policy['validRange'] as JsonObject | undefined;
  const kind = values.length > 0 ? 'validValues' : range === undefined ? undefined : 'validRange';
  if (kind === undefined) return [];
  if (values.length > 0 && range !== undefined)
    return [
      forbidden(
        field,
        'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time',
      ),
    ];
  const preset = policy['default'];
  if (typeof preset !== 'string') return [required(`${field}.default`, `required when ${kind} is defined`)];
  return range === undefined
    ? valuesErrors(values, preset, capacity, `${field}.${kind}`)
    : rangeErrors(range, preset, capacity, `${field}.${kind}`, features);
}

function valuesErrors(
  values: readonly string[],
  preset: string,
  capacity: string,
  field: string,
): readonly FieldError[] {
  const unsorted = values.flatMap((value, index) =>
    index > 0 && compareQuantities(values[index - 1] ?? value, value) > 0
      ? [invalid(`${field}[${String(index)}]`, value, 'values must be sorted in ascending order')]
      : [],
  );
  const known = values.length <= valuesMax && values.some((value) => compareQuantities(value, preset) === 0);
  return [
    ...unsorted,
    ...listErrors(
      values,
      field,
      valuesMax,
      (value, at) =>
        compareQuantities(value, capacity) > 0
          ? [invalid(at, value, `option is larger than capacity value: ${capacity}`)]
          : [],
      (value) => String(quantityToInteger(value)),
    ),
    ...(known ? [] : [invalid(field, preset, 'default value is not valid according to the requestPolicy')]),
  ];
}

const int64Max = '9223372036854775807';

/** Steps are computed with 64-bit integers. */
function boundErrors(value: string | undefined, field: string): readonly FieldError[] {
  if (value === undefined) return [];
  if (isNegativeQuantity(value)) return [invalid(field, value, 'must be greater than or equal to 0')];
  return compareQuantities(value, int64Max) > 0 ? [invalid(field, value, `must not be larger than ${int64Max}`)] : [];
}

function rangeErrors(
  range: JsonObject,
  preset: string,
  capacity: string,
  field: string,
  features: Features,
): readonly FieldError[] {
  const [min, max, step] = ['min', 'max', 'step'].map((name) => range[name] as string | undefined);
  if (min === undefined) return [required(`${field}.min`, 'required when validRange is defined')];
  const errors: FieldError[] = [];
  const above = (name: string, shown: string, value: string, limit: string, detail: string): void => {
    if (compareQuantities(value, limit) > 0) errors.push(invalid(`${field}.${name}`, shown, detail));
  };
  above('min', min, min, capacity, `min is larger than capacity value: ${capacity}`);
  above('default', preset, min, preset, `default is less than min: ${min}`);
  if (max !== undefined) {
    above('max', min, min, max, `min is larger than max: ${max}`);
    above('max', max, max, capacity, `max is larger than capacity value: ${capacity}`);
    above('default', preset, preset, max, `default is more than max: ${max}`);
  }
  if (step === undefined) return errors;
  if (isZeroQuantity(step) || isNegativeQuantity(step))
    return [...errors, invalid(`${field}.step`, step, 'must be greater than zero')];
  const first = addQuantities(min, step);
  above('step', step, first, capacity, `one step ${first} is larger than capacity value: ${capacity}`);
  const bounds = features.atLeast('1.37') ? Object.entries({ default: preset, min, max, step }) : [];
  const outOfRange = bounds.flatMap(([name, value]) => boundErrors(value, `${field}.${name}`));
  if (outOfRange.length > 0) return [...errors, ...outOfRange];
  for (const value of [preset, max]) {
    const off =
      value !== undefined && quantityToInteger(subtractQuantities(value, min)) % quantityToInteger(step) !== 0n;
    if (off)
      errors.push(invalid(`${field}.step`, value, `value is not a multiple of a given step (${step}) from (${min})`));
  }
  return errors;
}
