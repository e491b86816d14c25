import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import { groups } from '../../generated/schema.ts';
import { rowsIn } from '../../generated/versioned-schema.ts';
import { customDefinitions } from './custom-kinds.ts';
import { buildOpenApiV3Document } from './documents.ts';
import type { Dialect } from './definitions.ts';

const row: KindRow = {
  group: 'example.com',
  version: 'v1',
  kind: 'Thing',
  plural: 'things',
  singular: 'thing',
  verbs: [],
  namespaced: true,
};
const identity = { 'x-kubernetes-group-version-kind': [{ group: 'example.com', kind: 'Thing', version: 'v1' }] };

function published(schema: JsonObject, dialect: Dialect): JsonObject {
  const definition = customDefinitions({ row, listKind: 'ThingList', schema }).get('com.example.v1.Thing');
  return definition?.(dialect, () => undefined) ?? {};
}

test('a kind that keeps unknown fields has no fields in v2, because clients would treat them as complete', () => {
  const open = {
    type: 'object',
    description: 'Anything.',
    properties: { spec: { type: 'object' } },
    'x-kubernetes-preserve-unknown-fields': true,
  };
  expect(published(open, 'v2')).toEqual({ type: 'object', ...identity });
  expect(published({}, 'v3')).toEqual({ type: 'object', ...identity });
  expect(published(open, 'v3')).toMatchObject({
    ...open,
    properties: { spec: { type: 'object' }, kind: { type: 'string' } },
  });
  expect(published({ ...open, 'x-kubernetes-preserve-unknown-fields': false }, 'v2')).toMatchObject({
    description: 'Anything.',
    properties: { kind: { type: 'string' } },
  });
});

/** The upstream tests search for these beginnings in the output of `kubectl explain`. */
test('descriptions begin as in upstream', () => {
  const text = (definition: unknown, ...names: readonly string[]): unknown =>
    names.reduce(
      (value, name) => (isJsonObject(value as JsonObject) ? (value as JsonObject)[name] : undefined),
      definition,
    );
  for (const dialect of ['v2', 'v3'] as const) {
    const thing = published({ type: 'object' }, dialect);
    expect(text(thing, 'properties', 'apiVersion', 'description')).toMatch(/^APIVersion defines /);
    expect(text(thing, 'properties', 'metadata', 'description')).toMatch(/^Standard object's metadata/);
  }
  const { components } =
    buildOpenApiV3Document('api/v1', {
      version: defaultKubernetesVersion,
      groups: rowsIn(groups, defaultKubernetesVersion),
    }) ?? {};
  expect(
    text(
      components,
      'schemas',
      'io.k8s.apimachinery.pkg.apis.meta.v1.ObjectMeta',
      'properties',
      'creationTimestamp',
      'description',
    ),
  ).toMatch(/^CreationTimestamp is a timestamp/);
  expect(text(components, 'schemas', 'io.k8s.api.core.v1.Pod', 'properties', 'apiVersion', 'description')).toMatch(
    /^APIVersion defines /,
  );
});
