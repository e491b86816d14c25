import protobuf from 'protobufjs';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { rowsIn } from '../../generated/versioned-schema.ts';
import { must } from '../../base/assert.ts';
import type { JsonObject } from '../../base/json.ts';
import { runSliced } from '../../base/work.ts';
import { groups, kinds as allKinds, types } from '../../generated/schema.ts';
import { buildOpenApiV2, buildOpenApiV3Document, openApiV3DocumentPaths, openApiV3Paths } from './documents.ts';
import { type Operation, operationsOfKind } from './operations.ts';
import { groupOperation, resourcesOperation, rootOperations } from './root-operations.ts';
import { encodeOpenApiV3 } from './openapi-v3-protobuf.ts';
import { encodeOpenApiV2 } from './swagger-protobuf.ts';
import { recordedFacts } from '../../base/testing/recorded.ts';

const kinds = rowsIn(allKinds, defaultKubernetesVersion);
const servedApis = { version: defaultKubernetesVersion, groups: rowsIn(groups, defaultKubernetesVersion) } as const;
const noCustom = { operations: [], definitions: new Map() };

interface PathFacts {
  readonly querySets: readonly (readonly string[])[];
  readonly mediaTypeSets: readonly (readonly string[])[];
  readonly paths: Readonly<
    Record<
      string,
      Readonly<
        Record<
          string,
          {
            readonly id: string;
            readonly action?: string;
            readonly gvk?: readonly string[];
            readonly q: number;
            readonly body?: string;
            readonly bodyRequired?: true;
            readonly codes?: readonly number[];
            readonly response?: string;
            readonly consumes: number;
            readonly produces: number;
          }
        >
      >
    >
  >;
}

/** The paths were recorded from 1.36. */
const recordedKinds = rowsIn(allKinds, '1.36');
const groupVersions = [...new Set(recordedKinds.map((kind) => `${kind.group} ${kind.version}`))].map(
  (entry) => entry.split(' ') as [string, string],
);

function everyOperation(): readonly Operation[] {
  return [
    ...[...rootOperations().values()].flat(),
    ...[...new Set(groupVersions.map(([group]) => group))].filter((group) => group !== '').map(groupOperation),
    ...groupVersions.map(([group, version]) => resourcesOperation(group, version)),
    ...recordedKinds.flatMap((kind) => operationsOfKind(kind)),
  ];
}

describe('paths derived from the kind rows', () => {
  test('equal every observed path: id, action, kind, parameters, body, responses, media types', () => {
    const facts = recordedFacts<PathFacts>('paths');
    const known = new Set(groupVersions.map(([group, version]) => `${group} ${version}`));
    const wanted = Object.entries(facts.paths)
      .flatMap(([at, methods]) =>
        Object.entries(methods).map(([method, fact]) =>
          JSON.stringify([
            at,
            method,
            fact.id,
            fact.action,
            fact.gvk,
            facts.querySets[fact.q],
            fact.body,
            fact.bodyRequired,
            fact.codes ?? [],
            fact.response,
            facts.mediaTypeSets[fact.consumes],
            facts.mediaTypeSets[fact.produces],
          ]),
        ),
      )
      .filter((row) => isKnownPath(String((JSON.parse(row) as readonly unknown[])[0]), known));
    const got = everyOperation().map((operation) =>
      JSON.stringify([
        operation.path,
        operation.method,
        operation.id,
        operation.action,
        operation.gvk,
        operation.query,
        operation.body,
        operation.bodyRequired,
        operation.codes,
        operation.response,
        operation.consumes,
        operation.produces,
      ]),
    );
    expect(wanted.length).toBeGreaterThan(900);
    expect(new Set(got)).toEqual(new Set(wanted));
    expect(got).toHaveLength(wanted.length);
  });

  test('operation ids are unique', () => {
    const ids = everyOperation().map((operation) => operation.id);
    expect(new Set(ids).size).toBe(ids.length);
  });
});

/**
 * Paths that are not served here: those of alpha versions, whose kinds are not in the tables, and of groups with only
 * such versions.
 */
function isKnownPath(at: string, known: ReadonlySet<string>): boolean {
  const parts = at.split('/').filter(Boolean);
  if (parts[0] !== 'apis' || parts.length === 1) return true;
  if (parts.length === 2) return [...known].some((entry) => entry.startsWith(`${parts[1]} `));
  return known.has(`${parts[1]} ${parts[2]}`);
}

/** Returns every $ref in a document. */
function references(value: unknown, into: Set<string> = new Set()): ReadonlySet<string> {
  if (Array.isArray(value)) for (const item of value) references(item, into);
  else if (typeof value === 'object' && value !== null) {
    for (const [key, item] of Object.entries(value)) {
      if (key === '$ref' && typeof item === 'string') into.add(item);
      else references(item, into);
    }
  }
  return into;
}

