import { at } from '../../api/behavior.ts';
import { structuralErrorsOf } from '../../api/kinds/apiextensions/schema-validation.ts';
import { formatFieldErrors } from '../../api/field-errors.ts';
import type { JsonObject } from '../../base/json.ts';
import { definitionOf, withCondition, withoutCondition } from '../../api/kinds/apiextensions/definition.ts';

/** Sets the NonStructuralSchema condition. Only a CRD with preserveUnknownFields may have a non-structural schema. */
export function withStructuralCondition(object: JsonObject, now: string): JsonObject {
  if (at(object, 'spec', 'preserveUnknownFields') !== true) return withoutCondition(object, 'NonStructuralSchema');
  const errors = definitionOf(object).versions.flatMap((version, index) =>
    structuralErrorsOf(version.schema, `spec.versions[${String(index)}].schema.openAPIV3Schema`),
  );
  const all = [
    {
      reason: 'FieldValueInvalid',
      field: 'spec.preserveUnknownFields',
      message: 'Invalid value: true: must be false',
    } as const,
    ...errors,
  ];
  return withCondition(
    object,
    { type: 'NonStructuralSchema', status: 'True', reason: 'Violations', message: formatFieldErrors(all) },
    now,
  );
}
