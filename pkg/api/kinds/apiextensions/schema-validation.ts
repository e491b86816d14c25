/** Validation of the schema of one version of a CustomResourceDefinition. */
import { isJsonObject, jsonObjects, type JsonObject } from '../../../base/json.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, invalid } from '../../field-errors.ts';
import { membersOf } from '../../structural/schema.ts';
import {
  costText,
  CostTally,
  validationRuleErrors,
  schemaCostMax,
  type RuleScope,
} from '../../structural/rule-checks.ts';
import { defaultErrors } from './default-errors.ts';
import { extensionErrors, keywordErrors, type KeywordScope } from './schema-keywords.ts';
import { displaySchema } from './display-schema.ts';
import type { Strictness } from './strictness.ts';
import { hasForeignKeywords, structuralErrors, schemasBelow } from './structural-errors.ts';
import { runSliced, shouldYield, spend, type Sliced } from '../../../base/work.ts';

export interface SchemaContext {
  /** The kind has a status subresource. */
  readonly hasStatus: boolean;
  /** The schema was stored before, so the cost of its rules is not checked again. */
  readonly unchanged: boolean;
  readonly strictness: Strictness;
}

export function* schemaErrorsOf(
  schema: JsonObject,
  path: string,
  context: SchemaContext,
): Sliced<readonly FieldError[]> {
  const errors: FieldError[] = [];
  if (context.hasStatus) errors.push(...rootErrors(schema, path));
  if (schema['nullable'] === true) errors.push(forbidden(`${path}.nullable`, 'nullable cannot be true at the root'));
  const { strictness } = context;
  const structural = strictness.structural ? structuralErrorsOf(schema, path) : [];
  yield;
  const foreign = !strictness.structural || hasForeignKeywords(schema);
  const unsound = structural.length > 0 ? structural : foreign ? [] : defaultErrors(schema, path, strictness);
  errors.push(...unsound);
  if (strictness.structural && namesMetaSchema(schema))
    errors.push(invalid(path, '', "OpenAPIV3Schema 'schema' is not supported"));
  const tally = new CostTally();
  const rules = unsound.length === 0 && !foreign;
  yield;
  const found = yield* walk(
    schema,
    path,
    { noDefaults: undefined, insideMeta: false, isRoot: true, strictness },
    rules
      ? {
          cardinality: 1,
          isRoot: true,
          uncorrelatable: undefined,
          tally,
          options: strictness.rules,
          unchanged: context.unchanged,
        }
      : undefined,
  );
  errors.push(...found.schema, ...found.rules);
  if (tally.total > schemaCostMax && !context.unchanged) {
    for (const field of tally.mostExpensive)
      errors.push(
        forbidden(field, 'contributed to estimated rule cost total exceeding cost limit for entire OpenAPIv3 schema'),
      );
    errors.push(
      forbidden(
        path,
        costText(
          'x-kubernetes-validations estimated rule cost total for entire OpenAPIv3 schema',
          tally.total,
          schemaCostMax,
        ),
      ),
    );
  }
  return errors;
}

/** Validates that a schema is structural. One with unsupported keywords is skipped: those are reported elsewhere. */
export function structuralErrorsOf(schema: JsonObject, path: string): readonly FieldError[] {
  return hasForeignKeywords(schema) ? [] : structuralErrors(schema, path);
}

/** Keywords that are allowed at the root of a schema with a status subresource, by upstream's field names. */
const rootFields = [
  'Description',
  'Type',
  'Format',
  'Title',
  'Maximum',
  'ExclusiveMaximum',
  'Minimum',
  'ExclusiveMinimum',
  'MaxLength',
  'MinLength',
  'Pattern',
  'MaxItems',
  'MinItems',
  'UniqueItems',
  'MultipleOf',
  'Required',
  'Items',
  'Properties',
  'ExternalDocs',
  'Example',
  'XPreserveUnknownFields',
  'XValidations',
];

/** Reports only the first keyword that is not allowed, as upstream does. */
function rootErrors(schema: JsonObject, path: string): readonly FieldError[] {
  // The properties are allowed, and they are nearly all of a schema.
  const keywords = displaySchema({ ...schema, properties: undefined });
  const [name] =
    Object.entries(keywords).find(
      ([field, value]) =>
        value !== null &&
        value !== '' &&
        value !== false &&
        (field === 'Type' ? value !== 'object' : !rootFields.includes(field)),
    ) ?? [];
  if (name === undefined) return [];
  if (name === 'Type')
    return [
      invalid(
        `${path}.type`,
        schema['type'],
        'only "object" is allowed as the type at the root of the schema if the status subresource is enabled',
      ),
    ];
  return [
    invalid(
      path,
      displaySchema(schema),
      `only [${rootFields.join(' ')}] fields are allowed at the root of the schema if the status subresource is enabled`,
    ),
  ];
}

interface NodeScope extends KeywordScope {
  readonly isRoot: boolean;
}

interface Found {
  readonly schema: readonly FieldError[];
  readonly rules: readonly FieldError[];
}

const metaFields: ReadonlySet<string> = new Set(['metadata', 'kind', 'apiVersion']);

