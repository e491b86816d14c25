import path from 'node:path';
import { must } from '../../pkg/base/assert.ts';
import {
  gitVersionOf,
  isAtLeast,
  kubernetesVersions,
  type KubernetesVersion,
} from '../../pkg/base/kubernetes-version.ts';
import type { FieldRow } from '../../pkg/generated/schema-types.ts';
import { rowIn, rowsIn, typeIn } from '../../pkg/generated/versioned-schema.ts';
import { readKubernetesTables, type KubernetesTables } from './kubernetes-tables.ts';
import { parseProtoFiles, readProtoFiles } from './proto-source.ts';
import { recordedFacts } from '../../pkg/base/testing/recorded.ts';

const repoRoot = path.resolve(__dirname, '..', '..');

const tables = readKubernetesTables(
  parseProtoFiles(readProtoFiles(path.join(repoRoot, 'proto'), 'kubernetes'), 'lexical'),
);

const versionsWithDelta = kubernetesVersions.filter((version) => isAtLeast(version, '1.37'));

test.each([
  ['message A { option (opt.fields_of) = "v1"; string b = 2; }', 'does not allow own fields'],
  ['message B { option (opt.fields_of) = "v1"; }', 'version v1 declares no fields for B'],
  ['message A { option (opt.fields_of) = "v2"; }', 'version v2 declares no fields for A'],
])('the generator rejects %s', (message, error) => {
  const files = [
    { path: 'v1.proto', text: 'syntax = "proto3"; package io.k8s.a.v1; message A { string a = 1; }' },
    { path: 'v1beta1.proto', text: `syntax = "proto3"; package io.k8s.a.v1beta1; ${message}` },
  ];
  expect(() => readKubernetesTables(parseProtoFiles(files, 'lexical'))).toThrow(error);
});

describe('tables read from proto/kubernetes', () => {
  test('the type of every field exists', () => {
    const scalars = new Set(['string', 'bool', 'int32', 'int64', 'uint32', 'uint64', 'double', 'bytes', 'any']);
    const missing = Object.entries(tables.types).flatMap(([name, row]) =>
      (row.fields ?? [])
        .filter((field) => !scalars.has(field.type) && !(field.type in tables.types))
        .map((field) => `${name}.${field.name}: ${field.type}`),
    );
    expect(missing).toEqual([]);
  });

  test('field numbers and names are unique within a type', () => {
    for (const row of Object.values(tables.types)) {
      const names = (row.fields ?? []).map((field) => field.name);
      expect(new Set(names).size).toBe(names.length);
    }
  });

  test('a kind has one row and its own type', () => {
    for (const kind of tables.kinds) {
      const owners = Object.values(tables.types).filter(
        (row) => Array.isArray(row.gvk) && row.gvk.join('/') === `${kind.group}/${kind.version}/${kind.kind}`,
      );
      expect(owners).toHaveLength(1);
    }
  });

  test('of 1.36 equal the reference facts, row for row', () => {
    const own = tablesIn('1.36');
    const { types, aliases, groups, kinds, version } = referenceFacts();
    // The recording has no stored PodCertificateRequest.
    Object.assign(
      must(
        kinds.find(({ kind }) => kind === 'PodCertificateRequest'),
        'the kind is recorded',
      ),
      {
        etcdPrefix: '/registry/podcertificaterequests',
        etcdEncoding: 'protobuf',
      },
    );
    expect(Object.keys(own.types)).toEqual(Object.keys(types));
    expect({ ...own, version: gitVersionOf('1.36') }).toEqual({ types, aliases, groups, kinds, version });
  });

  test.each(versionsWithDelta)('of %s equal the reference facts with the deltas applied', (version) => {
    const facts = referenceFacts();
    for (const each of versionsWithDelta.filter((earlier) => isAtLeast(version, earlier))) {
      applyDelta(facts, recordedFacts<Delta>(`api-delta-${each}`));
    }
    const amend = (type: string, name: string, values: object): void => {
      const row = facts.types[`io.k8s.api.${type}`];
      if (row !== undefined) Object.assign(fieldOf(row, name), values);
    };
    // Upstream drops these fields without marking them with their gates.
    amend('authentication.v1.TokenRequestSpec', 'attestations', { gate: ['APIServerWebhookAuthenticationToken'] });
    for (const name of ['mapping', 'overhead'])
      amend('core.v1.NodeAllocatableResourceClaimStatus', name, { gate: ['DRANodeAllocatableResources'] });
    // Optional here, so that 1.36 does not write an empty status.
    amend('storage.v1.CSINode', 'status', { gate: ['CSIVolumeHealth'], pointer: true });
    amend('storage.v1beta1.CSINode', 'status', { gate: ['CSIVolumeHealth'], pointer: true });
    const own = tablesIn(version);
    expect(own.types).toEqual(facts.types);
    expect(own.aliases).toEqual(facts.aliases);
  });

  test.each([
    ['1.36', 'networking.k8s.io/v1beta1', true],
    ['1.37', 'networking.k8s.io/v1beta1', false],
    ['1.37', 'resource.k8s.io/v1beta1', true],
    ['1.38', 'resource.k8s.io/v1beta1', false],
    ['1.38', 'resource.k8s.io/v1beta2', true],
  ] as const)('the lifecycle decides whether %s has %s', (version, apiVersion, isServed) => {
    const apiVersions = rowsIn(tables.kinds, version).map((row) => `${row.group}/${row.version}`);
    expect(apiVersions.includes(apiVersion)).toBe(isServed);
  });
});

