import { at } from '../../api/behavior.ts';
import { definitionOf } from '../../api/kinds/apiextensions/definition.ts';
import type { JsonObject } from '../../base/json.ts';
import { createCa } from '../../base/pki/certificates.ts';
import { takenNames, withAcceptedNames } from './naming.ts';
import type { LiveServer } from './testdata/live-server.ts';
import {
  apply,
  crds,
  definer,
  definition,
  merge,
  messageOf,
  spec,
  startWithNamespace,
  thing,
  type Options,
} from './testdata/things.ts';

let server: LiveServer;
const define = definer(() => server);
beforeAll(async () => {
  server = await startWithNamespace();
});
afterAll(() => server.stop());

const inA = 'spec.validation.openAPIV3Schema.properties[spec].properties[a]';
const text = spec({ a: { type: 'string' } });
test.each<[what: string, schema: object, errors: string, options?: Options]>([
  ['a reference', spec({ a: { $ref: '#/definitions/x' } }), `${inA}.$ref: Forbidden: $ref is not supported`],
  [
    'a default of another type',
    spec({ a: { type: 'array', items: { type: 'string' }, default: ['a', 1] } }),
    `${inA}.default.[1]: Invalid value: "integer": [1] in body must be of type string: "integer"`,
  ],
  [
    'a default with unknown fields',
    spec({ a: { type: 'object', default: { b: 1 } } }),
    `${inA}.default: Invalid value: {"b":1}: must not have unknown fields`,
  ],
  [
    'a column without a valid type and path',
    text,
    '[spec.additionalPrinterColumns[0].type: Invalid value: "text": must be one of boolean,date,integer,number,string, spec.additionalPrinterColumns[0].JSONPath: Invalid value: "spec": must be a simple json path starting with .]',
    { version: { additionalPrinterColumns: [{ name: 'A', type: 'text', jsonPath: 'spec' }] } },
  ],
  [
    'a scale outside of the spec',
    text,
    '[spec.subresources.scale.specReplicasPath: Invalid value: ".status.x": should be a json path under .spec, spec.subresources.scale.statusReplicasPath: Required value]',
    { version: { subresources: { scale: { specReplicasPath: '.status.x', statusReplicasPath: '' } } } },
  ],
  [
    'a selectable object',
    spec({ a: { type: 'object' } }),
    'spec.selectableFields[0].jsonPath: Invalid value: ".spec.a": must point to a field of type string, boolean or integer. Enum string fields and strings with formats are allowed.',
    { version: { selectableFields: [{ jsonPath: '.spec.a' }] } },
  ],
  [
    'a default name',
    {
      type: 'object',
      properties: { metadata: { type: 'object', properties: { name: { type: 'string', default: 'x' } } } },
    },
    'spec.validation.openAPIV3Schema.properties[metadata].properties[name].default: Forbidden: must not be set in top-level metadata',
  ],
])('a CRD with %s is rejected', async (...row) => {
  const [, schema, errors, options] = row;
  const body = definition('bad.example.com', schema, options);
  expect(messageOf(await server.send('POST', `${crds}?dryRun=All`, { body }))).toBe(
    `CustomResourceDefinition.apiextensions.k8s.io "things.bad.example.com" is invalid: ${errors}`,
  );
});

test('a CRD in a protected group needs the approval annotation', async () => {
  const body = definition('x.k8s.io', { type: 'object' });
  expect(messageOf(await server.send('POST', `${crds}?dryRun=All`, { body }))).toBe(
    'CustomResourceDefinition.apiextensions.k8s.io "things.x.k8s.io" is invalid: metadata.annotations[api-approved.kubernetes.io]: Required value: protected groups must have approval annotation "api-approved.kubernetes.io", see https://github.com/kubernetes/enhancements/pull/1111',
  );
});

