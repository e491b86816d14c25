import type { JsonValue } from '../../../pkg/base/json.ts';
import { normalizeBody } from './normalize.ts';
import { Placeholders } from './placeholders.ts';

const uid = (digit: string) => `${digit.repeat(8)}-0000-4000-8000-000000000000`;

function normalised(body: JsonValue, { sent = {}, managedFields = false } = {}): JsonValue {
  const variables = new Map([
    ['rand', 'q7x2'],
    ['ns', 'o-q7x2'],
  ]);
  return normalizeBody(body, { placeholders: new Placeholders(sent, variables), managedFields });
}

describe('normalization', () => {
  test('an object keeps its own values and loses those that vary between runs', () => {
    expect(
      normalised(
        {
          kind: 'Pod',
          metadata: {
            name: 'web-abcde',
            generateName: 'web-',
            namespace: 'o-q7x2',
            uid: uid('a'),
            resourceVersion: '412',
            creationTimestamp: '2026-01-02T03:04:05Z',
            ownerReferences: [{ kind: 'ReplicaSet', uid: uid('b') }],
            managedFields: [],
          },
          status: { message: `pod "web-abcde" (${uid('a')}) is new` },
        },
        { sent: { steps: [{ body: { metadata: { generateName: 'web-' } } }] } },
      ),
    ).toEqual({
      kind: 'Pod',
      metadata: {
        name: 'web-<gen>',
        generateName: 'web-',
        namespace: '${ns}',
        uid: '<uid:1>',
        resourceVersion: '<rv:1>',
        creationTimestamp: '<time>',
        ownerReferences: [{ kind: 'ReplicaSet', uid: '<uid:2>' }],
      },
      status: { message: 'pod "web-<gen>" (<uid:1>) is new' },
    });
  });

  test('a list has any resourceVersion, its items have their own', () => {
    const metadata = { resourceVersion: '9' };
    expect(normalised({ kind: 'PodList', metadata, items: [{ metadata }] })).toEqual({
      kind: 'PodList',
      metadata: { resourceVersion: '<rv>' },
      items: [{ metadata: { resourceVersion: '<rv:1>' } }],
    });
  });

  test('allocated addresses and ports are replaced, those that the scenario sends are not', () => {
    const service = (clusterIP: string, nodePort: number) => ({
      kind: 'Service',
      spec: { clusterIP, clusterIPs: [clusterIP], ports: [{ nodePort }] },
    });
    expect(normalised(service('10.96.3.4', 31_234))).toEqual({
      kind: 'Service',
      spec: { clusterIP: '<ip>', clusterIPs: ['<ip>'], ports: [{ nodePort: '<nodePort>' }] },
    });
    const own = service('10.96.0.77', 30_080);
    expect(normalised(own, { sent: own })).toEqual(own);
    expect(normalised(service('None', 0))).toEqual(service('None', 0));
  });

  test('a table keeps names and types of columns, and ages are replaced', () => {
    expect(
      normalised({
        kind: 'Table',
        columnDefinitions: [
          { name: 'Name', type: 'string', format: 'name', priority: 0, description: 'long' },
          { name: 'Cluster-IP', type: 'string', format: '', priority: 0, description: 'long' },
          { name: 'Age', type: 'string', format: '', priority: 0, description: 'long' },
        ],
        rows: [{ cells: ['a', '10.96.1.2', '3m4s'], object: { metadata: { uid: uid('c') } } }],
      }),
    ).toEqual({
      kind: 'Table',
      columnDefinitions: [
        { name: 'Name', type: 'string', format: 'name', priority: 0 },
        { name: 'Cluster-IP', type: 'string', format: '', priority: 0 },
        { name: 'Age', type: 'string', format: '', priority: 0 },
      ],
      rows: [{ cells: ['a', '<ip>', '<age>'], object: { metadata: { uid: '<uid:1>' } } }],
    });
  });

  test('managed fields are compared where the scenario is about them, in a fixed order', () => {
    const managedFields = [{ manager: 'b', operation: 'Update', time: '2026-01-02T03:04:05Z' }, { manager: 'a' }];
    expect(normalised({ metadata: { managedFields } }, { managedFields: true })).toEqual({
      metadata: { managedFields: [{ manager: 'a' }, { manager: 'b', operation: 'Update', time: '<time>' }] },
    });
  });

  test('a token is compared by its claims and its lifetime', () => {
    const part = (claims: object) => Buffer.from(JSON.stringify(claims)).toString('base64url');
    const token = `${part({ alg: 'RS256' })}.${part({ sub: 'o-q7x2:default', exp: 4600, iat: 1000, jti: 'x' })}.${'s'.repeat(20)}`;
    expect(normalised({ status: { token } })).toEqual({
      status: {
        token: { '<jwt>': { sub: '${ns}:default', exp: '<epoch>', iat: '<epoch>', jti: '<id>', 'exp-iat': 3600 } },
      },
    });
  });
});

test('messages lose the resourceVersions that they name', () => {
  const placeholders = new Placeholders({}, new Map());
  expect(
    [
      'too old resource version: 12 (345)',
      'ResourceVersion in precondition (9) and in record (1)',
      'The resourceVersion for the provided watch is too old',
      'Too large resource version: 99999, current: 87',
    ].map((message) => placeholders.text(message)),
  ).toEqual([
    'too old resource version: <rv> (<rv>)',
    'ResourceVersion in precondition (<rv>) and in record (1)',
    'The resourceVersion for the provided watch is too old',
    'Too large resource version: <rv>, current: <rv>',
  ]);
});