describe('v3', () => {
  test('every document of the index can be built, and defines all types that it references', () => {
    const paths = openApiV3DocumentPaths(servedApis);
    expect(Object.keys(openApiV3Paths(new Map(), servedApis)['paths'] as object)).toEqual(paths);
    for (const at of paths) {
      const document = buildOpenApiV3Document(at, servedApis) as JsonObject;
      const schemas = (document['components'] as JsonObject)['schemas'] as JsonObject | undefined;
      const missing = [...references(document)].filter(
        (reference) => !schemas || !(reference.slice('#/components/schemas/'.length) in schemas),
      );
      expect([at, missing]).toEqual([at, []]);
    }
    expect(paths).toContain('apis/apps/v1');
    for (const absent of ['', 'api/v2', 'apis/apps/v9', 'apis/nope', 'apis/apps/v1/deployments', 'nope'])
      expect(buildOpenApiV3Document(absent, servedApis)).toBeUndefined();
  });

  test('a version that --runtime-config turns on has its document, and its kinds are in that of v2', () => {
    const served = {
      version: defaultKubernetesVersion,
      groups: [{ group: 'resource.k8s.io', versions: ['v1', 'v1beta2'] }],
    } as const;
    const path = 'apis/resource.k8s.io/v1beta2';
    expect(buildOpenApiV3Document(path, servedApis)).toBeUndefined();
    expect(openApiV3DocumentPaths(served)).toContain(path);
    const document = must(buildOpenApiV3Document(path, served), 'v1beta2 is served');
    expect(Object.keys(document['paths'] as object)).toContain(`/${path}/devicetaintrules`);
    const definitions = Object.keys(buildOpenApiV2(noCustom, served)['definitions'] as object);
    expect(definitions).toContain('io.k8s.api.resource.v1beta2.DeviceTaintRule');
  });

  test('fields carry types, defaults, enums and extensions', () => {
    const schemas = (buildOpenApiV3Document('api/v1', servedApis)?.['components'] as JsonObject)['schemas'] as Readonly<
      Record<string, { readonly properties: JsonObject; readonly required: unknown } & JsonObject>
    >;
    const container = schemas['io.k8s.api.core.v1.Container'];
    expect(container?.properties['ports']).toEqual({
      description: 'Ports it listens on. Leaving one out does not close it.',
      type: 'array',
      items: { allOf: [{ $ref: '#/components/schemas/io.k8s.api.core.v1.ContainerPort' }], default: {} },
      'x-kubernetes-list-type': 'map',
      'x-kubernetes-list-map-keys': ['containerPort', 'protocol'],
      'x-kubernetes-patch-merge-key': 'containerPort',
      'x-kubernetes-patch-strategy': 'merge',
    });
    expect(container?.properties['imagePullPolicy']).toMatchObject({
      type: 'string',
      enum: ['Always', 'IfNotPresent', 'Never'],
    });
    expect(container?.required).toEqual(['name']);
    expect(schemas['io.k8s.api.core.v1.ContainerPort']?.properties['protocol']).toMatchObject({ default: 'TCP' });
    expect(schemas['io.k8s.api.core.v1.ResourceRequirements']?.properties['limits']).toMatchObject({
      additionalProperties: { $ref: '#/components/schemas/io.k8s.apimachinery.pkg.api.resource.Quantity' },
    });
    expect(schemas['io.k8s.apimachinery.pkg.api.resource.Quantity']).toMatchObject({
      oneOf: [{ type: 'string' }, { type: 'number' }],
    });
    // The fields of an inlined type belong to its parent.
    expect(Object.keys(schemas['io.k8s.api.core.v1.Volume']?.properties ?? {})).toEqual(
      expect.arrayContaining(['name', 'hostPath', 'emptyDir']),
    );
    expect(schemas['io.k8s.api.core.v1.Pod']?.['x-kubernetes-group-version-kind']).toEqual([
      { group: '', kind: 'Pod', version: 'v1' },
    ]);
    const deleteOptions = schemas['io.k8s.apimachinery.pkg.apis.meta.v1.DeleteOptions']?.[
      'x-kubernetes-group-version-kind'
    ] as readonly JsonObject[];
    expect(deleteOptions).toContainEqual({ group: 'apps', kind: 'DeleteOptions', version: 'v1' });
  });

  test('every kind has a description', () => {
    for (const at of openApiV3DocumentPaths(servedApis)) {
      const schemas = ((buildOpenApiV3Document(at, servedApis) as JsonObject)['components'] as JsonObject)['schemas'] as
        | Readonly<Record<string, JsonObject>>
        | undefined;
      for (const [name, schema] of Object.entries(schemas ?? {})) {
        const isServedKind = kinds.some(
          (kind) => types[name]?.gvk?.toString() === [kind.group, kind.version, kind.kind].toString(),
        );
        if (isServedKind) expect([name, typeof schema['description']]).toEqual([name, 'string']);
      }
    }
  });
});