test('a placeholder for the CA bundle of a conversion webhook delays serving, until the real one is there', async () => {
  const group = 'placeholder.example.com';
  const path = `${crds}/things.${group}`;
  const things = `/apis/${group}/v1/namespaces/n/things`;
  const conversion = (caBundle: string): object => ({
    strategy: 'Webhook',
    webhook: { conversionReviewVersions: ['v1'], clientConfig: { url: 'https://127.0.0.1:1/convert', caBundle } },
  });
  await server.send('POST', crds, { body: definition(group, spec({}), { conversion: conversion('Cg==') }) });
  await server.until(path, ({ text }) => text.includes('"InvalidCABundle"'));
  expect((await server.send('GET', things)).status).toBe(404);
  const waiting = (await server.send('GET', path)).body as JsonObject;
  // A change here would cause an endless update loop.
  expect(withAcceptedNames(definitionOf(waiting), takenNames([], group), 'later')).toBe(waiting);
  const { certPem } = await createCa('webhooks', Date.now() - 60_000, Date.now() + 3_600_000);
  const body = { spec: { conversion: conversion(Buffer.from(certPem).toString('base64')) } };
  await server.send('PATCH', path, { body, headers: merge });
  await server.until(path, ({ text }) => text.includes('InitialNamesAccepted'));
  expect((await server.send('GET', things)).status).toBe(200);
});

test('hostile schemas and objects get a response', async () => {
  const group = 'hostile.example.com';
  let deep: object = { type: 'string' };
  for (let level = 0; level < 200; level++) deep = { type: 'object', properties: { d: deep } };
  const things = await define(group, {
    type: 'object',
    properties: {
      deep,
      re: { type: 'string', pattern: '^(a+)+$' },
      e: { type: 'string', enum: Array.from({ length: 20_000 }, (_, index) => `value-${String(index)}`) },
      any: { type: 'object', 'x-kubernetes-preserve-unknown-fields': true },
    },
  });
  expect(
    (await server.send('POST', things, { body: thing(group, 'x', { re: `${'a'.repeat(50_000)}!` }) })).status,
  ).toBe(422);
  expect((await server.send('POST', things, { body: thing(group, 'x', { e: 'no' }) })).status).toBe(422);
  const nested = `${'{"a":'.repeat(2000)}1${'}'.repeat(2000)}`;
  expect(
    (
      await server.send('POST', things, {
        body: `{"apiVersion":"${group}/v1","kind":"Thing","metadata":{"name":"x"},"any":${nested}}`,
      })
    ).status,
  ).toBe(400);
  expect((await server.send('POST', things, { body: thing(group, 'ok', { deep: { d: { d: {} } } }) })).status).toBe(
    201,
  );
});

test('each status field of a CRD has an owner in managedFields', async () => {
  const group = 'owned.example.com';
  await define(group, { type: 'object' });
  const { metadata } = (await server.send('GET', `${crds}/things.${group}`)).body as {
    readonly metadata: { readonly managedFields: readonly { readonly manager: string }[] };
  };
  expect(metadata.managedFields.find(({ manager }) => manager === 'kube-apiserver')).toMatchObject({
    operation: 'Update',
    subresource: 'status',
    fieldsV1: {
      'f:status': {
        'f:acceptedNames': { 'f:kind': {} },
        'f:conditions': { 'k:{"type":"Established"}': { '.': {}, 'f:status': {} } },
      },
    },
  });
});

test('a finalizer without a domain causes a warning, not an error', async () => {
  const group = 'finalizers.example.com';
  const things = await define(group, { type: 'object' });
  const made = await server.send('POST', `${things}?dryRun=All`, {
    body: { ...thing(group, 'x'), metadata: { name: 'x', finalizers: ['plain', 'a.com/x'] } },
  });
  expect([made.status, made.headers['warning']]).toEqual([
    201,
    '299 - "metadata.finalizers: \\"plain\\": prefer a domain-qualified finalizer name to avoid accidental conflicts with other finalizer writers"',
  ]);
  expect(
    messageOf(await server.send('POST', things, { body: { apiVersion: `${group}/v1`, kind: 'Thing', metadata: 'x' } })),
  ).toBe(
    'Thing in version "v1" cannot be handled as a Thing: json: cannot unmarshal string into Go value of type v1.ObjectMeta',
  );
});

