/** The behavior of a custom kind in one version, derived from its CRD. Callers use it like that of a built-in kind. */
import { type JsonObject, type JsonValue, textsOf } from '../../base/json.ts';
import type { FieldError, KindBehavior } from '../behavior.ts';
import { invalid } from '../field-errors.ts';
import { metadataOf } from '../meta/accessors.ts';
import { checkLabelKey } from '../names.ts';
import { generationOf, withMembers, withMetadata } from '../strategy.ts';
import { compareUtf8 } from '../../base/bytes.ts';
import { sameJson } from '../../base/same-json.ts';
import { quoteAsGo } from '../text.ts';
import { customTable } from './custom-columns.ts';
import { setSchemaDefaults } from './defaulting.ts';
import { embeddedErrors } from './embedded.ts';
import { listTypeErrors } from './list-types.ts';
import { scaleErrors, valueAt, type ScalePaths } from './scale.ts';
import { type StructuralSchema } from './schema.ts';
import { valueErrors } from './validate-value.ts';
import { runSliced, type Sliced } from '../../base/work.ts';

/** The compiled rules of x-kubernetes-validations. */
export interface ValidationRules {
  errors(object: JsonObject, old: JsonObject | undefined): readonly FieldError[];
  errorsInSteps(object: JsonObject, old: JsonObject | undefined): Sliced<readonly FieldError[]>;
}

export interface CustomVersion {
  readonly schema: StructuralSchema;
  readonly hasStatus: boolean;
  readonly scale: ScalePaths | undefined;
  readonly columns: readonly JsonObject[];
  /** Paths of selectable fields, such as .spec.color. */
  readonly selectable: readonly string[];
  /** Undefined when the schema has no rules. */
  readonly rules: ValidationRules | undefined;
  /** See `ValueOptions`. */
  readonly hasSizeReasons?: boolean;
}

export function customBehavior(version: CustomVersion): KindBehavior {
  const { schema, hasStatus, selectable } = version;
  function* validateInSteps(
    object: JsonObject,
    old: JsonObject | undefined,
    part: 'object' | 'status',
  ): Sliced<readonly FieldError[]> {
    const errors =
      part === 'status' && old !== undefined
        ? statusErrors(version, object, old)
        : yield* objectErrors(version, object, old);
    yield;
    return yield* withRules(version, errors, object, old);
  }
  return {
    defaults: (object) => setSchemaDefaults(object, schema) as JsonObject,
    prepareForCreate: (object) =>
      withMetadata(hasStatus ? withMembers(object, { status: undefined }) : object, { generation: 1 }),
    prepareForUpdate: (object, old) => {
      const next = hasStatus ? withMembers(object, { status: old['status'] }) : object;
      const changed = !sameJson(withoutMetadata(next), withoutMetadata(old));
      return withMetadata(next, { generation: changed ? generationOf(old) + 1 : generationOf(old) });
    },
    prepareForStatusUpdate: (object, old) =>
      withMembers(
        { ...old, metadata: { ...metadataOf(old), managedFields: metadataOf(object)['managedFields'] } },
        { status: object['status'] },
      ),
    validate: (object) => runSliced(validateInSteps(object, undefined, 'object')),
    validateUpdate: (object, old) => runSliced(validateInSteps(object, old, 'object')),
    validateStatusUpdate: (object, old) => runSliced(validateInSteps(object, old, 'status')),
    validateInSteps,
    warnings: (object, old) => finalizerWarnings(object, old),
    ...customTable(version.columns),
    ...(selectable.length === 0
      ? {}
      : {
          selectableFields: (object) =>
            Object.fromEntries(selectable.map((path) => [path.replace(/^\./, ''), shown(valueAt(object, path))])),
        }),
    allowUnconditionalUpdate: false,
    generation: true,
  };
}

const standardFinalizers: ReadonlySet<string> = new Set(['kubernetes', 'orphan', 'foregroundDeletion']);

/** Returns warnings for new finalizers: errors in the name, and a missing domain. */
function finalizerWarnings(object: JsonObject, old: JsonObject | undefined): readonly string[] {
  const before = new Set(textsOf(old === undefined ? undefined : metadataOf(old)['finalizers']));
  const added = [...new Set(textsOf(metadataOf(object)['finalizers']))]
    .filter((name) => !before.has(name))
    .sort(compareUtf8);
  return added.flatMap((name) => {
    const isBare = !name.includes('/') && !standardFinalizers.has(name);
    const advice = `prefer a domain-qualified finalizer name${name.includes('.') ? ' including a path (/)' : ''} to avoid accidental conflicts with other finalizer writers`;
    return [...checkLabelKey(name), ...(isBare ? [advice] : [])].map(
      (text) => `metadata.finalizers: ${quoteAsGo(name)}: ${text}`,
    );
  });
}

function shown(value: JsonValue | undefined): string {
  return value === undefined || value === null ? '' : String(value as string);
}

/** Returns the part of an object whose changes increase its generation. */
function withoutMetadata(object: JsonObject): JsonObject {
  return { ...object, metadata: undefined, kind: undefined, apiVersion: undefined };
}

function* objectErrors(
  { schema, scale, hasSizeReasons }: CustomVersion,
  object: JsonObject,
  old: JsonObject | undefined,
): Sliced<readonly FieldError[]> {
  const lists = newListErrors(schema, object, old);
  yield;
  const values = valueErrors(schema.source, object, { old, hasSizeReasons });
  yield;
  return [...values, ...scaleErrors(object, scale), ...embeddedErrors(object, schema), ...lists];
}

/** An object that already has a duplicate in a list may have any. */
function newListErrors(schema: StructuralSchema, object: JsonObject, old?: JsonObject): readonly FieldError[] {
  const errors = listTypeErrors(object, schema);
  return errors.length > 0 && old !== undefined && listTypeErrors(old, schema).length > 0 ? [] : errors;
}

/**
 * Validates the status as a separate document, as upstream does: its path is part of the field, but not of the message.
 */
function statusErrors(
  { schema, scale, hasSizeReasons }: CustomVersion,
  object: JsonObject,
  old: JsonObject,
): readonly FieldError[] {
  const { status } = object;
  const own = schema.properties.get('status');
  if (status === undefined || own === undefined) return scaleErrors(object, scale, true);
  return [
    ...valueErrors(own.source, status, { old: old['status'] ?? null, path: 'status', hasSizeReasons }),
    ...scaleErrors(object, scale, true),
    ...newListErrors(schema, object, old),
  ];
}

const blocksRules: ReadonlySet<FieldError['reason']> = new Set([
  'FieldValueNotSupported',
  'FieldValueRequired',
  'FieldValueTooLong',
  'FieldValueTooMany',
  'FieldValueTypeInvalid',
]);

/** Evaluates the rules only when all values have the declared types and sizes, because the rules assume those. */
function* withRules(
  { rules }: CustomVersion,
  errors: readonly FieldError[],
  object: JsonObject,
  old: JsonObject | undefined,
): Sliced<readonly FieldError[]> {
  if (rules === undefined) return errors;
  if (errors.some(({ reason }) => blocksRules.has(reason))) {
    return [
      ...errors,
      invalid(
        '<nil>',
        null,
        'some validation rules were not checked because the object was invalid; correct the existing errors to complete validation',
      ),
    ];
  }
  return [...errors, ...(yield* rules.errorsInSteps(object, old))];
}
