/** The kind CustomResourceDefinition. The defined kinds are served by pkg/apiserver/custom. */
import { isJsonObject, type JsonObject, jsonObjects, objectOrEmpty, textOrEmpty, textsOf } from '../../../base/json.ts';
import { clientConfigDefaults } from '../admissionregistration/webhooks.ts';
import { at, type KindBehavior } from '../../behavior.ts';
import { defaultColumns, defaultRow } from '../../columns.ts';
import { strategy, withMembers, withMetadata, mapMember, setAbsent, mapItems } from '../../strategy.ts';
import { isFormatKnown } from '../../structural/formats.ts';
import { structuralOf } from '../../structural/schema.ts';
import { definitionErrors, definitionStatusErrors, hasNewSpec } from './definition-errors.ts';
import { schemaOf, versionsOf } from './definition-parts.ts';
import { schemasBelow } from './structural-errors.ts';
import { sharedParts } from './version-shapes.ts';
import { runSliced, shouldYield, spend, type Sliced } from '../../../base/work.ts';
import { compilePattern } from '../../../cel/safe-pattern.ts';
import { compileNodeSteps, type RuleOptions } from '../../structural/rule-compiler.ts';
import { perFeatures, type Features } from '../../features/features.ts';
import { libraryVersionFor } from '../../features/library-version.ts';
import { definitionTable } from './definition-table.ts';
import { withDecodedDefaults } from '../../structural/custom-object.ts';
import { jsonText } from '../../../base/json-text.ts';

function defaults(object: JsonObject): JsonObject {
  const next = mapMember(object, 'spec', (spec) =>
    mapMember(
      mapMember(setAbsent(withSharedSchema(spec), { conversion: { strategy: 'None' } }), 'names', nameDefaults),
      'conversion',
      conversionDefaults,
    ),
  );
  return mapMember(next, 'status', (status) =>
    textsOf(status['storedVersions']).length > 0 ? status : { ...status, storedVersions: storageNames(object) },
  );
}

/** Upstream keeps only the first schema if the others are equal to it, and counts an empty map as absent for that. */
function withSharedSchema(spec: JsonObject): JsonObject {
  const versions = jsonObjects(spec['versions']);
  if (versions.length < 2) return spec;
  const texts = versions.map(({ schema }) => jsonText(schema).replace(/,"dependencies":\{\}/g, ''));
  return new Set(texts).size > 1
    ? spec
    : mapItems(spec, 'versions', (each) => ({ ...each, schema: versions[0]?.['schema'] }));
}

function conversionDefaults(conversion: JsonObject): JsonObject {
  const { clientConfig, conversionReviewVersions } = objectOrEmpty(conversion['webhook']);
  return clientConfig === undefined && !Array.isArray(conversionReviewVersions)
    ? withMembers(conversion, { webhook: undefined })
    : mapMember(conversion, 'webhook', (webhook) => mapMember(webhook, 'clientConfig', clientConfigDefaults));
}

function nameDefaults(names: JsonObject): JsonObject {
  const kind = textOrEmpty(names['kind']);
  if (kind === '') return names;
  const missing = Object.entries({ singular: kind.toLowerCase(), listKind: `${kind}List` }).filter(
    ([field]) => textOrEmpty(names[field]) === '',
  );
  return missing.length === 0 ? names : { ...names, ...Object.fromEntries(missing) };
}

function storageNames(object: JsonObject): readonly string[] {
  return versionsOf(object)
    .filter((version) => version['storage'] === true)
    .map((version) => textOrEmpty(version['name']))
    .slice(0, 1);
}

/** Returns the status of a new CRD, whose storage version is its first stored version. */
function initialStatus(object: JsonObject): JsonObject {
  const stored = storageNames(object);
  return {
    conditions: null,
    acceptedNames: { plural: '', kind: '' },
    storedVersions: stored.length === 0 ? null : stored,
  };
}

function unknownFormatsOf(schema: JsonObject): readonly string[] {
  return [
    ...(isFormatKnown(schema) ? [] : [textOrEmpty(schema['format'])]),
    ...schemasBelow(schema).flatMap(unknownFormatsOf),
  ];
}

function unknownFormats(object: JsonObject): ReadonlySet<string> {
  const schemas = versionsOf(object).map(schemaOf).filter(isJsonObject);
  return new Set(schemas.flatMap(unknownFormatsOf).filter((format) => format !== ''));
}