test('a deleted CRD remains while its objects have finalizers, and no new objects can be created', async () => {
  const group = 'held.example.com';
  const things = await define(group, { type: 'object' });
  await server.until('/apis/apiregistration.k8s.io/v1/apiservices/v1.held.example.com', ({ status }) => status === 200);
  const watching = server.send('GET', `${things}?watch=true`);
  await server.send('POST', things, {
    body: { ...thing(group, 'x'), metadata: { name: 'x', finalizers: ['a.com/x'] } },
  });
  await server.send('DELETE', `${crds}/things.${group}`);
  await server.until(
    `${things}/x`,
    ({ body }) => (body['metadata'] as { readonly deletionTimestamp?: string }).deletionTimestamp !== undefined,
  );
  expect(await server.send('POST', things, { body: thing(group, 'late') })).toMatchObject({
    status: 403,
    body: {
      message:
        'things.held.example.com "late" is forbidden: create not allowed while custom resource definition is terminating',
    },
  });
  expect(
    (await server.send('PATCH', `${things}/x`, { body: { metadata: { finalizers: null } }, headers: merge })).status,
  ).toBe(200);
  await server.until(`${crds}/things.${group}`, ({ status }) => status === 404);
  await server.until('/apis/apiregistration.k8s.io/v1/apiservices/v1.held.example.com', ({ status }) => status === 404);
  expect((await watching).text).toContain('"type":"DELETED"');
});

test('a CRD of realistic size: every field of a Pod, twice', async () => {
  const group = 'large.example.com';
  const document = (await server.send('GET', '/openapi/v2')).body['definitions'] as Record<string, object>;
  const schema = inlined(document, { $ref: '#/definitions/io.k8s.api.core.v1.PodSpec' }, 0) as object;
  const things = await define(group, {
    type: 'object',
    properties: { spec: { type: 'object', properties: { one: schema, two: schema } } },
  });
  const pod = {
    containers: [
      {
        name: 'c',
        image: 'i',
        ports: [{ containerPort: 80 }],
        livenessProbe: { httpGet: { port: 'http', unknown: 1 } },
      },
    ],
  };
  const made = await server.send('POST', things, { body: thing(group, 'x', { spec: { one: pod, two: pod } }) });
  expect([made.status, made.headers['warning']]).toEqual([
    201,
    '299 - "unknown field \\"spec.one.containers[0].livenessProbe.httpGet.unknown\\"", 299 - "unknown field \\"spec.two.containers[0].livenessProbe.httpGet.unknown\\""',
  ]);
  const applied = await server.send('PATCH', `${things}/x?fieldManager=m&force=true`, {
    body: thing(group, 'x', {
      spec: { one: { containers: [{ name: 'c', ports: [{ containerPort: 81, protocol: 'TCP' }] }] } },
    }),
    headers: apply,
  });
  expect(applied).toMatchObject({ status: 200, body: { spec: { one: { containers: [{ name: 'c' }] } } } });
});

/**
 * Returns a built-in schema as users write it in a CRD: without references, and without list keys that would need
 * defaults.
 */
function inlined(definitions: Readonly<Record<string, object>>, schema: unknown, depth: number): unknown {
  if (Array.isArray(schema)) return schema.map((one: unknown) => inlined(definitions, one, depth));
  if (typeof schema !== 'object' || schema === null) return schema;
  const { $ref } = schema as { readonly $ref?: string };
  if ($ref !== undefined) {
    if ($ref.endsWith('IntOrString')) return { 'x-kubernetes-int-or-string': true };
    if ($ref.endsWith('Quantity')) return { type: 'string' };
    return depth > 12
      ? { type: 'object', 'x-kubernetes-preserve-unknown-fields': true }
      : inlined(definitions, definitions[$ref.slice('#/definitions/'.length)], depth + 1);
  }
  return Object.fromEntries(
    Object.entries(schema)
      .filter(([key, value]) => typeof value === 'object' || !key.startsWith('x-kubernetes-'))
      .filter(
        ([key]) =>
          !['x-kubernetes-list-map-keys', 'x-kubernetes-group-version-kind', 'x-kubernetes-unions', 'default'].includes(
            key,
          ),
      )
      .map(([key, value]) => [key, inlined(definitions, value, depth)]),
  );
}

