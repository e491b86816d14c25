import {
  CelList,
  CelMap,
  CelOptional,
  CelUint,
  type CelValue,
  Failure,
  type Outcome,
  optionalNone,
} from '../values.ts';
import { runtimeTypeName } from '../type-names.ts';
import { equalOutcomes } from './equality.ts';
import { showValue } from './show.ts';

/** Implements `target[index]`. */
export function indexValue(target: CelValue, index: CelValue): Outcome {
  if (target instanceof CelOptional) {
    return target.value === undefined ? optionalNone : optionalIndexValue(target.value, index);
  }
  if (target instanceof CelMap) {
    const found = target.source.get(index);
    return found === undefined ? missingKey(index) : found;
  }
  if (target instanceof CelList) {
    const position = listPosition(index);
    if (position instanceof Failure) return position;
    return position >= 0 && position < target.size
      ? target.at(position)
      : new Failure(`index out of bounds: ${showValue(index)}`);
  }
  return missingKey(index);
}

export class MissingKey extends Failure {
  constructor(key: string) {
    super(`no such key: ${key}`);
  }
}

export function missingKey(key: CelValue): Failure {
  return new MissingKey(showValue(key));
}

/** Implements `target[?index]`: none when the index is absent. */
export function optionalIndexValue(target: CelValue, index: CelValue): Outcome {
  if (target instanceof CelOptional)
    return target.value === undefined ? optionalNone : optionalIndexValue(target.value, index);
  let found: Outcome | undefined;
  if (target instanceof CelMap) found = target.source.get(index);
  else if (target instanceof CelList) {
    const position = listPosition(index);
    if (position instanceof Failure) return position;
    found = position >= 0 && position < target.size ? target.at(position) : undefined;
  }
  if (found === undefined) return optionalNone;
  return found instanceof Failure ? found : new CelOptional(found);
}

/** Implements `target.field`. */
export function fieldValue(target: CelValue, field: string): Outcome {
  if (target instanceof CelMap) {
    const found = target.source.field(field);
    return found === undefined ? new MissingKey(field) : found;
  }
  if (target instanceof CelOptional)
    return target.value === undefined ? optionalNone : optionalFieldValue(target.value, field);
  return target instanceof CelList ? new Failure(`unsupported index type 'string' in list`) : new MissingKey(field);
}

/** Implements `target.?field`. */
export function optionalFieldValue(target: CelValue, field: string): Outcome {
  return optionalIndexValue(target, field);
}

/** Implements `has(target.field)`. */
export function hasField(target: CelValue, field: string): Outcome {
  if (target instanceof CelOptional) return target.value !== undefined && hasField(target.value, field);
  if (!(target instanceof CelMap)) return target instanceof CelList && fieldValue(target, field);
  const found = target.source.field(field);
  return found instanceof Failure ? found : found !== undefined;
}

function listPosition(index: CelValue): number | Failure {
  if (typeof index === 'bigint') return Number(index);
  if (index instanceof CelUint) return Number(index.value);
  if (typeof index === 'number')
    return Number.isInteger(index) ? index : new Failure(`unsupported index value ${index} in list`);
  return new Failure(`unsupported index type '${runtimeTypeName(index)}' in list`);
}

/** Implements `value in container`. */
export function containsValue(value: CelValue, container: CelValue): Outcome {
  if (container instanceof CelMap) {
    if (container.source.has !== undefined) return container.source.has(value);
    const found = container.source.get(value);
    return found instanceof Failure ? found : found !== undefined;
  }
  if (!(container instanceof CelList)) return new Failure('no such overload');
  let failure: Failure | undefined;
  for (let index = 0; index < container.size; index++) {
    const same = equalOutcomes(container.at(index), value);
    if (same === true) return true;
    if (same instanceof Failure) failure ??= same;
  }
  return failure ?? false;
}
