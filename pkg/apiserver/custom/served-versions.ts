import type { Features } from '../../api/features/features.ts';
import { sha256 } from '../../base/digest.ts';
import type { Shape } from '../../api/apply/schema.ts';
import { customBehavior, type ValidationRules } from '../../api/structural/custom-kind.ts';
import { canonicalCustom, decodeCustom } from '../../api/structural/custom-object.ts';
import { structuralOf, type StructuralSchema } from '../../api/structural/schema.ts';
import { resourceShape } from '../../api/structural/shape.ts';
import type { KindRow, SubresourceRow } from '../../generated/schema-types.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { hasInvalidBundle } from '../../api/kinds/apiextensions/conversion-errors.ts';
import type { KindSchema } from '../resources/kind-schema.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import { groupVersion, qualifiedResource } from '../contracts/stored-resources.ts';
import type { StorageResource } from '../storage/storage.ts';
import type { VersionConverter } from '../contracts/version-converter.ts';
import { isTrue, type Definition, type VersionSpec } from '../../api/kinds/apiextensions/definition.ts';
import { createTranslator } from './translator.ts';
import { compareVersions } from '../../api/compare-versions.ts';

export interface ServingParts {
  readonly features: Features;
  readonly converter: (definition: Definition) => VersionConverter;
  /** Returns the compiled x-kubernetes-validations of a schema; undefined when it has none. */
  readonly rules: (schema: StructuralSchema) => ValidationRules | undefined;
}

/** State that can change while the served resources stay the same. */
export interface ServingLifecycle {
  readonly retired: AbortSignal;
  readonly terminating: () => boolean;
}

const verbs = ['delete', 'deletecollection', 'get', 'list', 'patch', 'create', 'update', 'watch'];
const partVerbs = ['get', 'patch', 'update'];

/** Returns the storage location of a CRD's objects. */
export function rawResource(definition: Definition): StorageResource {
  const { group, accepted, namespaced } = definition;
  const plural = accepted.plural === '' ? definition.requested.plural : accepted.plural;
  const storage = definition.versions.find((version) => version.storage)?.name ?? definition.versions[0]?.name ?? '';
  return {
    name: qualifiedResource(group, plural),
    prefix: `/registry/${group}/${plural}`,
    group,
    kind: accepted.kind,
    namespaced,
    storageVersion: groupVersion(group, storage),
  };
}

/**
 * A CRD is served once its names are accepted and its conversion webhook has no invalid CA bundle. It then stays
 * served.
 */
export function isServed(definition: Definition): boolean {
  return (
    isTrue(definition, 'Established') || (isTrue(definition, 'NamesAccepted') && !hasInvalidBundle(definition.object))
  );
}

/** Returns all served versions of a CRD, preferred version first. */
export function servedVersions(
  definition: Definition,
  parts: ServingParts,
  life: ServingLifecycle,
): readonly ServedResource[] {
  const raw = rawResource(definition);
  const schemas = new Map(definition.versions.map((version) => [version.name, structuralOf(version.schema)]));
  const kindSchemas = new Map(
    [...schemas].map(([name, schema]) => [groupVersion(definition.group, name), schemaOf(schema)]),
  );
  const converter = parts.converter(definition);
  return definition.versions
    .filter((version) => version.served)
    .sort((a, b) => compareVersions(a.name, b.name))
    .map((version) => {
      const schema = schemas.get(version.name) as StructuralSchema;
      const apiVersion = groupVersion(definition.group, version.name);
      const translator = createTranslator({ apiVersion, storedVersion: raw.storageVersion, schemas, converter });
      return serve(
        definition,
        version,
        schema,
        { ...raw, storageVersion: apiVersion, translator },
        raw.storageVersion,
        { ...life, converter, kindSchemas, rules: parts.rules(schema), features: parts.features },
      );
    });
}

