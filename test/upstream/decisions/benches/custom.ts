import { featuresOfVersion } from '../../../../pkg/api/features/features-of-version.ts';
import type { JsonObject, JsonValue } from '../../../../pkg/base/json.ts';
import type { FieldError } from '../../../../pkg/api/behavior.ts';
import { customResourceDefinition } from '../../../../pkg/api/kinds/apiextensions/custom-resource-definition.ts';
import { coerced } from '../../../../pkg/api/structural/custom-object.ts';
import { setSchemaDefaults } from '../../../../pkg/api/structural/defaulting.ts';
import { listTypeErrors } from '../../../../pkg/api/structural/list-types.ts';
import { structuralOf } from '../../../../pkg/api/structural/schema.ts';
import { valueErrors } from '../../../../pkg/api/structural/validate-value.ts';
import { sorted } from '../compare.ts';
import { comparison, type Bench } from '../comparison.ts';

/** Wraps a recorded schema in a CRD. */
function definitionWith(schema: JsonObject): JsonObject {
  return {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'things.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'things', singular: 'thing', kind: 'Thing', listKind: 'ThingList' },
      versions: [{ name: 'v1', served: true, storage: true, schema: { openAPIV3Schema: schema } }],
    },
  };
}

const texts = (errors: readonly Pick<FieldError, 'field' | 'message'>[] | null = []): readonly string[] =>
  sorted((errors ?? []).map(({ field, message }) => `${field}: ${message}`));

/** Unlike `canonical`, this distinguishes null, absent and empty. */
function exactText(value: JsonValue): string {
  return JSON.stringify(value, (_, member: unknown) =>
    typeof member === 'object' && member !== null && !Array.isArray(member)
      ? Object.fromEntries(Object.entries(member).sort(([a], [b]) => (a < b ? -1 : 1)))
      : member,
  );
}

export const comparisons: Bench['comparisons'] = {
  'custom.definition': comparison(
    ({ schema }: { schema: JsonObject }, out: { errors: readonly FieldError[] | null }) => {
      const { defaults, prepareForCreate, validate } = customResourceDefinition(featuresOfVersion('1.36'));
      const definition = defaults?.(definitionWith(schema)) ?? {};
      return { errors: [texts(validate?.(prepareForCreate?.(definition) ?? definition)), texts(out.errors)] };
    },
  ),
  'custom.object': comparison(
    (
      { schema, object }: { schema: JsonObject; object: JsonObject },
      out: { object: JsonObject; unknown: readonly string[] | null; errors: readonly FieldError[] | null },
    ) => {
      const structural = structuralOf(schema);
      const { object: pruned, unknown } = coerced(structural, object);
      const stored = setSchemaDefaults(pruned, structural);
      return {
        object: [exactText(stored), exactText(out.object)],
        unknown: [unknown, out.unknown],
        errors: [texts([...valueErrors(schema, stored), ...listTypeErrors(stored, structural)]), texts(out.errors)],
      };
    },
  ),
};