/** Warns about sets of objects or arrays that the old CRD did not have. */
function setWarnings(object: JsonObject, old: JsonObject | undefined): readonly string[] {
  const isIn = (schema: JsonObject, type: string): boolean =>
    (schema['x-kubernetes-list-type'] === 'set' && at(schema, 'items', 'type') === type) ||
    schemasBelow(schema).some((below) => isIn(below, type));
  const hasSetOf = (definition: JsonObject, type: string): boolean =>
    versionsOf(definition)
      .map(schemaOf)
      .filter(isJsonObject)
      .some((schema) => isIn(schema, type));
  return ['array', 'object']
    .filter((type) => hasSetOf(object, type) && !(old !== undefined && hasSetOf(old, type)))
    .map(
      (type) =>
        `x-kubernetes-list-type: set for items of type "${type}" is not supported by server-side apply or CEL validation rules`,
    );
}

/** A schema that all versions share is validated once. */
function validatedSchemas(object: JsonObject): readonly JsonObject[] {
  const versions = versionsOf(object);
  const shared = schemaOf(sharedParts(versions));
  return shared === undefined ? versions.map(schemaOf).filter(isJsonObject) : [shared];
}

/** Compiles rules and patterns in steps, so that validation finds them compiled. */
function* compileAhead(schema: JsonObject, isRoot: boolean, options: RuleOptions): Sliced<void> {
  if (shouldYield()) yield;
  spend(5);
  if (typeof schema['pattern'] === 'string') compilePattern(schema['pattern']);
  yield* compileNodeSteps(schema, isRoot || schema['x-kubernetes-embedded-resource'] === true, options);
  for (const below of schemasBelow(schema)) yield* compileAhead(below, false, options);
}

function withStoredDefaults(version: JsonObject): JsonObject {
  return mapMember(version, 'schema', (schema) =>
    mapMember(schema, 'openAPIV3Schema', (source) =>
      withDecodedDefaults(source, { ...structuralOf(source), embeddedResource: true }),
    ),
  );
}

const base = strategy({ generation: true, status: true });

const ruleOptions = (features: Features, old?: JsonObject): RuleOptions => ({
  version: features.version,
  libraryVersion: libraryVersionFor(features, old?.['spec']),
});

export const customResourceDefinition = perFeatures(
  (features): KindBehavior => ({
    prepareForCreate: (object) =>
      withMetadata(withMembers(object, { status: initialStatus(object) }), { generation: 1 }),
    prepareForUpdate: (object, old) => {
      const next = base.prepareForUpdate?.(object, old) ?? object;
      const [storage = ''] = storageNames(next);
      const stored = textsOf(at(old, 'status', 'storedVersions'));
      if (storage === '' || stored.includes(storage)) return next;
      return {
        ...next,
        status: { ...(isJsonObject(next['status']) ? next['status'] : {}), storedVersions: [...stored, storage] },
      };
    },
    prepareForStatusUpdate: (object, old) => base.prepareForStatusUpdate?.(object, old) ?? object,
    whenStored: (object) =>
      mapMember(object, 'spec', (spec) =>
        mapItems(mapMember(spec, 'conversion', conversionDefaults), 'versions', withStoredDefaults),
      ),
    generation: true,
    allowUnconditionalUpdate: false,
    defaults,
    validate: (object) => runSliced(definitionErrors(object, undefined, ruleOptions(features))),
    validateUpdate: (object, old) => runSliced(definitionErrors(object, old, ruleOptions(features, old))),
    validateStatusUpdate: definitionStatusErrors,
    *validateInSteps(object, old, part) {
      if (part === 'status' && old !== undefined) return definitionStatusErrors(object);
      const options = ruleOptions(features, old);
      if (hasNewSpec(object, old)) {
        for (const schema of validatedSchemas(object)) yield* compileAhead(schema, true, options);
      }
      yield;
      return yield* definitionErrors(object, old, options);
    },
    warnings: (object, old) => {
      if (!hasNewSpec(object, old)) return [];
      const before = old === undefined ? new Set<string>() : unknownFormats(old);
      const formats = [...unknownFormats(object)]
        .filter((format) => !before.has(format))
        .sort()
        .map((format) => `unrecognized format ${JSON.stringify(format)}`);
      return features.atLeast('1.37') ? [...formats, ...setWarnings(object, old)] : formats;
    },
    ...(features.atLeast('1.37') ? definitionTable : { columns: defaultColumns, row: defaultRow }),
  }),
);
