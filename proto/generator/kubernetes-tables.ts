import protobuf from 'protobufjs';
import { must } from '../../pkg/base/assert.ts';
import { kubernetesVersions, type KubernetesVersion } from '../../pkg/base/kubernetes-version.ts';
import type {
  AliasRow,
  FieldRow,
  GroupRow,
  KindRow,
  SubresourceRow,
  TypeRow,
  Versioned,
} from '../../pkg/generated/schema-types.ts';
import { deprecationOfLifecycle } from './resource-lifecycle.ts';

/** The contents of proto/kubernetes: the tables of pkg/generated/schema.ts and the doc strings. */
export interface KubernetesTables {
  readonly types: Readonly<Record<string, TypeRow>>;
  readonly aliases: Readonly<Record<string, AliasRow>>;
  readonly groups: readonly GroupRow[];
  readonly kinds: readonly KindRow[];
  /** Doc strings by the full names `Type` and `Type.field`. */
  readonly docs: Readonly<Record<string, string>>;
}

type OptionValue = string | number | boolean | OptionObject | readonly OptionValue[];
interface OptionObject {
  readonly [name: string]: OptionValue;
}

/** The custom options of one declaration. Repeated options have several values. */
class Options {
  readonly #values = new Map<string, OptionValue[]>();
  /** Reads the options of a declaration, or the members of an option's value. */
  constructor(declaration: protobuf.ReflectionObject | OptionObject) {
    if (!(declaration instanceof protobuf.ReflectionObject)) {
      for (const [name, value] of Object.entries(declaration)) this.#values.set(name, [...list(value)]);
      return;
    }
    for (const entry of (declaration.parsedOptions ?? []) as readonly Record<string, OptionValue>[]) {
      for (const [key, value] of Object.entries(entry)) {
        const name = /^\(opt\.(\w+)\)$/.exec(key)?.[1] ?? key;
        this.#values.set(name, [...(this.#values.get(name) ?? []), value]);
      }
    }
  }
  text(name: string): string | undefined {
    const value = this.#values.get(name)?.[0];
    return value === undefined ? undefined : String(value);
  }
  flag(name: string): boolean {
    return this.#values.get(name)?.[0] === true;
  }
  all(name: string): readonly OptionValue[] {
    return this.#values.get(name) ?? [];
  }
  texts(name: string): readonly string[] {
    return this.all(name).map(String);
  }
  object(name: string): OptionObject | undefined {
    return this.#values.get(name)?.[0] as OptionObject | undefined;
  }
}

const scalars = new Set(['string', 'bool', 'int32', 'int64', 'uint32', 'uint64', 'double', 'bytes']);

export function readKubernetesTables(root: protobuf.Root): KubernetesTables {
  const packages = findPackages(root);
  const openApiNames = new Map(
    packages.map((entry) => [
      entry.fullName.slice(1),
      new Options(entry).text('openapi_package') ?? entry.fullName.slice(1),
    ]),
  );
  const sorted = [...packages].sort((a, b) =>
    compareText(openApiNames.get(a.fullName.slice(1)) as string, openApiNames.get(b.fullName.slice(1)) as string),
  );
  const types: Record<string, TypeRow> = {};
  const aliases: Record<string, AliasRow> = {};
  const kinds: KindRow[] = [];
  const docs: Record<string, string> = {};
  for (const namespace of sorted) {
    const scope = openApiNames.get(namespace.fullName.slice(1)) as string;
    for (const declaration of new Options(namespace).all('alias_declaration') as readonly OptionObject[])
      aliases[`${scope}.${String(declaration['name'])}`] = readAlias(declaration);
    for (const type of namespace.nestedArray) {
      if (!(type instanceof protobuf.Type)) continue;
      const name = `${scope}.${type.name}`;
      const options = new Options(type);
      const origin = originOfFields(type, options);
      types[name] = readType(origin, options, scope, openApiNames);
      const kind = readKind(options);
      if (kind) kinds.push(kind);
      const comment = type.comment ?? origin.comment;
      if (comment) docs[name] = oneLine(comment);
      for (const field of origin.fieldsArray)
        if (field.comment) docs[`${name}.${jsonName(field)}`] = oneLine(field.comment);
    }
  }
  const served = root.lookup('io.k8s');
  if (!served) throw new Error('proto/kubernetes/served.proto is missing');
  const servedOptions = new Options(served);
  const groups = (servedOptions.all('served_group') as readonly OptionObject[]).map((group) => ({
    group: String(group['group']),
    versions: list(group['version']).map(String),
    ...versioned(group['since']),
  }));
  kinds.sort(
    (a, b) => compareText(a.group, b.group) || compareText(a.plural, b.plural) || compareText(a.version, b.version),
  );
  return { types, aliases, groups, kinds, docs };
}