test('every keyword of a schema is published in each format that has it', async () => {
  const group = 'keywords.example.com';
  const schema = {
    title: 't',
    type: 'object',
    properties: {
      spec: {
        type: 'object',
        description: 'd',
        required: ['i', 'nul'],
        minProperties: 1,
        maxProperties: 20,
        properties: {
          i: {
            type: 'integer',
            format: 'int32',
            minimum: 1,
            maximum: 5,
            exclusiveMinimum: true,
            multipleOf: 2,
            enum: [2, 4],
            default: 2,
          },
          nul: { type: 'string', nullable: true },
          re: { type: 'string', pattern: '^a', minLength: 1, maxLength: 3 },
          any: { 'x-kubernetes-preserve-unknown-fields': true },
          ios: { 'x-kubernetes-int-or-string': true, anyOf: [{ type: 'integer' }, { type: 'string' }] },
          n: { type: 'number', default: 1.5 },
          b: { type: 'boolean', default: false },
          l: {
            type: 'array',
            minItems: 0,
            maxItems: 3,
            'x-kubernetes-list-type': 'map',
            'x-kubernetes-list-map-keys': ['k'],
            items: {
              type: 'object',
              required: ['k'],
              'x-kubernetes-map-type': 'granular',
              properties: { k: { type: 'string' } },
            },
          },
          m: {
            type: 'object',
            additionalProperties: { type: 'object', default: { a: 'x' }, properties: { a: { type: 'string' } } },
          },
          e: { type: 'object', 'x-kubernetes-embedded-resource': true, 'x-kubernetes-preserve-unknown-fields': true },
          alt: {
            type: 'object',
            oneOf: [{ required: ['x'] }, { required: ['y'] }],
            not: { required: ['x', 'y'] },
            properties: { x: { type: 'string' }, y: { type: 'string' } },
          },
        },
        'x-kubernetes-validations': [
          { rule: 'self.i > 1', message: 'm', reason: 'FieldValueInvalid', fieldPath: '.i' },
        ],
      },
    },
  };
  const documented = { type: 'string', example: 'a', externalDocs: { url: 'https://a.b' } };
  await define(group, { ...schema, properties: { ...schema.properties, documented } });
  const name = 'com.example.keywords.v1.Thing';
  const v3 = (await server.send('GET', `/openapi/v3/apis/${group}/v1`)).body;
  expect(v3).toMatchObject({ components: { schemas: { [name]: schema } } });

  // Version 2 has no defaults or alternatives, and no type for a field that can be null.
  const { spec } = schema.properties;
  const { default: _, ...i } = spec.properties.i;
  const { re, l } = spec.properties;
  const v2 = at(
    (await server.send('GET', '/openapi/v2')).body as JsonObject,
    'definitions',
    name,
    'properties',
    'spec',
  );
  expect(v2).toMatchObject({ ...spec, required: ['i'], properties: { i, re, l } });
  expect(JSON.stringify(v2)).not.toMatch(/"(default|nullable|anyOf|oneOf|not)"/);

  const accept = 'application/com.github.proto-openapi.spec.v2@v1.0+protobuf';
  const binary = await server.send('GET', '/openapi/v2', { headers: { accept } });
  for (const text of [name, 'x-kubernetes-list-map-keys', 'FieldValueInvalid']) expect(binary.text).toContain(text);
});
