/**
 * Validation of versions: schema, subresources, columns and selectable fields, and the parts that all versions share.
 */
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue, textOrEmpty } from '../../../base/json.ts';
import { at, type FieldError } from '../../behavior.ts';
import { duplicate, invalid, required, tooMany } from '../../field-errors.ts';
import { checkDns1035Label } from '../../names.ts';
import { byteLength } from '../../text.ts';
import { schemaOf } from './definition-parts.ts';
import { resolveFieldPath } from './field-path.ts';
import { schemaErrorsOf } from './schema-validation.ts';
import type { Strictness } from './strictness.ts';
import { ownParts, sharedParts } from './version-shapes.ts';
import { sameTyped } from '../../../base/same-json.ts';
import { searched } from '../../list-search.ts';
import type { Sliced } from '../../../base/work.ts';

/** Validates the parts that are specific to each version. */
export function* versionErrors(
  versions: readonly JsonObject[],
  before: readonly JsonObject[],
  strictness: Strictness,
): Sliced<readonly FieldError[]> {
  const own = ownParts(versions);
  const earlier = ownParts(before);
  const errors: FieldError[] = [];
  for (const [index, version] of versions.entries()) {
    const path = `spec.versions[${String(index)}]`;
    const name = textOrEmpty(version['name']);
    const problems = checkDns1035Label(name);
    errors.push(
      ...(problems.length === 0 ? [] : [invalid(`${path}.name`, name, problems.join(','))]),
      ...warningErrors(version, `${path}.deprecationWarning`),
      ...(yield* partErrors(own[index] ?? {}, {
        path,
        schemaPath: `${path}.schema`,
        hasStatus: hasStatus(version),
        unchanged: isUnchanged(version, before),
        strictness,
        before: earlier[searched(before).findIndex((one) => one['name'] === name)],
        noSchema: 'may only be set when `version.schema.openAPIV3Schema` is not included',
      })),
    );
  }
  return errors;
}

/** Validates the parts that are the same in all versions. */
export function* sharedErrors(
  versions: readonly JsonObject[],
  before: readonly JsonObject[],
  strictness: Strictness,
): Sliced<readonly FieldError[]> {
  return yield* partErrors(sharedParts(versions), {
    path: 'spec',
    schemaPath: 'spec.validation',
    hasStatus: versions.some(hasStatus),
    unchanged: isUnchanged(versions[0], before),
    strictness,
    before: sharedParts(before),
    noSchema: 'may only be set when validations.schema is included',
  });
}

function hasStatus(version: JsonObject): boolean {
  return isJsonObject(at(version, 'subresources', 'status'));
}

function isUnchanged(version: JsonObject | undefined, before: readonly JsonObject[]): boolean {
  return searched(before).some(
    (old) => old['name'] === version?.['name'] && sameTyped(schemaOf(old), schemaOf(version)),
  );
}

const warningBytesMax = 256;

function warningErrors(version: JsonObject, field: string): readonly FieldError[] {
  const warning = version['deprecationWarning'];
  if (typeof warning !== 'string') return [];
  if (version['deprecated'] !== true) return [invalid(field, warning, 'can only be set for deprecated versions')];
  const details: string[] = [];
  if (byteLength(warning) > warningBytesMax) details.push(`must be <= ${String(warningBytesMax)} characters long`);
  if (warning === '') details.push('must not be an empty string');
  const unprintable = /(?! )[\p{C}\p{Z}]/u.exec(warning)?.index;
  if (unprintable !== undefined)
    details.push(
      `must only contain printable UTF-8 characters; non-printable character found at index ${String(byteLength(warning.slice(0, unprintable)))}`,
    );
  return details.map((detail) => invalid(field, warning, detail));
}

interface Place {
  readonly path: string;
  readonly schemaPath: string;
  readonly hasStatus: boolean;
  readonly unchanged: boolean;
  readonly strictness: Strictness;
  /** The same parts before an update. */
  readonly before: JsonObject | undefined;
  /** The error for selectable fields without a schema alongside them. */
  readonly noSchema: string;
}