/**
 * Validates a schema node and those below it. Rules are validated only when there are no other errors at their node or
 * below.
 */
function* walk(schema: JsonObject, path: string, scope: NodeScope, rules: RuleScope | undefined): Sliced<Found> {
  const inner = { ...scope, isRoot: false };
  const below = [
    ...(yield* elementWalks(schema, path, inner, rules)),
    ...(yield* propertyWalks(schema, path, scope, rules)),
    ...combinationWalks(schema, path, inner),
    ...(yield* itemWalks(schema, path, inner, rules)),
  ];
  const own = [
    ...keywordErrors(schema, path, scope),
    ...below.flatMap((one) => one.schema),
    ...extensionErrors(schema, path, scope.strictness),
  ];
  const nested = below.flatMap((one) => one.rules);
  return {
    schema: own,
    rules: own.length > 0 || rules === undefined ? nested : [...nested, ...validationRuleErrors(schema, path, rules)],
  };
}

function* propertyWalks(
  schema: JsonObject,
  path: string,
  scope: NodeScope,
  rules: RuleScope | undefined,
): Sliced<readonly Found[]> {
  const inner = { ...scope, isRoot: false };
  const ofKnownType = ['atomic', 'granular', undefined].includes(schema['x-kubernetes-map-type'] as string | undefined);
  const uncorrelatable = rules?.uncorrelatable ?? (ofKnownType ? undefined : path);
  const ofProperty = scopeBelow(schema, rules, 'property');
  const below = ofProperty && { ...ofProperty, uncorrelatable };
  const found: Found[] = [];
  for (const [name, property] of membersOf(schema['properties'])) {
    if (shouldYield()) yield;
    spend(30);
    const meta = (scope.isRoot || schema['x-kubernetes-embedded-resource'] === true) && metaFields.has(name);
    const own = !meta
      ? inner
      : { ...inner, insideMeta: true, ...(scope.isRoot ? { noDefaults: `in top-level ${name}` } : {}) };
    found.push(yield* walk(property, `${path}.properties[${name}]`, own, below));
  }
  return found;
}

/** Returns how many values each schema below this one describes; undefined if there is no limit. */
function elementsMax({ type, additionalProperties, maxItems, maxProperties }: JsonObject): number | undefined {
  if (type !== 'array' && (type !== 'object' || additionalProperties === undefined)) return 1;
  const max = type === 'array' ? maxItems : maxProperties;
  return max === undefined ? undefined : Math.max(0, Number(max));
}

function scopeBelow(
  schema: JsonObject,
  rules: RuleScope | undefined,
  part: 'property' | 'element',
): RuleScope | undefined {
  if (rules === undefined) return undefined;
  const max = elementsMax(schema);
  const cardinality = rules.cardinality === undefined || max === undefined ? undefined : rules.cardinality * max;
  const isInherited = (rules.inheritedType ?? schema['x-kubernetes-validations']) !== undefined;
  const isCollection =
    schema['type'] === 'array' || (schema['type'] === 'object' && isJsonObject(schema['additionalProperties']));
  const inheritedType = part === 'property' || isCollection ? 'present' : 'missing';
  return { ...rules, isRoot: false, cardinality, inheritedType: isInherited ? inheritedType : undefined };
}

function* elementWalks(
  schema: JsonObject,
  path: string,
  scope: NodeScope,
  rules: RuleScope | undefined,
): Sliced<readonly Found[]> {
  const { additionalProperties } = schema;
  if (!isJsonObject(additionalProperties)) return [];
  const own = scope.insideMeta
    ? { ...scope, noDefaults: 'inside additionalProperties applying to object metadata' }
    : scope;
  return [yield* walk(additionalProperties, `${path}.additionalProperties`, own, scopeBelow(schema, rules, 'element'))];
}

function* itemWalks(
  schema: JsonObject,
  path: string,
  scope: NodeScope,
  rules: RuleScope | undefined,
): Sliced<readonly Found[]> {
  const { items } = schema;
  if (!isJsonObject(items)) return [];
  // `oldSelf` errors name the outermost list whose items cannot be matched.
  const uncorrelatable = rules?.uncorrelatable ?? (schema['x-kubernetes-list-type'] === 'map' ? undefined : path);
  const below = scopeBelow(schema, rules, 'element');
  return [yield* walk(items, `${path}.items`, scope, below && { ...below, uncorrelatable })];
}

function combinationWalks(schema: JsonObject, path: string, scope: NodeScope): readonly Found[] {
  const not = isJsonObject(schema['not']) ? [runSliced(walk(schema['not'], `${path}.not`, scope, undefined))] : [];
  return [
    ...not,
    ...['allOf', 'oneOf', 'anyOf'].flatMap((key) =>
      jsonObjects(schema[key]).map((one, index) =>
        runSliced(walk(one, `${path}.${key}[${String(index)}]`, scope, undefined)),
      ),
    ),
  ];
}

function namesMetaSchema(schema: JsonObject): boolean {
  return schema['$schema'] !== undefined || schemasBelow(schema).some(namesMetaSchema);
}