/** The messages of openapi.v2 that the assertions below read. */
const gnostic = protobuf
  .parse(
    `syntax = "proto3";
  message Document { string swagger = 1; Info info = 2; Paths paths = 8; Definitions definitions = 9; }
  message Info { string title = 1; string version = 2; }
  message Paths { repeated NamedPathItem path = 2; }
  message NamedPathItem { string name = 1; PathItem value = 2; }
  message PathItem { Operation get = 2; Operation patch = 8; repeated ParametersItem parameters = 9; }
  message Operation { repeated string tags = 1; string operation_id = 5; repeated ParametersItem parameters = 8; repeated NamedAny vendor_extension = 13; }
  message ParametersItem { Parameter parameter = 1; }
  message Parameter { BodyParameter body_parameter = 1; NonBodyParameter non_body_parameter = 2; }
  message BodyParameter { string name = 2; string in = 3; bool required = 4; Schema schema = 5; }
  message NonBodyParameter { Query query = 3; PathParameter path = 4; }
  message Query { string in = 2; string name = 4; string type = 6; bool unique_items = 20; }
  message PathParameter { bool required = 1; string in = 2; string name = 4; string type = 5; }
  message Definitions { repeated NamedSchema additional_properties = 1; }
  message NamedSchema { string name = 1; Schema value = 2; }
  message Schema { string ref = 1; string format = 2; string description = 4; repeated string required = 19; AdditionalPropertiesItem additional_properties = 21;
    TypeItem type = 22; ItemsItem items = 23; Properties properties = 25; repeated NamedAny vendor_extension = 31; }
  message AdditionalPropertiesItem { Schema schema = 1; }
  message TypeItem { repeated string value = 1; }
  message ItemsItem { repeated Schema schema = 1; }
  message Properties { repeated NamedSchema additional_properties = 1; }
  message NamedAny { string name = 1; Any value = 2; }
  message Any { string yaml = 2; }`,
    { keepCase: true },
  )
  .root.lookupType('Document');

describe('v2', () => {
  const document = buildOpenApiV2(noCustom, servedApis);

  test('defines all types that it references, and has no defaults', () => {
    const definitions = document['definitions'] as JsonObject;
    expect(
      [...references(document)].filter((reference) => !(reference.slice('#/definitions/'.length) in definitions)),
    ).toEqual([]);
    expect(
      (definitions['io.k8s.api.core.v1.ContainerPort'] as { properties: { protocol: JsonObject } }).properties.protocol[
        'default'
      ],
    ).toBeUndefined();
  });

  test('protobuf and JSON have the same content', () => {
    const decoded = gnostic.toObject(gnostic.decode(runSliced(encodeOpenApiV2(document))), { arrays: false }) as {
      readonly swagger: string;
      readonly paths: {
        readonly path: readonly { readonly name: string; readonly value: Readonly<Record<string, unknown>> }[];
      };
      readonly definitions: {
        readonly additional_properties: readonly {
          readonly name: string;
          readonly value: Readonly<Record<string, unknown>>;
        }[];
      };
    };
    expect(decoded.swagger).toBe('2.0');
    expect(decoded.paths.path.map((entry) => entry.name)).toEqual(Object.keys(document['paths'] as object));
    expect(decoded.definitions.additional_properties.map((entry) => entry.name)).toEqual(
      Object.keys(document['definitions'] as object),
    );
    const pod = decoded.paths.path.find((entry) => entry.name === '/api/v1/namespaces/{namespace}/pods/{name}')?.value;
    expect(pod).toMatchObject({
      parameters: [
        { parameter: { non_body_parameter: { path: { name: 'name', in: 'path', required: true, type: 'string' } } } },
        { parameter: { non_body_parameter: { path: { name: 'namespace' } } } },
      ],
      patch: {
        operation_id: 'patchCoreV1NamespacedPod',
        vendor_extension: [
          { name: 'x-kubernetes-action', value: { yaml: '"patch"\n' } },
          { name: 'x-kubernetes-group-version-kind', value: { yaml: '{"group":"","kind":"Pod","version":"v1"}\n' } },
        ],
      },
    });
    expect(JSON.stringify(pod?.['patch'])).toContain('"fieldValidation"');
    const quota = decoded.definitions.additional_properties.find(
      (entry) => entry.name === 'io.k8s.api.core.v1.ResourceQuotaSpec',
    )?.value;
    expect(quota).toMatchObject({ type: { value: ['object'] } });
    expect(JSON.stringify(quota)).toContain(
      '"additional_properties":{"schema":{"ref":"#/definitions/io.k8s.apimachinery.pkg.api.resource.Quantity"}}',
    );
  });

  test('a field that the encoder does not know is rejected, not dropped', () => {
    expect(() => runSliced(encodeOpenApiV2({ swagger: '2.0', host: 'x' }))).toThrow(TypeError);
  });
});