interface Facts extends Pick<KubernetesTables, 'groups' | 'kinds'> {
  readonly version: string;
  readonly types: Record<string, { fields?: FieldRow[] | undefined; lifecycle?: object }>;
  readonly aliases: Record<string, { values?: string[] }>;
}

interface Delta {
  readonly typesAdded: Facts['types'];
  readonly typesRemoved: readonly string[];
  readonly fieldsAdded: Record<string, (FieldRow & { after?: string; unchecked?: string[] })[]>;
  readonly fieldsRemoved: Record<string, { name: string }[]>;
  /** By type, field and key: the old and the new value. */
  readonly fieldsChanged: Record<string, Record<string, Record<string, [unknown, unknown]>>>;
  readonly lifecycleChanged: Record<string, object>;
  readonly aliasesAdded: Facts['aliases'];
  readonly aliasesChanged: Record<string, { added: string[] }>;
}

function referenceFacts(): Facts {
  const facts = recordedFacts<Facts>('api-facts');
  // Upstream deprecates these two in code, and not in the comments that the facts were read from.
  const deprecate = (kind: string, values: object): void =>
    void Object.assign(must(facts.types[`io.k8s.api.core.v1.${kind}`]?.lifecycle, `no kind ${kind}`), values);
  deprecate('ComponentStatus', { deprecated: '1.19' });
  deprecate('Endpoints', { deprecated: '1.33', replacement: ['discovery.k8s.io', 'v1', 'EndpointSlice'] });
  return facts;
}

function tablesIn(version: KubernetesVersion): { types: object; aliases: object; groups: object; kinds: object } {
  const select = <Row>(table: Readonly<Record<string, Row>>, pick: (row: Row) => Row | undefined): object =>
    Object.fromEntries(
      Object.entries(table)
        .map(([name, row]) => [name, pick(row)] as const)
        .filter(([, row]) => row !== undefined),
    );
  return {
    types: select(tables.types, (row) => typeIn(row, version)),
    aliases: select(tables.aliases, (row) => rowIn(row, version)),
    groups: rowsIn(tables.groups, version),
    kinds: rowsIn(tables.kinds, version).map(({ deprecation: _, ...row }) => row),
  };
}

function fieldOf(type: Facts['types'][string] | undefined, name: string): FieldRow {
  return must(
    type?.fields?.find((field) => field.name === name),
    `no field ${name}`,
  );
}

function applyDelta({ types, aliases }: Facts, delta: Delta): void {
  const typeOf = (name: string): Facts['types'][string] => must(types[name], `no type ${name}`);
  for (const [name, row] of Object.entries(delta.typesAdded))
    types[name] = { ...row, fields: row.fields?.length === 0 ? undefined : row.fields };
  for (const name of delta.typesRemoved) delete types[name];
  for (const [name, added] of Object.entries(delta.fieldsAdded)) {
    const { fields = [] } = typeOf(name);
    for (const { after, unchecked: _, ...field } of added)
      fields.splice(after === undefined ? 0 : fields.indexOf(fieldOf(types[name], after)) + 1, 0, field);
  }
  for (const [name, removed] of Object.entries(delta.fieldsRemoved))
    typeOf(name).fields = typeOf(name).fields?.filter((field) => !removed.some((each) => each.name === field.name));
  for (const [name, fields] of Object.entries(delta.fieldsChanged))
    for (const [field, changes] of Object.entries(fields))
      for (const [key, [, value]] of Object.entries(changes))
        Object.assign(fieldOf(types[name], field), { [key]: value ?? undefined });
  for (const [name, lifecycle] of Object.entries(delta.lifecycleChanged)) typeOf(name).lifecycle = lifecycle;
  Object.assign(aliases, delta.aliasesAdded);
  for (const [name, { added }] of Object.entries(delta.aliasesChanged)) {
    const alias = aliases[name];
    if (alias !== undefined) alias.values = [...(alias.values ?? []), ...added].sort();
  }
}
