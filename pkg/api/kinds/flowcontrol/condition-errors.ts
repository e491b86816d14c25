import type { JsonObject } from '../../../base/json.ts';
import { at, type FieldError } from '../../behavior.ts';
import { stringAt } from '../../columns.ts';
import { duplicate, required } from '../../field-errors.ts';
import { firstIndex } from '../../list-search.ts';

/** Validates the conditions of a FlowSchema or a priority level, which need only a unique type. */
export function flowControlStatusErrors(object: JsonObject): readonly FieldError[] {
  const types = ((at(object, 'status', 'conditions') ?? []) as readonly JsonObject[]).map((condition) =>
    stringAt(condition, 'type'),
  );
  return types.flatMap((type, index) => {
    const field = `status.conditions[${String(index)}].type`;
    return [
      ...(firstIndex(types, type) < index ? [duplicate(field, type)] : []),
      ...(type === '' ? [required(field)] : []),
    ];
  });
}