function serve(
  definition: Definition,
  version: VersionSpec,
  schema: StructuralSchema,
  storage: StorageResource,
  storedVersion: string,
  {
    converter,
    kindSchemas,
    rules,
    features,
    retired,
    terminating,
  }: ServingLifecycle &
    Pick<ServingParts, 'features'> & {
      readonly converter: VersionConverter;
      readonly kindSchemas: ReadonlyMap<string, KindSchema>;
      readonly rules: ValidationRules | undefined;
    },
): ServedResource {
  const { group, accepted, namespaced } = definition;
  const row = rowOf(definition, version, storedVersion);
  const kindSchema = kindSchemas.get(groupVersion(group, version.name)) as KindSchema;
  const warning = deprecationOf(definition, version);
  return {
    row,
    group,
    version: version.name,
    kind: accepted.kind,
    resource: accepted.plural,
    namespaced,
    apiVersion: groupVersion(group, version.name),
    qualified: qualifiedResource(group, accepted.plural),
    qualifiedKind: `${accepted.kind}.${group}`,
    schema: kindSchema,
    storedSchema: kindSchema,
    nullsAreAbsent: false,
    behavior: customBehavior({
      schema,
      hasStatus: version.hasStatus,
      scale: version.scale,
      columns: version.columns,
      selectable: version.selectable,
      rules,
      hasSizeReasons: features.atLeast('1.38'),
    }),
    storage,
    convertible: false,
    ...(warning === undefined ? {} : { deprecation: { warning, removedRelease: '' } }),
    custom: {
      terminating,
      converter,
      schemas: kindSchemas,
      listKind: accepted.listKind,
      ...(version.scale === undefined ? {} : { scale: version.scale }),
      source: version.schema,
      retired,
    },
  };
}

function schemaOf(schema: StructuralSchema): KindSchema {
  let shape: Shape | undefined;
  return {
    decode: (parsed, options) => decodeCustom(schema, parsed, options),
    canonical: canonicalCustom,
    get shape() {
      return (shape ??= resourceShape(schema));
    },
  };
}

function rowOf({ group, accepted, namespaced }: Definition, version: VersionSpec, storedVersion: string): KindRow {
  const subresources: SubresourceRow[] = [
    ...(version.hasStatus ? [{ name: 'status', kind: accepted.kind, group: '', version: '', verbs: partVerbs }] : []),
    ...(version.scale === undefined
      ? []
      : [{ name: 'scale', kind: 'Scale', group: 'autoscaling', version: 'v1', verbs: partVerbs }]),
  ];
  return {
    group,
    version: version.name,
    kind: accepted.kind,
    plural: accepted.plural,
    singular: accepted.singular,
    ...(namespaced ? { namespaced } : {}),
    verbs,
    ...(accepted.shortNames.length === 0 ? {} : { shortNames: accepted.shortNames }),
    ...(accepted.categories.length === 0 ? {} : { categories: accepted.categories }),
    ...(subresources.length === 0 ? {} : { subresources }),
    storageVersionHash: sha256(`${group}/${splitApiVersion(storedVersion).version}/${accepted.kind}`)
      .subarray(0, 8)
      .toString('base64'),
    fieldSelectors: [
      'metadata.name',
      ...(namespaced ? ['metadata.namespace'] : []),
      ...version.selectable.map((path) => path.replace(/^\./, '')),
    ],
  };
}

function deprecationOf(
  definition: Definition,
  { deprecated, deprecationWarning, name }: VersionSpec,
): string | undefined {
  if (!deprecated) return undefined;
  if (deprecationWarning !== undefined) return deprecationWarning;
  const {
    group,
    accepted: { kind },
    versions,
  } = definition;
  const better = versions
    .filter((version) => version.served && !version.deprecated && compareVersions(version.name, name) < 0)
    .sort((a, b) => compareVersions(a.name, b.name))[0];
  return `${group}/${name} ${kind} is deprecated${better === undefined ? '' : `; use ${group}/${better.name} ${kind}`}`;
}
