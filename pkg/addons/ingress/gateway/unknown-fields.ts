/**
 * Users can install the CRDs of any release and channel of the Gateway API. The controller reads the fields of its own
 * CRDs, so it cannot honor any other.
 */
import { isJsonObject } from '../../../base/json.ts';
import type { Schema } from './crds/schema-parts.ts';

/** The values with which the API leaves a feature off. Some are defaults. */
const isOff = (value: unknown): boolean =>
  value === null || value === '' || value === 'None' || (Array.isArray(value) && value.length === 0);

function unknownParts(value: unknown, schema: Schema, path: string): readonly string[] {
  const { properties, items, enum: knownValues } = schema;
  if (Array.isArray(knownValues)) return knownValues.includes(value) ? [] : [`${path} ${JSON.stringify(value)}`];
  if (Array.isArray(value)) return value.flatMap((item, at) => unknownParts(item, items as Schema, `${path}[${at}]`));
  if (!isJsonObject(value) || !isJsonObject(properties)) return [];
  return Object.entries(value).flatMap(([name, field]) => {
    if (Object.hasOwn(properties, name)) return unknownParts(field, properties[name] as Schema, `${path}.${name}`);
    return isOff(field) ? [] : [`${path}.${name}`];
  });
}

/** Returns the fields of a spec, and the values of its enums, that the schema lacks, such as `spec.rules[0].mode`. */
export function unknownFields(spec: object, schema: { readonly spec: Schema }): readonly string[] {
  return unknownParts(spec, schema.spec, 'spec');
}

export const unsupportedText = (fields: readonly string[]): string =>
  `${fields.join(', ')} ${fields.length === 1 ? 'is' : 'are'} not supported`;
