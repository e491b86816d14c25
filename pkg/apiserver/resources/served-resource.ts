import { rowsIn } from '../../generated/versioned-schema.ts';
import type { Features } from '../../api/features/features.ts';
import { compareVersions } from '../../api/compare-versions.ts';
import { groups, kinds } from '../../generated/schema.ts';
import type { KindRow, SubresourceRow } from '../../generated/schema-types.ts';
import type { KindBehavior } from '../../api/behavior.ts';
import type { ScalePaths } from '../../api/structural/scale.ts';
import type { JsonObject } from '../../base/json.ts';
import type { VersionConverter } from '../contracts/version-converter.ts';
import type { StorageResource } from '../storage/storage.ts';
import { versionedResourceName } from './api-selection.ts';
import { deprecationOf, type Deprecation } from './deprecation.ts';
import { builtInSchema, type KindSchema } from './kind-schema.ts';
import { typeNameOf } from '../../api/codec/find-type.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { must } from '../../base/assert.ts';
import { groupVersion, qualifiedResource, storageResource } from '../contracts/stored-resources.ts';

/** One resource in one served version: its table row, schema, behavior, and storage location. */
export interface ServedResource {
  readonly row: KindRow;
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly resource: string;
  readonly namespaced: boolean;
  /** v1, apps/v1. */
  readonly apiVersion: string;
  /** pods, deployments.apps. */
  readonly qualified: string;
  /**
   * The kind with its group, as error messages name it: Deployment.apps. Events are named after the group that stores
   * them.
   */
  readonly qualifiedKind: string;
  readonly schema: KindSchema;
  /** The schema of the stored version, which may differ from the served one. */
  readonly storedSchema: KindSchema;
  /** Null in an object of this kind means absent. */
  readonly nullsAreAbsent: boolean;
  readonly behavior: KindBehavior;
  /** Absent for resources that are never stored. */
  readonly storage?: StorageResource;
  /** The stored objects have another shape than this version and must be converted. */
  readonly convertible: boolean;
  readonly deprecation?: Deprecation;
  /** Present for resources of a CustomResourceDefinition. */
  readonly custom?: CustomServing;
}

/** The properties that only a custom kind has, in one version. */
export interface CustomServing {
  /** Returns true while the CRD is being deleted, when no objects can be created. */
  terminating(): boolean;
  readonly converter: VersionConverter;
  /** The schemas of all versions of the CRD, served or not, by apiVersion. */
  readonly schemas: ReadonlyMap<string, KindSchema>;
  readonly listKind: string;
  readonly scale?: ScalePaths;
  /** The schema as written in the CRD. */
  readonly source: JsonObject;
  /** Aborts when the CRD changes or is deleted, so that watches on the old schema end. */
  readonly retired: AbortSignal;
}

export type BehaviorLookup = (
  group: string,
  version: string,
  kind: string,
  features: Features,
) => KindBehavior | undefined;

/** A `BehaviorLookup` for the features of one server. */
type VersionBehaviors = (group: string, version: string, kind: string) => KindBehavior | undefined;

const noBehavior: KindBehavior = {};

/** Resources whose served version has another shape than the stored one. */
const reshaped: ReadonlySet<string> = new Set([
  'autoscaling/v1/horizontalpodautoscalers',
  'certificates.k8s.io/v1/podcertificaterequests',
  'events.k8s.io/v1/events',
]);

/** Events of both groups are the same stored objects. */
function storageOf(row: KindRow, { version }: Features): StorageResource | undefined {
  return row.group === 'events.k8s.io' && row.plural === 'events'
    ? storageResource('', 'events', version)
    : storageResource(row.group, row.plural, version);
}

function storedType(storage: StorageResource | undefined): string | undefined {
  if (storage === undefined) return undefined;
  const { group, version } = splitApiVersion(storage.storageVersion);
  return typeNameOf(group, version, storage.kind);
}

/** Returns the behavior of the stored version: behaviors work on stored objects, whatever version a request uses. */
function storedBehavior(
  row: KindRow,
  storage: StorageResource | undefined,
  behaviors: VersionBehaviors,
): KindBehavior | undefined {
  if (storage === undefined) return behaviors(row.group, row.version, row.kind);
  const { group, version } = splitApiVersion(storage.storageVersion);
  return behaviors(group, version, storage.kind) ?? behaviors(row.group, row.version, row.kind);
}

function serve(row: KindRow, lookup: BehaviorLookup, features: Features): ServedResource {
  const behaviors: VersionBehaviors = (group, version, kind) => lookup(group, version, kind, features);
  const storage = row.etcdPrefix === undefined ? undefined : storageOf(row, features);
  const rowName = `${row.group}/${row.version}/${row.plural}`;
  const deprecation = deprecationOf(row, features.version);
  const typeName = must(typeNameOf(row.group, row.version, row.kind), `no type for ${rowName}`);
  return {
    row,
    group: row.group,
    version: row.version,
    kind: row.kind,
    resource: row.plural,
    namespaced: row.namespaced === true,
    apiVersion: groupVersion(row.group, row.version),
    qualified: qualifiedResource(row.group, row.plural),
    qualifiedKind: qualifiedResource(storage?.group ?? row.group, row.kind),
    schema: builtInSchema(typeName, features),
    storedSchema: builtInSchema(storedType(storage) ?? typeName, features),
    nullsAreAbsent: (storedType(storage) ?? typeName).startsWith('io.k8s.api.'),
    behavior: storedBehavior(row, storage, behaviors) ?? noBehavior,
    ...(storage === undefined ? {} : { storage }),
    convertible: reshaped.has(rowName),
    ...(deprecation === undefined ? {} : { deprecation }),
  };
}

