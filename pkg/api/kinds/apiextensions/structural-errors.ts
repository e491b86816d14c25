/**
 * Validates that a schema is structural: every declared field has a type outside of allOf, anyOf, oneOf and not, and
 * those contain only value validation.
 */
import { unsupportedKeywords } from './schema-keywords.ts';
import { compilePattern } from '../../../cel/safe-pattern.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue, textOrEmpty } from '../../../base/json.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, formatFieldError, invalid, required } from '../../field-errors.ts';
import { compareUtf8 } from '../../../base/bytes.ts';
import { membersOf } from '../../structural/schema.ts';

type Level = 'root' | 'item' | 'field';

export function structuralErrors(schema: JsonObject, path: string): readonly FieldError[] {
  return [...invariants(schema, 'root', path), ...combined(schema, schema, path, path)].sort((a, b) =>
    compareUtf8(formatFieldError(a), formatFieldError(b)),
  );
}

const typeTexts: Readonly<Record<Level, string>> = {
  root: 'must not be empty at the root',
  item: 'must not be empty for specified array items',
  field: 'must not be empty for specified object fields',
};

function invariants(schema: JsonObject, level: Level, path: string): readonly FieldError[] {
  const { items, additionalProperties } = schema;
  const properties = membersOf(schema['properties']);
  const errors: FieldError[] = [];
  if (schema['type'] === 'array' && items === undefined) errors.push(required(`${path}.items`, 'must be specified'));
  if (isJsonObject(items)) errors.push(...invariants(items, 'item', `${path}.items`));
  for (const [name, property] of properties)
    errors.push(...invariants(property, 'field', `${path}.properties[${name}]`));
  if (additionalProperties !== undefined) {
    if (level === 'root') errors.push(forbidden(`${path}.additionalProperties`, 'must not be used at the root'));
    if (isJsonObject(additionalProperties))
      errors.push(...invariants(additionalProperties, 'field', `${path}.additionalProperties`));
  }
  errors.push(...extensionErrors(schema, properties.length, path), ...typeErrors(schema, level, path));
  const [plainAnyOf, firstOfAllOf] = intOrStringForms(schema);
  errors.push(...valueRuleErrors(schema, { plainAnyOf, firstOfAllOf }, path));
  if (level === 'root' || schema['x-kubernetes-embedded-resource'] === true)
    errors.push(...metaErrors(properties, level, path));
  return errors;
}

function typeErrors(schema: JsonObject, level: Level, path: string): readonly FieldError[] {
  const type = textOrEmpty(schema['type']);
  const field = `${path}.type`;
  if (schema['x-kubernetes-embedded-resource'] === true && type !== 'object') {
    const detail = 'must be object if x-kubernetes-embedded-resource is true';
    return [type === '' ? required(field, detail) : invalid(field, type, detail)];
  }
  if (type === '')
    return schema['x-kubernetes-int-or-string'] === true || schema['x-kubernetes-preserve-unknown-fields'] === true
      ? []
      : [required(field, typeTexts[level])];
  return level === 'root' && type !== 'object' ? [invalid(field, type, 'must be object at the root')] : [];
}

function extensionErrors(schema: JsonObject, properties: number, path: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  const [preserve, embedded, either] = [
    schema['x-kubernetes-preserve-unknown-fields'] === true,
    schema['x-kubernetes-embedded-resource'] === true,
    schema['x-kubernetes-int-or-string'] === true,
  ];
  if (either && preserve)
    errors.push(
      invalid(
        `${path}.x-kubernetes-preserve-unknown-fields`,
        true,
        'must be false if x-kubernetes-int-or-string is true',
      ),
    );
  if (either && embedded)
    errors.push(
      invalid(`${path}.x-kubernetes-embedded-resource`, true, 'must be false if x-kubernetes-int-or-string is true'),
    );
  if (embedded && !preserve && properties === 0)
    errors.push(
      required(
        `${path}.properties`,
        'must not be empty if x-kubernetes-embedded-resource is true without x-kubernetes-preserve-unknown-fields',
      ),
    );
  if (embedded && schema['additionalProperties'] !== undefined)
    errors.push(forbidden(`${path}.additionalProperties`, 'must not be used if x-kubernetes-embedded-resource is set'));
  return errors;
}

const nameKeys: ReadonlySet<string> = new Set(['name', 'generateName']);
const metadataKeys: ReadonlySet<string> = new Set(['type', 'properties', 'default']);

function metaErrors(
  properties: readonly (readonly [string, JsonObject])[],
  level: Level,
  path: string,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  for (const [name, property] of properties) {
    const field = `${path}.properties[${name}]`;
    const type = textOrEmpty(property['type']);
    if ((name === 'kind' || name === 'apiVersion') && type !== 'string')
      errors.push(invalid(`${field}.type`, type, 'must be string'));
    if (name !== 'metadata') continue;
    if (type !== 'object') errors.push(invalid(`${field}.type`, type, 'must be object'));
    const more =
      Object.keys(property).some((key) => !metadataKeys.has(key)) ||
      membersOf(property['properties']).some(([key]) => !nameKeys.has(key));
    if (level === 'root' && more)
      errors.push(
        forbidden(
          field,
          'must not specify anything other than name and generateName, but metadata is implicitly specified',
        ),
      );
  }
  return errors;
}

/** Detects the two spellings of `integer or string` that are allowed alongside x-kubernetes-int-or-string. */
function intOrStringForms(schema: JsonObject): readonly [plainAnyOf: boolean, firstOfAllOf: boolean] {
  const isForm = (value: JsonValue | undefined): boolean =>
    jsonText(jsonObjects(value)) === '[{"type":"integer"},{"type":"string"}]';
  return [isForm(schema['anyOf']), isForm(jsonObjects(schema['allOf'])[0]?.['anyOf'])];
}

