/** Validation of single schema nodes: keywords, list and map types, and the texts of rules. */
import {
  isJsonObject,
  jsonObjects,
  type JsonObject,
  type JsonValue,
  textOrEmpty,
  textsOf,
} from '../../../base/json.ts';
import type { FieldError } from '../../behavior.ts';
import { forbidden, invalid, notSupported, required } from '../../field-errors.ts';
import { membersOf } from '../../structural/schema.ts';
import { resolveFieldPath } from './field-path.ts';
import { displayItems } from './display-schema.ts';
import type { Strictness } from './strictness.ts';

const types = ['array', 'boolean', 'integer', 'number', 'object', 'string'];

export function isTypeKnown(schema: JsonObject): boolean {
  const type = textOrEmpty(schema['type']);
  return type === '' || types.includes(type);
}

export interface KeywordScope {
  /** Set where defaults are forbidden: the end of the error message. */
  readonly noDefaults: string | undefined;
  readonly insideMeta: boolean;
  readonly strictness: Strictness;
}

/** Validates the keywords of Kubernetes. Upstream reports them after the errors of nested schemas. */
export function extensionErrors(
  schema: JsonObject,
  path: string,
  strictness: Pick<Strictness, 'atomicSets' | 'presentKeys'>,
): readonly FieldError[] {
  const preserve =
    schema['x-kubernetes-preserve-unknown-fields'] === false
      ? [invalid(`${path}.x-kubernetes-preserve-unknown-fields`, false, 'must be true or undefined')]
      : [];
  return [
    ...preserve,
    ...mapTypeErrors(schema, path),
    ...listTypeErrors(schema, path, strictness.atomicSets),
    ...listMapErrors(schema, path),
    ...(strictness.presentKeys ? mapKeyErrors(schema, path) : []),
    ...ruleTextErrors(schema, path),
  ];
}

/** Validates the keywords of OpenAPI. */
export function keywordErrors(
  schema: JsonObject,
  path: string,
  { noDefaults, insideMeta, strictness }: KeywordScope,
): readonly FieldError[] {
  const errors: FieldError[] = [];
  const type = textOrEmpty(schema['type']);
  if (strictness.knownTypes && !isTypeKnown(schema)) errors.push(notSupported(`${path}.type`, type, types));
  if (schema['default'] !== undefined && noDefaults !== undefined)
    errors.push(forbidden(`${path}.default`, `must not be set ${noDefaults}`.trim()));
  for (const key of unsupportedKeywords(schema)) errors.push(forbidden(`${path}.${key}`, `${key} is not supported`));
  if (type === 'null')
    errors.push(forbidden(`${path}.type`, 'type cannot be set to null, use nullable as an alternative'));
  if (Array.isArray(schema['items']))
    errors.push(forbidden(`${path}.items`, 'items must be a schema object and not an array'));
  if (insideMeta && schema['x-kubernetes-embedded-resource'] === true)
    errors.push(forbidden(`${path}.x-kubernetes-embedded-resource`, 'must not be used inside of resource meta'));
  if (schema['uniqueItems'] === true)
    errors.push(
      forbidden(
        `${path}.uniqueItems`,
        'uniqueItems cannot be set to true since the runtime complexity becomes quadratic',
      ),
    );
  if (
    schema['additionalProperties'] !== undefined &&
    schema['additionalProperties'] !== true &&
    membersOf(schema['properties']).length > 0
  )
    errors.push(forbidden(`${path}.additionalProperties`, 'additionalProperties and properties are mutual exclusive'));
  return errors;
}

export function unsupportedKeywords(schema: JsonObject): readonly string[] {
  return ['id', 'additionalItems', 'patternProperties', 'definitions', 'dependencies', '$ref'].filter((key) =>
    key === 'patternProperties' || key === 'definitions'
      ? membersOf(schema[key]).length > 0
      : schema[key] !== undefined,
  );
}