/** A served group with its versions, preferred version first. */
export interface ServedGroup {
  readonly group: string;
  readonly versions: readonly string[];
}

/**
 * All resources that this server serves: the enabled ones of the generated tables, and the custom ones, which change at
 * run time. `revision` increases with every change of the custom ones.
 */
export class ResourceTable {
  readonly features: Features;
  /** The built-in resources that --runtime-config has turned off. */
  readonly disabledResources: ReadonlySet<string>;
  readonly #resources = new Map<string, ServedResource>();
  readonly #versions = new Map<string, readonly ServedResource[]>();
  #custom: CustomResources = { resources: new Map(), versions: new Map(), groups: [] };
  readonly #groups = new Set<string>();
  /** The groups of built-in resources, preferred version first. Groups and versions that are off by default come last. */
  readonly builtInGroups: readonly ServedGroup[];
  #revision = 0;
  /** `enabled`: whether a version that is off by default is served. */
  constructor(
    behaviors: BehaviorLookup,
    features: Features,
    enabled: (groupVersion: string) => boolean = () => false,
    disabledResources: ReadonlySet<string> = new Set(),
  ) {
    this.disabledResources = disabledResources;
    this.features = features;
    for (const row of rowsIn(kinds, features.version)) {
      if (row.notServedByDefault === true && !enabled(groupVersion(row.group, row.version))) continue;
      if (disabledResources.has(versionedResourceName(row))) continue;
      const served = serve(row, behaviors, features);
      this.#resources.set(`${served.apiVersion}/${served.resource}`, served);
      this.#groups.add(served.group);
      this.#versions.set(served.apiVersion, [...(this.#versions.get(served.apiVersion) ?? []), served]);
    }
    this.builtInGroups = [...new Set([...rowsIn(groups, features.version).map(({ group }) => group), ...this.#groups])]
      .map((group) => ({ group, versions: this.#builtInVersions(group) }))
      .filter(({ versions }) => versions.length > 0);
  }
  find(group: string, version: string, resource: string): ServedResource | undefined {
    const key = `${groupVersion(group, version)}/${resource}`;
    return this.#resources.get(key) ?? this.#custom.resources.get(key);
  }
  /** Returns undefined when the version is not served. */
  ofVersion(apiVersion: string): readonly ServedResource[] | undefined {
    const [own, custom] = [this.#versions.get(apiVersion), this.#custom.versions.get(apiVersion)];
    return own === undefined || custom === undefined ? (own ?? custom) : [...own, ...custom];
  }
  #builtInVersions(group: string): readonly string[] {
    const usual = groups.find((row) => row.group === group)?.versions ?? [];
    const served = [...this.#resources.values()].filter((each) => each.group === group).map(({ version }) => version);
    const all = new Set([...usual, ...served.toSorted(compareVersions)]);
    return [...all].filter((version) => this.#versions.has(groupVersion(group, version)));
  }
  /** Reports whether the group has built-in resources. */
  hasGroup(group: string): boolean {
    return this.#groups.has(group);
  }
  all(): readonly ServedResource[] {
    return [...this.#resources.values(), ...this.#custom.resources.values()];
  }
  /** Where objects are stored: once for all versions of a resource. */
  stored(): readonly StorageResource[] {
    return [
      ...new Map(
        this.all().flatMap(({ storage }) => (storage === undefined ? [] : [[storage.prefix, storage]])),
      ).values(),
    ];
  }
  get revision(): number {
    return this.#revision;
  }
  /** Groups that have only custom resources, with their served versions, in the order in which discovery lists them. */
  get customGroups(): readonly ServedGroup[] {
    return this.#custom.groups;
  }
  get customResources(): readonly ServedResource[] {
    return [...this.#custom.resources.values()];
  }
  /** Replaces all custom resources. A custom resource that collides with a built-in one is not served. */
  setCustom(resources: readonly ServedResource[], groups: readonly ServedGroup[]): void {
    const accepted = resources.filter((served) => !this.#resources.has(`${served.apiVersion}/${served.resource}`));
    const versions = new Map<string, readonly ServedResource[]>();
    for (const { group, versions: names } of groups)
      for (const name of names) versions.set(groupVersion(group, name), []);
    for (const served of accepted)
      versions.set(served.apiVersion, [...(versions.get(served.apiVersion) ?? []), served]);
    this.#custom = {
      resources: new Map(accepted.map((served) => [`${served.apiVersion}/${served.resource}`, served])),
      versions,
      groups: groups.filter(({ group }) => !this.hasGroup(group)),
    };
    this.#revision++;
  }
}

interface CustomResources {
  readonly resources: ReadonlyMap<string, ServedResource>;
  readonly versions: ReadonlyMap<string, readonly ServedResource[]>;
  readonly groups: readonly ServedGroup[];
}

/** Returns the table row of a subresource; undefined when the resource does not have it. */
export function subresourceRow(served: ServedResource, name: string): SubresourceRow | undefined {
  return served.row.subresources?.find((row) => row.name === name);
}
