/** Validation of defaults in a schema: the schema must accept them and not prune them. */
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import type { FieldError } from '../../behavior.ts';
import { formatFieldErrors, invalid } from '../../field-errors.ts';
import { unreadableMetadata } from '../../structural/custom-object.ts';
import { embeddedErrors } from '../../structural/embedded.ts';
import { pruneValue } from '../../structural/prune.ts';
import { compileRules } from '../../structural/rule-set.ts';
import { structuralOf, type StructuralSchema } from '../../structural/schema.ts';
import { valueErrors } from '../../structural/validate-value.ts';
import { sameJson } from '../../../base/same-json.ts';
import type { Strictness } from './strictness.ts';

interface Surroundings {
  /** The resource that contains the schema: the root or an embedded one. */
  readonly resource: StructuralSchema;
  /** Returns the smallest resource that has the value at this place. */
  readonly wrap: (value: JsonValue) => JsonValue;
  readonly insideMeta: boolean;
  readonly strictness: Strictness;
}

export function defaultErrors(source: JsonObject, path: string, strictness: Strictness): readonly FieldError[] {
  const schema = { ...structuralOf(source), embeddedResource: true };
  return below(schema, path, newResource(schema, strictness));
}

export function hasUnprunedDefaults(schema: StructuralSchema): boolean {
  const { default: value, items, additionalProperties, properties } = schema;
  return (
    (value !== undefined && !sameJson(pruneValue(value, schema), value)) ||
    [items, additionalProperties, ...properties.values()].some(
      (one) => typeof one === 'object' && hasUnprunedDefaults(one),
    )
  );
}

const metaFields: ReadonlySet<string> = new Set(['metadata', 'apiVersion', 'kind']);

function newResource(resource: StructuralSchema, strictness: Strictness): Surroundings {
  return {
    resource,
    strictness,
    insideMeta: false,
    wrap: (value) => ({ apiVersion: 'validation/v1', kind: 'Validation', ...(isJsonObject(value) ? value : {}) }),
  };
}

/** Validates a schema and those below it, except additionalProperties. */
function below(schema: StructuralSchema, path: string, outer: Surroundings): readonly FieldError[] {
  const around = schema.embeddedResource ? newResource(schema, outer.strictness) : outer;
  const errors = schema.default === undefined ? [] : [...ownErrors(schema, schema.default, `${path}.default`, around)];
  if (schema.items !== undefined)
    errors.push(...below(schema.items, `${path}.items`, { ...around, wrap: (value) => around.wrap([value]) }));
  for (const [name, property] of schema.properties) {
    const insideMeta = around.insideMeta || (schema.embeddedResource && metaFields.has(name));
    errors.push(
      ...below(property, `${path}.properties[${name}]`, {
        ...around,
        insideMeta,
        wrap: (value) => around.wrap({ [name]: value }),
      }),
    );
  }
  return errors;
}

function ownErrors(
  schema: StructuralSchema,
  value: JsonValue,
  field: string,
  around: Surroundings,
): readonly FieldError[] {
  const errors =
    !around.strictness.prunedDefaults || around.insideMeta || sameJson(pruneValue(value, schema), value)
      ? []
      : [invalid(field, value, 'must not have unknown fields')];
  const embedded = around.insideMeta
    ? metaErrors(value, field, around)
    : resourceErrors(value, schema, field, !schema.embeddedResource);
  if (embedded.length > 0) return [...errors, ...embedded];
  const wrong = valueErrors(schema.source, value, { path: field, isDefault: true });
  return [...errors, ...(wrong.length > 0 ? wrong : brokenRules(schema, value, field, around.strictness))];
}

/** Skips the validation of an embedded resource whose metadata cannot be decoded. */
function resourceErrors(
  value: JsonValue,
  schema: StructuralSchema,
  field: string,
  isRoot: boolean,
): readonly FieldError[] {
  const unreadable = unreadableMetadata(value, schema, field);
  return unreadable === undefined ? embeddedErrors(value, schema, field, isRoot) : [unreadable];
}

/** Validates a default inside metadata by the resource that would contain it. */
function metaErrors(value: JsonValue, field: string, { resource, wrap }: Surroundings): readonly FieldError[] {
  const found = resourceErrors(wrap(value), { ...resource, embeddedResource: true }, '', false).map((error) => ({
    ...error,
    field: error.field.replace(/^\./, ''),
  }));
  return found.length === 0
    ? []
    : [invalid(field, value, `must result in valid metadata: ${formatFieldErrors(found)}`)];
}

/** Evaluates the rules twice: with the default on a new object, and with an update that does not change it. */
function brokenRules(
  schema: StructuralSchema,
  value: JsonValue,
  field: string,
  strictness: Strictness,
): readonly FieldError[] {
  const source = { ...schema.source, 'x-kubernetes-embedded-resource': schema.embeddedResource };
  const rules = compileRules(structuralOf({ type: 'object', properties: { default: source } }), strictness.rules);
  const object = { default: value };
  const found = rules?.errors(object, undefined) ?? [];
  const errors = found.length > 0 ? found : (rules?.errors(object, object) ?? []);
  return errors.map((error) => ({ ...error, field: error.field.replace('default', () => field) }));
}
