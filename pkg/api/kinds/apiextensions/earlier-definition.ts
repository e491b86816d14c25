import { isJsonObject, type JsonObject } from '../../../base/json.ts';
import { structuralOf } from '../../structural/schema.ts';
import { hasUnprunedDefaults } from './default-errors.ts';
import { schemaOf, specOf, versionsOf } from './definition-parts.ts';
import { isTypeKnown, mapKeyErrors, setItemErrors } from './schema-keywords.ts';
import { strict, type Strictness } from './strictness.ts';
import { hasForeignKeywords, schemasBelow, structuralErrors } from './structural-errors.ts';
import type { Sliced } from '../../../base/work.ts';
import type { RuleOptions } from '../../structural/rule-compiler.ts';

const schemasOf = (definition: JsonObject): readonly JsonObject[] =>
  versionsOf(definition).map(schemaOf).filter(isJsonObject);

function anySchema(schema: JsonObject, holds: (one: JsonObject) => boolean): boolean {
  return holds(schema) || schemasBelow(schema).some((one) => anySchema(one, holds));
}

const isStructural = (schema: JsonObject): boolean =>
  !hasForeignKeywords(schema) && structuralErrors(schema, '').length === 0;

const extensions = [
  'x-kubernetes-embedded-resource',
  'x-kubernetes-preserve-unknown-fields',
  'x-kubernetes-int-or-string',
  'x-kubernetes-list-map-keys',
  'x-kubernetes-list-type',
  'x-kubernetes-validations',
];

/** Pruning, defaults and the x-kubernetes-* keywords require a structural schema, regardless of the old CRD. */
function needsStructure(definition: JsonObject): boolean {
  const needs = (schema: JsonObject): boolean =>
    schema['default'] !== undefined || extensions.some((key) => schema[key] !== undefined && schema[key] !== false);
  return (
    specOf(definition)['preserveUnknownFields'] !== true || schemasOf(definition).some((one) => anySchema(one, needs))
  );
}

/** An update may keep what an older Kubernetes release accepted, but not introduce it. */
export function* strictnessFor(
  definition: JsonObject,
  old: JsonObject | undefined,
  rules: RuleOptions,
): Sliced<Strictness> {
  if (old === undefined) return { ...strict, rules };
  const before = schemasOf(old);
  const none = (holds: (schema: JsonObject) => boolean): boolean => !before.some((one) => anySchema(one, holds));
  const areStructural = before.map(isStructural);
  yield;
  const structural = areStructural.every(Boolean) || needsStructure(definition);
  const prunedDefaults = !before.some(
    (schema, i) => areStructural[i] === true && hasUnprunedDefaults(structuralOf(schema)),
  );
  yield;
  return {
    allSchemas: before.length === versionsOf(old).length,
    knownTypes: none((schema) => !isTypeKnown(schema)),
    structural,
    rules,
    prunedDefaults,
    atomicSets: none((schema) => schema['x-kubernetes-list-type'] === 'set' && setItemErrors(schema, '').length > 0),
    presentKeys: none((schema) => mapKeyErrors(schema, '').length > 0),
  };
}