const noForms = { plainAnyOf: false, firstOfAllOf: false };

function valueRuleErrors(
  schema: JsonObject,
  forms: { readonly plainAnyOf: boolean; readonly firstOfAllOf: boolean },
  path: string,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (!forms.plainAnyOf)
    jsonObjects(schema['anyOf']).forEach((one, index) =>
      errors.push(...nestedErrors(one, false, `${path}.anyOf[${String(index)}]`)),
    );
  jsonObjects(schema['allOf']).forEach((one, index) =>
    errors.push(...nestedErrors(one, forms.firstOfAllOf && index === 0, `${path}.allOf[${String(index)}]`)),
  );
  jsonObjects(schema['oneOf']).forEach((one, index) =>
    errors.push(...nestedErrors(one, false, `${path}.oneOf[${String(index)}]`)),
  );
  if (isJsonObject(schema['not'])) errors.push(...nestedErrors(schema['not'], false, `${path}.not`));
  const pattern = textOrEmpty(schema['pattern']);
  const problem = pattern === '' ? undefined : patternProblem(pattern);
  if (problem !== undefined)
    errors.push(invalid(`${path}.pattern`, pattern, `must be a valid regular expression, but isn't: ${problem}`));
  return errors;
}

function patternProblem(pattern: string): string | undefined {
  const program = compilePattern(pattern);
  return program instanceof Error ? program.message : undefined;
}

/** Keywords that are forbidden inside logical combinations, with their messages. */
const misplaced: readonly (readonly [key: string, detail: string])[] = [
  ['type', 'must be empty to be structural'],
  ['additionalProperties', 'must be undefined to be structural'],
  ['default', 'must be undefined to be structural'],
  ['title', 'must be empty to be structural'],
  ['description', 'must be empty to be structural'],
  ['nullable', 'must be false to be structural'],
  ['x-kubernetes-preserve-unknown-fields', 'must be false to be structural'],
  ['x-kubernetes-embedded-resource', 'must be false to be structural'],
  ['x-kubernetes-int-or-string', 'must be false to be structural'],
  ['x-kubernetes-list-map-keys', 'must be empty to be structural'],
  ['x-kubernetes-list-type', 'must be undefined to be structural'],
  ['x-kubernetes-map-type', 'must be undefined to be structural'],
  ['x-kubernetes-validations', 'must be empty to be structural'],
];

function nestedErrors(schema: JsonObject, skipAnyOf: boolean, path: string): readonly FieldError[] {
  const errors = [...valueRuleErrors(schema, { ...noForms, plainAnyOf: skipAnyOf }, path)];
  if (isJsonObject(schema['items'])) errors.push(...nestedErrors(schema['items'], false, `${path}.items`));
  for (const [name, property] of membersOf(schema['properties']))
    errors.push(...nestedErrors(property, false, `${path}.properties[${name}]`));
  for (const [key, detail] of misplaced) {
    const value = schema[key];
    if (value !== undefined && (key === 'default' || (value !== false && value !== '')))
      errors.push(forbidden(`${path}.${key}`, detail));
  }
  if (membersOf(schema['properties']).some(([name]) => name === 'metadata'))
    errors.push(forbidden(`${path}.properties[metadata]`, 'must not be specified in a nested context'));
  return errors;
}

/**
 * Requires that every field in a combination is also declared outside of it. As in upstream, only combinations at the
 * root are checked.
 */
function combined(rules: JsonObject, schema: JsonObject, path: string, rulesPath: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  if (isJsonObject(rules['not'])) errors.push(...nestedCompleteness(rules['not'], schema, path, `${rulesPath}.not`));
  for (const key of ['allOf', 'anyOf', 'oneOf']) {
    jsonObjects(rules[key]).forEach((one, index) =>
      errors.push(...nestedCompleteness(one, schema, path, `${rulesPath}.${key}[${String(index)}]`)),
    );
  }
  return errors;
}

function nestedCompleteness(
  rules: JsonObject,
  schema: JsonObject | undefined,
  path: string,
  rulesPath: string,
): readonly FieldError[] {
  if (schema === undefined) return [required(path, `because it is defined in ${rulesPath}`)];
  const errors = [...combined(rules, schema, path, rulesPath)];
  if (isJsonObject(rules['items']))
    errors.push(
      ...nestedCompleteness(
        rules['items'],
        isJsonObject(schema['items']) ? schema['items'] : undefined,
        `${path}.items`,
        `${rulesPath}.items`,
      ),
    );
  const known = new Map(membersOf(schema['properties']));
  for (const [name, property] of membersOf(rules['properties'])) {
    errors.push(
      ...nestedCompleteness(
        property,
        known.get(name),
        `${path}.properties[${name}]`,
        `${rulesPath}.properties[${name}]`,
      ),
    );
  }
  return errors;
}

/** Reports whether a schema has keywords that no structural schema has, or a list of schemas as `items`. */
export function hasForeignKeywords(schema: JsonObject): boolean {
  if (schema['$schema'] !== undefined || unsupportedKeywords(schema).some((key) => schema[key] !== '')) return true;
  if (Array.isArray(schema['items'])) return true;
  return schemasBelow(schema).some(hasForeignKeywords);
}

export function schemasBelow(schema: JsonObject): readonly JsonObject[] {
  const single = [schema['items'], schema['additionalProperties'], schema['not']].filter(isJsonObject);
  return [
    ...single,
    ...membersOf(schema['properties']).map(([, one]) => one),
    ...['allOf', 'anyOf', 'oneOf'].flatMap((key) => jsonObjects(schema[key])),
  ];
}