function* partErrors(
  parts: JsonObject,
  { path, schemaPath, noSchema, before, ...context }: Place,
): Sliced<readonly FieldError[]> {
  const schema = schemaOf(parts);
  const selectable = jsonObjects(parts['selectableFields']);
  const errors =
    schema === undefined ? [] : [...(yield* schemaErrorsOf(schema, `${schemaPath}.openAPIV3Schema`, context))];
  errors.push(...scaleErrors(at(parts, 'subresources', 'scale'), `${path}.subresources.scale`));
  jsonObjects(parts['additionalPrinterColumns']).forEach((column, index) =>
    errors.push(...columnErrors(column, `${path}.additionalPrinterColumns[${String(index)}]`)),
  );
  if (selectable.length === 0) return errors;
  return [
    ...errors,
    ...(schema === undefined
      ? [invalid(`${path}.selectableFields`, '', noSchema)]
      : selectableErrors(selectable, schema, `${path}.selectableFields`, jsonObjects(before?.['selectableFields']))),
  ];
}

/** Checks only the first character. The table ends before a column whose path cannot be parsed. */
function simplePathErrors(text: string, field: string): readonly FieldError[] {
  return text.startsWith('.') ? [] : [invalid(field, text, 'must be a simple json path starting with .')];
}

function scaleErrors(scale: JsonValue | undefined, path: string): readonly FieldError[] {
  if (!isJsonObject(scale)) return [];
  const check = (key: string, under: readonly string[], where: string): readonly FieldError[] => {
    const [field, text] = [`${path}.${key}`, textOrEmpty(scale[key])];
    if (text === '') return key === 'labelSelectorPath' ? [] : [required(field)];
    const problems = simplePathErrors(text, field);
    if (problems.length > 0) return problems;
    return under.some((prefix) => text.startsWith(prefix))
      ? []
      : [invalid(field, text, `should be a json path under ${where}`)];
  };
  return [
    ...check('specReplicasPath', ['.spec.'], '.spec'),
    ...check('statusReplicasPath', ['.status.'], '.status'),
    ...check('labelSelectorPath', ['.spec.', '.status.'], 'either .spec or .status'),
  ];
}

const columnTypes = ['boolean', 'date', 'integer', 'number', 'string'];
const columnFormats = ['byte', 'date', 'date-time', 'double', 'float', 'int32', 'int64', 'password'];

function columnErrors(column: JsonObject, path: string): readonly FieldError[] {
  const [name, type, format, jsonPath] = [
    textOrEmpty(column['name']),
    textOrEmpty(column['type']),
    textOrEmpty(column['format']),
    textOrEmpty(column['jsonPath']),
  ];
  const errors: FieldError[] = [];
  if (name === '') errors.push(required(`${path}.name`));
  if (type === '') errors.push(required(`${path}.type`, `must be one of ${columnTypes.join(',')}`));
  else if (!columnTypes.includes(type))
    errors.push(invalid(`${path}.type`, type, `must be one of ${columnTypes.join(',')}`));
  if (format !== '' && !columnFormats.includes(format))
    errors.push(invalid(`${path}.format`, format, `must be one of ${columnFormats.join(',')}`));
  errors.push(...(jsonPath === '' ? [required(`${path}.JSONPath`)] : simplePathErrors(jsonPath, `${path}.JSONPath`)));
  return errors;
}

const selectableFieldsMax = 8;
const selectableTypes: ReadonlySet<string> = new Set(['string', 'integer', 'boolean']);

function selectableErrors(
  fields: readonly JsonObject[],
  schema: JsonObject,
  path: string,
  before: readonly JsonObject[],
): readonly FieldError[] {
  const errors: FieldError[] = [];
  const seen = new Set<string>();
  fields.forEach((field, index) => {
    const [text, where] = [textOrEmpty(field['jsonPath']), `${path}[${String(index)}].jsonPath`];
    if (text === '') {
      errors.push(required(where));
      return;
    }
    const target = resolveFieldPath(schema, text, { brackets: false });
    if ('fault' in target) {
      errors.push(invalid(where, text, `is an invalid path: ${target.fault}`));
      return;
    }
    if (target.steps[0] === 'metadata') errors.push(invalid(where, text, 'must not point to fields in metadata'));
    if (!selectableTypes.has(textOrEmpty(target.schema['type'])))
      errors.push(
        invalid(
          where,
          text,
          'must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.',
        ),
      );
    if (seen.has(target.text)) errors.push(duplicate(where, text));
    seen.add(target.text);
  });
  if (seen.size > selectableFieldsMax && !sameTyped([...fields], [...before]))
    errors.push(tooMany(path, seen.size, selectableFieldsMax));
  return errors;
}