/** The messages of openapi.v3 that the assertion below reads. */
const gnosticV3 = protobuf
  .parse(
    `syntax = "proto3";
  message Document { string openapi = 1; Paths paths = 4; Components components = 5; }
  message Paths { repeated NamedPathItem path = 1; }
  message NamedPathItem { string name = 1; PathItem value = 2; }
  message PathItem { Operation get = 4; repeated ParameterOrReference parameters = 13; }
  message Operation { string operation_id = 5; Responses responses = 8; repeated NamedAny specification_extension = 13; }
  message ParameterOrReference { Parameter parameter = 1; }
  message Parameter { string name = 1; string in = 2; bool required = 4; SchemaOrReference schema = 10; }
  message Responses { repeated NamedResponseOrReference response_or_reference = 2; }
  message NamedResponseOrReference { string name = 1; ResponseOrReference value = 2; }
  message ResponseOrReference { Response response = 1; }
  message Response { string description = 1; MediaTypes content = 3; }
  message MediaTypes { repeated NamedMediaType additional_properties = 1; }
  message NamedMediaType { string name = 1; MediaType value = 2; }
  message MediaType { SchemaOrReference schema = 1; }
  message SchemaOrReference { Schema schema = 1; Reference reference = 2; }
  message Reference { string _ref = 1; }
  message Components { Schemas schemas = 1; }
  message Schemas { repeated NamedSchemaOrReference additional_properties = 1; }
  message NamedSchemaOrReference { string name = 1; SchemaOrReference value = 2; }
  message Schema { string type = 25; repeated SchemaOrReference all_of = 26; ItemsItem items = 30; Schemas properties = 31; AdditionalPropertiesItem additional_properties = 32; DefaultType default = 33; }
  message ItemsItem { repeated SchemaOrReference schema_or_reference = 1; }
  message AdditionalPropertiesItem { SchemaOrReference schema_or_reference = 1; bool boolean = 2; }
  message DefaultType { double number = 1; bool boolean = 2; string string = 3; }
  message NamedAny { string name = 1; Any value = 2; }
  message Any { string yaml = 2; }`,
    { keepCase: true },
  )
  .root.lookupType('Document');

test('v3 has the same content in protobuf and JSON', () => {
  const document = must(buildOpenApiV3Document('apis/apps/v1', servedApis), 'apps/v1 is served');
  const decoded = gnosticV3.toObject(gnosticV3.decode(runSliced(encodeOpenApiV3(document)))) as {
    readonly paths: { readonly path: readonly { readonly name: string; readonly value: object }[] };
    readonly components: {
      readonly schemas: {
        readonly additional_properties: readonly { readonly name: string; readonly value: object }[];
      };
    };
  };
  expect(decoded.paths.path.map(({ name }) => name)).toEqual(Object.keys(document['paths'] as object));
  expect(
    decoded.paths.path.find(({ name }) => name === '/apis/apps/v1/namespaces/{namespace}/deployments/{name}')?.value,
  ).toMatchObject({
    parameters: [
      { parameter: { name: 'name', in: 'path', required: true, schema: { schema: { type: 'string' } } } },
      { parameter: { name: 'namespace' } },
    ],
    get: {
      operation_id: 'readAppsV1NamespacedDeployment',
      responses: {
        response_or_reference: [
          {
            name: '200',
            value: {
              response: {
                description: 'OK',
                content: {
                  additional_properties: [
                    {
                      name: 'application/json',
                      value: { schema: { reference: { _ref: '#/components/schemas/io.k8s.api.apps.v1.Deployment' } } },
                    },
                    {},
                    {},
                    {},
                  ],
                },
              },
            },
          },
          { name: '401' },
        ],
      },
    },
  });
  const port = decoded.components.schemas.additional_properties.find(
    ({ name }) => name === 'io.k8s.api.core.v1.ContainerPort',
  )?.value;
  expect(JSON.stringify(port)).toContain(
    '{"name":"protocol","value":{"schema":{"type":"string","default":{"string":"TCP"}}}}',
  );
  const custom = {
    openapi: '3.0.0',
    components: { schemas: { X: { additionalProperties: true, items: { $ref: '#/a' } } } },
  };
  expect(gnosticV3.toObject(gnosticV3.decode(runSliced(encodeOpenApiV3(custom))))).toMatchObject({
    components: {
      schemas: {
        additional_properties: [
          {
            value: {
              schema: {
                additional_properties: { boolean: true },
                items: { schema_or_reference: [{ reference: { _ref: '#/a' } }] },
              },
            },
          },
        ],
      },
    },
  });
});
