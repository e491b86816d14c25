import type { JsonObject } from '../../../base/json.ts';
import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { ValidatingAdmissionPolicy } from '../../../generated/types/admissionregistration-v1.ts';
import { customVersions, typeCheck } from './type-check.ts';

const groupVersionKind = { group: 'stable.example.com', version: 'v1', kind: 'CronTab' };
const text = { type: 'string' };
const meta = {
  type: 'object',
  properties: { name: text, generateName: text, labels: { type: 'object', additionalProperties: text } },
};

function documentWith(spec: object): JsonObject {
  return {
    paths: {
      '/apis/stable.example.com/v1/': {},
      '/apis/stable.example.com/v1/crontabs': { get: { 'x-kubernetes-group-version-kind': groupVersionKind } },
      '/apis/stable.example.com/v1/namespaces/{namespace}/crontabs/{name}': { get: {} },
    },
    components: {
      schemas: {
        'com.example.stable.v1.CronTab': {
          type: 'object',
          properties: {
            apiVersion: text,
            kind: text,
            metadata: { description: 'Names', allOf: [{ $ref: '#/components/schemas/Meta' }] },
            spec,
          },
          'x-kubernetes-group-version-kind': [groupVersionKind],
        },
        Meta: meta,
        Node: { type: 'object', properties: { next: { $ref: '#/components/schemas/Node' } } },
      },
    },
  } as unknown as JsonObject;
}

function warnings(expression: string, spec: object, more: object = {}): readonly string[] {
  const resourceRules = [{ apiGroups: ['stable.example.com'], apiVersions: ['v1'], resources: ['crontabs'] }];
  const policy = {
    metadata: { name: 'p' },
    spec: { matchConstraints: { resourceRules }, validations: [{ expression }], ...more },
  } as unknown as ValidatingAdmissionPolicy;
  return typeCheck(policy, new Map([['stable.example.com/v1', documentWith(spec)]]), defaultKubernetesVersion).map(
    ({ warning = '' }) => warning,
  );
}

const replicas = { type: 'object', properties: { replicas: { type: 'integer' } } };

test('expressions on a custom resource are checked against its schema', () => {
  expect(warnings("object.spec.replicas > '1'", replicas)).toEqual([
    expect.stringMatching(
      /^stable\.example\.com\/v1, Kind=CronTab: .*found no matching overload for '_>_' applied to '\(int, string\)'/s,
    ),
  ]);
  expect(warnings('object.spec.maxRetries < 10', replicas)).toEqual([
    expect.stringContaining("undefined field 'maxRetries'"),
  ]);
  expect(warnings("object.spec.replicas > 1 && object.metadata.labels['a'] == 'b'", replicas)).toEqual([]);
});

test('a custom resource with parameters is checked as well', () => {
  const paramKind = { apiVersion: 'stable.example.com/v1', kind: 'CronTab' };
  expect(warnings('params.spec.replica > 1', replicas, { paramKind })).toEqual([
    expect.stringContaining("undefined field 'replica'"),
  ]);
});

test('a kind whose schema contains itself is not checked', () => {
  expect(warnings('object.wrong', { $ref: '#/components/schemas/Node' })).toEqual([]);
});

test('only the documents of named groups that are not built in are needed', () => {
  const rule = (apiGroups: readonly string[], apiVersions: readonly string[]): object => ({ apiGroups, apiVersions });
  const resourceRules = [rule(['apps', 'a.example'], ['v1']), rule(['', '*'], ['v1']), rule(['b.example'], ['*'])];
  const spec = { matchConstraints: { resourceRules }, paramKind: { apiVersion: 'c.example/v2', kind: 'Limits' } };
  expect(customVersions({ spec } as unknown as ValidatingAdmissionPolicy)).toEqual(['a.example/v1', 'c.example/v2']);
});