function wrongType(schema: JsonObject, path: string, wanted: string, keyword: string): readonly FieldError[] {
  const type = textOrEmpty(schema['type']);
  if (type === wanted) return [];
  const detail = `must be ${wanted} if ${keyword} is specified`;
  return [type === '' ? required(`${path}.type`, detail) : invalid(`${path}.type`, type, detail)];
}

function mapTypeErrors(schema: JsonObject, path: string): readonly FieldError[] {
  const mapType = schema['x-kubernetes-map-type'];
  if (mapType === undefined) return [];
  const errors = [...wrongType(schema, path, 'object', 'x-kubernetes-map-type')];
  if (mapType !== 'atomic' && mapType !== 'granular')
    errors.push(notSupported(`${path}.x-kubernetes-map-type`, mapType, ['atomic', 'granular']));
  return errors;
}

function listTypeErrors(schema: JsonObject, path: string, atomicSets: boolean): readonly FieldError[] {
  const listType = schema['x-kubernetes-list-type'];
  const errors: FieldError[] = [];
  const keys = textsOf(schema['x-kubernetes-list-map-keys']);
  if (listType !== undefined) {
    const wrong = wrongType(schema, path, 'array', 'x-kubernetes-list-type');
    errors.push(...wrong);
    if (wrong.length === 0 && listType === 'set' && atomicSets) errors.push(...setItemErrors(schema, path));
    if (!['atomic', 'set', 'map'].includes(textOrEmpty(listType)))
      errors.push(notSupported(`${path}.x-kubernetes-list-type`, listType, ['atomic', 'set', 'map']));
  }
  if (keys.length > 0 && listType !== 'map') {
    const detail = 'must be map if x-kubernetes-list-map-keys is non-empty';
    errors.push(
      listType === undefined
        ? required(`${path}.x-kubernetes-list-type`, detail)
        : invalid(`${path}.x-kubernetes-list-type`, listType, detail),
    );
  }
  return errors;
}

/** Items of a set must be atomic. */
export function setItemErrors(schema: JsonObject, path: string): readonly FieldError[] {
  const { items } = schema;
  if (!isJsonObject(items)) return [];
  const listType = items['x-kubernetes-list-type'];
  const detail = 'must be atomic as item of a list with x-kubernetes-list-type=set';
  if (items['type'] === 'array' && listType !== undefined && listType !== 'atomic')
    return [invalid(`${path}.items.x-kubernetes-list-type`, listType, detail)];
  // Upstream shows the list type in this message, which an object does not have.
  return items['type'] === 'object' && items['x-kubernetes-map-type'] !== 'atomic'
    ? [invalid(`${path}.items.x-kubernetes-map-type`, listType ?? null, detail)]
    : [];
}

function listMapErrors(schema: JsonObject, path: string): readonly FieldError[] {
  if (schema['x-kubernetes-list-type'] !== 'map') return [];
  const keys = textsOf(schema['x-kubernetes-list-map-keys']);
  const { items } = schema;
  const errors: FieldError[] = [];
  if (keys.length === 0)
    errors.push(required(`${path}.x-kubernetes-list-map-keys`, 'must not be empty if x-kubernetes-list-type is map'));
  if (items === undefined)
    return [...errors, required(`${path}.items`, 'must have a schema if x-kubernetes-list-type is map')];
  if (!isJsonObject(items))
    return [
      ...errors,
      invalid(`${path}.items`, displayItems(items), 'must only have a single schema if x-kubernetes-list-type is map'),
    ];
  const type = textOrEmpty(items['type']);
  if (type !== 'object')
    return [
      ...errors,
      invalid(`${path}.items.type`, type, "must be object if parent array's x-kubernetes-list-type is map"),
    ];
  const properties = new Map(membersOf(items['properties']));
  const seen = new Set<string>();
  for (const key of keys) {
    const own = textOrEmpty(properties.get(key)?.['type']);
    if (!properties.has(key))
      errors.push(invalid(`${path}.x-kubernetes-list-map-keys`, keys, 'entries must all be names of item properties'));
    else if (own === 'array' || own === 'object')
      errors.push(
        invalid(
          `${path}.items.properties[${key}].type`,
          type,
          "must be a scalar type if parent array's x-kubernetes-list-type is map",
        ),
      );
    if (seen.has(key))
      errors.push(invalid(`${path}.x-kubernetes-list-map-keys`, keys, 'must not contain duplicate entries'));
    seen.add(key);
  }
  return errors;
}