function compareText(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

function oneLine(comment: string): string {
  return comment.replaceAll('\n', ' ');
}

function list(value: OptionValue | undefined): readonly OptionValue[] {
  if (value === undefined) return [];
  return Array.isArray(value) ? (value as readonly OptionValue[]) : [value];
}

/** Returns every namespace that contains messages. */
function findPackages(namespace: protobuf.NamespaceBase): readonly protobuf.NamespaceBase[] {
  const found: protobuf.NamespaceBase[] = namespace.nestedArray.some((nested) => nested instanceof protobuf.Type)
    ? [namespace]
    : [];
  for (const nested of namespace.nestedArray) {
    if (nested instanceof protobuf.Namespace && !(nested instanceof protobuf.Type)) found.push(...findPackages(nested));
  }
  return found;
}

/** Returns the message that declares the fields of `type`: itself, or the one that `(opt.fields_of)` names. */
function originOfFields(type: protobuf.Type, options: Options): protobuf.Type {
  const version = options.text('fields_of');
  if (version === undefined) return type;
  if (type.fieldsArray.length > 0) throw new Error(`${type.fullName}: (opt.fields_of) does not allow own fields`);
  const origin = type.parent?.parent?.lookup([version, type.name], protobuf.Type, true);
  if (!(origin instanceof protobuf.Type) || origin.fieldsArray.length === 0)
    throw new Error(`${type.fullName}: (opt.fields_of): version ${version} declares no fields for ${type.name}`);
  return origin;
}

function readType(
  type: protobuf.Type,
  options: Options,
  scope: string,
  openApiNames: ReadonlyMap<string, string>,
): TypeRow {
  const gvk = options.object('kind');
  const [lifecycle, ...laterLifecycles] = options.all('lifecycle') as readonly OptionObject[];
  const changes = laterLifecycles.map((later): Change => [later['in'], { lifecycle: readLifecycle(later) }]);
  const openApiType = options.text('openapi_type');
  const openApiFormat = options.text('openapi_format');
  const unions = (options.all('union') as readonly OptionObject[]).map((union) => ({
    ...('discriminator' in union && { discriminator: union['discriminator'] }),
    fields: Object.fromEntries(
      list(union['member']).map((member) => [(member as OptionObject)['field'], (member as OptionObject)['value']]),
    ),
  }));
  const unnumbered = options.flag('no_proto');
  const fields = type.fieldsArray.map((field) => readField(field, unnumbered, scope, openApiNames));
  return {
    ...(fields.length > 0 && { fields }),
    ...(gvk && { gvk: gvkOf(gvk) }),
    ...(options.flag('every_group_version') && { gvk: 'every-group-version' as const }),
    ...(options.flag('type_meta') && { typeMeta: true as const }),
    ...(options.text('json') !== undefined && { json: options.text('json') as NonNullable<TypeRow['json']> }),
    ...(options.text('map_type') !== undefined && { mapType: 'atomic' as const }),
    ...(unions.length > 0 && { unions }),
    ...(lifecycle && { lifecycle: readLifecycle(lifecycle) }),
    ...(openApiType !== undefined && {
      openapi: {
        ...(openApiType !== '' && { type: openApiType }),
        ...(openApiFormat !== undefined && { format: openApiFormat }),
      },
    }),
    ...(unnumbered && { noProto: true as const }),
    ...versioned(options.text('type_since'), options.text('type_removed_in'), changes),
  };
}

function gvkOf(value: OptionObject): readonly [string, string, string] {
  return [String(value['group']), String(value['version']), String(value['kind'])];
}

function jsonName(field: protobuf.Field): string {
  return (field.options?.['json_name'] as string | undefined) ?? field.name;
}

function readField(
  field: protobuf.Field,
  unnumbered: boolean,
  scope: string,
  openApiNames: ReadonlyMap<string, string>,
): FieldRow {
  const options = new Options(field);
  const type = typeName(field.type, scope, openApiNames);
  const name = jsonName(field);
  const pointer = options.flag('pointer') || field.options?.['proto3_optional'] === true;
  const row: { -readonly [K in keyof FieldRow]: FieldRow[K] } = { name, type };
  if (!unnumbered) row.number = field.id;
  if (name !== field.name) row.protoName = field.name;
  if (field.repeated) row.repeated = true;
  if (field instanceof protobuf.MapField) row.map = true;
  if (options.flag('inline')) row.inline = true;
  if (pointer) row.pointer = true;
  const fallback = options.text('default');
  if (fallback !== undefined)
    row.default = type === 'string' ? fallback : type === 'bool' ? fallback === 'true' : Number(fallback);
  const changes = (options.all('changed') as readonly OptionObject[]).map((change): Change => {
    const cleared = list(change['clear']).map((option) => [rowKeyOf(String(option)), null] as const);
    const changedType = 'type' in change && { type: typeName(String(change['type']), scope, openApiNames) };
    const values = { ...fieldOptions(new Options(change), scope), ...changedType, ...Object.fromEntries(cleared) };
    return [change['in'], values];
  });
  const versions = versioned(options.text('since'), options.text('removed_in'), changes);
  if (versions.since !== undefined && !pointer && !row.repeated && !row.map)
    throw new Error(`${field.fullName}: a field with (opt.since) must be optional, repeated or a map`);
  return { ...row, ...fieldOptions(options, scope), ...versions };
}

/** The field options that can change between versions, with their keys in a row. */
const changeableOptions: Readonly<Record<string, keyof FieldRow>> = {
  omit: 'omit',
  required: 'required',
  list_type: 'listType',
  map_key: 'mapKeys',
  map_type_of_field: 'mapType',
  patch_strategy: 'patchStrategy',
  merge_key: 'mergeKey',
  alias: 'alias',
  rule: 'rules',
  gate: 'gate',
};

function rowKeyOf(option: string): string {
  return must(changeableOptions[option], `unknown field option ${option}`);
}

function fieldOptions(options: Options, scope: string): Partial<FieldRow> {
  const row: Record<string, OptionValue> = {};
  for (const [option, key] of Object.entries(changeableOptions)) {
    const [value] = options.all(option);
    if (value === undefined || value === false) continue;
    if (key === 'mapKeys' || key === 'rules' || key === 'gate') row[key] = options.texts(option);
    else row[key] = key === 'alias' && !String(value).includes('.') ? `${scope}.${String(value)}` : value;
  }
  return row;
}

type Change = readonly [version: OptionValue | undefined, values: object];

function versioned(since?: OptionValue, removedIn?: OptionValue, changes: readonly Change[] = []): Versioned {
  const byVersion: Partial<Record<KubernetesVersion, Record<string, unknown>>> = {};
  for (const [version, values] of changes) Object.assign((byVersion[laterVersion(version)] ??= {}), values);
  return {
    ...(since !== undefined && { since: laterVersion(since) }),
    ...(removedIn !== undefined && { removedIn: laterVersion(removedIn) }),
    ...(changes.length > 0 && { changes: byVersion }),
  };
}

function laterVersion(value: OptionValue | undefined): KubernetesVersion {
  const later = kubernetesVersions.slice(1);
  const version = later.find((each) => each === value);
  if (version === undefined) throw new Error(`version ${JSON.stringify(value)} must be one of: ${later.join(', ')}`);
  return version;
}

function readAlias(declaration: OptionObject): AliasRow {
  const values = [...(declaration['allow_empty'] === true ? [''] : []), ...list(declaration['value']).map(String)];
  const all = [...values];
  const changes = (list(declaration['added']) as readonly OptionObject[]).map((added): Change => {
    all.push(...list(added['value']).map(String));
    return [added['in'], { values: all.toSorted(compareText) }];
  });
  return {
    base: String(declaration['base'] ?? 'string'),
    ...(values.length > 0 && { values }),
    ...(declaration['enum'] === true && { enum: true }),
    ...versioned(declaration['since'], undefined, changes),
  };
}

function readLifecycle({ in: _, replacement, ...releases }: OptionObject): NonNullable<TypeRow['lifecycle']> {
  return {
    ...(releases as Readonly<Record<string, string>>),
    ...(replacement !== undefined && { replacement: gvkOf(replacement as OptionObject) }),
  };
}

function typeName(name: string, scope: string, openApiNames: ReadonlyMap<string, string>): string {
  if (scalars.has(name)) return name;
  if (name === 'google.protobuf.Value') return 'any';
  const dot = name.lastIndexOf('.');
  if (dot < 0) return `${scope}.${name}`;
  const owner = openApiNames.get(name.slice(0, dot));
  if (owner === undefined) throw new Error(`unknown package of type ${name}`);
  return `${owner}.${name.slice(dot + 1)}`;
}

function readKind(options: Options): KindRow | undefined {
  const resource = options.object('resource');
  const gvk = options.object('kind');
  if (!resource || !gvk) return undefined;
  const [group, version, kind] = gvkOf(gvk);
  const text = (name: string): string | undefined => (name in resource ? String(resource[name]) : undefined);
  const texts = (name: string): readonly string[] => list(resource[name]).map(String);
  const optional = <K extends keyof KindRow>(key: K, value: KindRow[K] | undefined): Partial<KindRow> =>
    value === undefined || (Array.isArray(value) && value.length === 0) ? {} : { [key]: value };
  const stored = resource['storage_group_version'] as OptionObject | undefined;
  const subresources = (list(resource['subresource']) as readonly OptionObject[]).map(
    (entry): SubresourceRow => ({
      name: String(entry['name']),
      kind: String(entry['kind']),
      group: String(entry['group'] ?? ''),
      version: String(entry['version'] ?? ''),
      verbs: list(entry['verb']).map(String),
    }),
  );
  const storageChanges = (list(resource['storage_changed']) as readonly OptionObject[]).map(
    (change): Change => [
      change['in'],
      { storageVersion: change['storage_version'], storageVersionHash: change['storage_version_hash'] },
    ],
  );
  const selectorChanges = (list(resource['field_selector_added']) as readonly OptionObject[]).map(
    (added): Change => [
      added['in'],
      { fieldSelectors: [...texts('field_selector'), ...list(added['field_selector'])] },
    ],
  );
  const changes = [...storageChanges, ...selectorChanges];
  // Later entries only postpone or complete a deprecation that has not begun, so the last one holds for all versions.
  const lifecycle = options.all('lifecycle').at(-1) as OptionObject | undefined;
  const deprecation = deprecationOfLifecycle(lifecycle && readLifecycle(lifecycle), version);
  const removedIn = kubernetesVersions.find((each) => each === deprecation?.removed);
  return {
    group,
    version,
    kind,
    plural: text('plural') ?? '',
    singular: text('singular') ?? '',
    namespaced: resource['namespaced'] === true,
    verbs: texts('verb'),
    ...optional('shortNames', texts('short_name')),
    ...optional('categories', texts('category')),
    ...optional('storageVersion', text('storage_version')),
    ...optional('storageVersionHash', text('storage_version_hash')),
    ...(stored && { storageGroupVersion: [String(stored['group']), String(stored['version'])] }),
    ...optional('etcdPrefix', text('etcd_prefix')),
    ...optional('etcdEncoding', text('etcd_encoding')),
    ...(resource['etcd_lease'] === true && { etcdLease: true }),
    ...optional('fieldSelectors', texts('field_selector')),
    ...(resource['not_served_by_default'] === true && { notServedByDefault: true }),
    ...optional('subresources', subresources),
    ...optional('deprecation', deprecation),
    ...versioned(options.text('type_since'), removedIn ?? options.text('type_removed_in'), changes),
  };
}