/** Keys of map-like lists, and items of sets, must be present and not null. */
export function mapKeyErrors(schema: JsonObject, path: string): readonly FieldError[] {
  const { items } = schema;
  const listType = schema['x-kubernetes-list-type'];
  if (!isJsonObject(items) || (listType !== 'map' && listType !== 'set')) return [];
  const errors: FieldError[] = [];
  if (items['nullable'] === true)
    errors.push(
      forbidden(`${path}.items.nullable`, 'cannot be nullable when x-kubernetes-list-type is ' + textOrEmpty(listType)),
    );
  if (listType !== 'map') return errors;
  const needed = new Set(textsOf(items['required']));
  const properties = new Map(membersOf(items['properties']));
  for (const key of textsOf(schema['x-kubernetes-list-map-keys'])) {
    const property = properties.get(key);
    if (property === undefined) continue;
    if (!needed.has(key) && property['default'] === undefined) {
      errors.push(
        required(
          `${path}.items.properties[${key}].default`,
          'this property is in x-kubernetes-list-map-keys, so it must have a default or be a required property',
        ),
      );
    }
    if (property['nullable'] === true)
      errors.push(
        forbidden(
          `${path}.items.properties[${key}].nullable`,
          'this property is in x-kubernetes-list-map-keys, so it cannot be nullable',
        ),
      );
  }
  return errors;
}

export const ruleReasons = ['FieldValueDuplicate', 'FieldValueForbidden', 'FieldValueInvalid', 'FieldValueRequired'];

export function rulesOf(schema: JsonObject): readonly JsonObject[] {
  return jsonObjects(schema['x-kubernetes-validations']);
}

const hasBreak = (text: string): boolean => /[\n\r]/.test(text);

function ruleTextErrors(schema: JsonObject, path: string): readonly FieldError[] {
  return rulesOf(schema).flatMap((rule, index) =>
    oneRule(schema, rule, `${path}.x-kubernetes-validations[${String(index)}]`),
  );
}

function oneRule(schema: JsonObject, rule: JsonObject, path: string): readonly FieldError[] {
  const errors: FieldError[] = [];
  const [source, message, messageExpression, fieldPath] = ['rule', 'message', 'messageExpression', 'fieldPath'].map(
    (key) => textOrEmpty(rule[key] as JsonValue | undefined),
  ) as [string, string, string, string];
  if (source.trim() === '') errors.push(required(`${path}.rule`, 'rule is not specified'));
  else if (message !== '' && message.trim() === '')
    errors.push(invalid(`${path}.message`, message, 'must be non-empty if specified'));
  else if (hasBreak(message.trim())) errors.push(invalid(`${path}.message`, message, 'must not contain line breaks'));
  else if (hasBreak(source.trim()) && message.trim() === '')
    errors.push(required(`${path}.message`, 'message must be specified if rule contains line breaks'));
  if (messageExpression !== '' && messageExpression.trim() === '')
    errors.push(required(`${path}.messageExpression`, 'messageExpression must be non-empty if specified'));
  const reason = rule['reason'];
  if (reason !== undefined && !ruleReasons.includes(textOrEmpty(reason)))
    errors.push(notSupported(`${path}.reason`, reason, ruleReasons));
  if (fieldPath !== '' && fieldPath.trim() === '')
    errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must be non-empty if specified'));
  if (hasBreak(fieldPath)) errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must not contain line breaks'));
  if (fieldPath !== '' && 'fault' in resolveFieldPath(schema, fieldPath, { brackets: true }))
    errors.push(invalid(`${path}.fieldPath`, fieldPath, 'must be a valid path'));
  return errors;
}
