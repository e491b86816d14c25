import * as fc from 'fast-check';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { parseJson } from '../decode/json-text.ts';
import { applyJsonPatch, strictJsonPatch } from './json-patch.ts';
import { applyMergePatch, mergePatchBetween } from './merge-patch.ts';
import { typeMismatch } from './type-mismatch.ts';
import { applyStrategicMergePatch } from './strategic-merge.ts';
import { sameJson } from '../../base/same-json.ts';

const pod = 'io.k8s.api.core.v1.Pod';
const leaf = fc.oneof(fc.string(), fc.integer(), fc.boolean());
const name = fc.constantFrom('a', 'b', 'c', '__proto__', 'constructor', 'a/b', 'x~y');
const { document } = fc.letrec<{ document: JsonObject; value: JsonValue }>((tie) => ({
  value: fc.oneof({ maxDepth: 3 }, leaf, fc.array(leaf, { maxLength: 3 }), tie('document')),
  document: fc.array(fc.tuple(name, tie('value')), { maxLength: 4 }).map((entries) => Object.fromEntries(entries)),
}));

describe('merge patch', () => {
  test('the patch between two documents turns one into the other, and applying it again changes nothing', async () => {
    await fc.assert(
      fc.property(document, document, (source, target) => {
        const patch = mergePatchBetween(source, target);
        const once = applyMergePatch(source, patch);
        expect(sameJson(once, target)).toBe(true);
        expect(sameJson(applyMergePatch(once, patch), once)).toBe(true);
      }),
    );
  });

  test('never changes a prototype', () => {
    const hostile = JSON.parse('{"__proto__":{"polluted":true},"a":{"__proto__":{"polluted":true}}}') as JsonObject;
    const result = applyMergePatch({ a: {} }, hostile);
    expect(({} as Record<string, unknown>)['polluted']).toBeUndefined();
    expect(Object.getPrototypeOf(result)).toBe(Object.prototype);
    expect(Object.hasOwn(result, '__proto__')).toBe(true);
  });
});

describe('JSON patch', () => {
  test('an added field can be tested, and is absent after its removal', async () => {
    await fc.assert(
      fc.property(document, name, leaf, (source, key, value) => {
        const pointer = `/${key.replaceAll('~', '~0').replaceAll('/', '~1')}`;
        const added = applyJsonPatch(source, [
          { op: 'add', path: pointer, value },
          { op: 'test', path: pointer, value },
        ]);
        expect(Object.hasOwn(added, key)).toBe(true);
        expect(Object.hasOwn(applyJsonPatch(added, [{ op: 'remove', path: pointer }]), key)).toBe(false);
      }),
    );
  });

  test('lists: append, insert, negative index, out of range', () => {
    const source = { list: [1, 2, 3] };
    expect(applyJsonPatch(source, [{ op: 'add', path: '/list/-', value: 4 }])).toEqual({ list: [1, 2, 3, 4] });
    expect(applyJsonPatch(source, [{ op: 'add', path: '/list/1', value: 9 }])).toEqual({ list: [1, 9, 2, 3] });
    expect(applyJsonPatch(source, [{ op: 'remove', path: '/list/-1' }])).toEqual({ list: [1, 2] });
    expect(() => applyJsonPatch(source, [{ op: 'remove', path: '/list/3' }])).toThrow(
      expect.objectContaining({ code: 'invalid' }) as Error,
    );
    expect(source).toEqual({ list: [1, 2, 3] });
  });

  test.each<readonly [JsonValue, string]>([
    [{ op: 'add' }, 'object into Go value of type []handlers.jsonPatchOp'],
    [[{ op: 'remove', path: '/none' }, 1], 'number into Go value of type handlers.jsonPatchOp'],
    [[{ op: 5, path: '/a' }], 'number into Go struct field jsonPatchOp.op of type string'],
  ])('a patch that is not a list of operations is rejected before anything is applied: %j', (patch, what) => {
    expect(() => applyJsonPatch({}, patch)).toThrow(`error decoding patch: json: cannot unmarshal ${what}`);
  });

  test('an absent value is null to test and copy', () => {
    expect(
      applyJsonPatch({ a: {} }, [
        { op: 'test', path: '/a/b', value: null },
        { op: 'copy', from: '/a/b', path: '/a/c' },
      ]),
    ).toEqual({ a: { c: null } });
    expect(() => applyJsonPatch({ a: 1 }, [{ op: 'test', path: '/a', value: null }])).toThrow('failed');
  });

  test('unknown and repeated fields of an operation are reported', () => {
    expect(
      strictJsonPatch(parseJson('[{"op":"add","op":"add","path":"/a","value":{"x":1,"x":2}},{"op":"remove","why":1}]')),
    ).toEqual([
      'json patch duplicate field "[0].op"',
      'json patch duplicate field "[0].value.x"',
      'json patch unknown field "[1].why"',
    ]);
  });
});

describe('strategic merge patch', () => {
  const source: JsonObject = {
    metadata: { name: 'p', finalizers: ['a/1', 'a/2'] },
    spec: {
      containers: [
        { name: 'a', image: '1', args: ['x'] },
        { name: 'b', image: '2' },
      ],
    },
  };

  test('merges lists by key, replaces atomic lists', () => {
    const patch = {
      spec: {
        containers: [
          { name: 'a', args: ['y'] },
          { name: 'c', image: '3' },
        ],
      },
    };
    expect(applyStrategicMergePatch(source, patch, pod)['spec']).toEqual({
      containers: [
        { name: 'a', image: '1', args: ['y'] },
        { name: 'c', image: '3' },
        { name: 'b', image: '2' },
      ],
    });
  });

  test.each<readonly [string, JsonValue, JsonValue]>([
    [
      '$patch delete of an item',
      { spec: { containers: [{ name: 'b', $patch: 'delete' }] } },
      { containers: [{ name: 'a', image: '1', args: ['x'] }] },
    ],
    [
      '$patch replace of a list',
      { spec: { containers: [{ name: 'z', image: '9' }, { $patch: 'replace' }] } },
      { containers: [{ name: 'z', image: '9' }] },
    ],
    ['$patch replace of an object', { spec: { $patch: 'replace', nodeName: 'n' } }, { nodeName: 'n' }],
    [
      '$setElementOrder',
      { spec: { '$setElementOrder/containers': [{ name: 'b' }, { name: 'a' }] } },
      {
        containers: [
          { name: 'b', image: '2' },
          { name: 'a', image: '1', args: ['x'] },
        ],
      },
    ],
    ['$retainKeys', { spec: { $retainKeys: ['nodeName'], nodeName: 'n' } }, { nodeName: 'n' }],
  ])('%s', (_, patch, spec) => {
    expect(applyStrategicMergePatch(source, patch, pod)['spec']).toEqual(spec);
  });

  test.each<readonly [string, JsonValue, JsonValue]>([
    [
      'a new part with $patch has nothing to act on',
      {
        spec: {
          nodeSelector: { $patch: 'replace', a: 'b' },
          affinity: { nodeAffinity: { $patch: 'delete' }, podAffinity: null },
        },
      },
      { containers: source['spec'] && (source['spec'] as JsonObject)['containers'], affinity: {} },
    ],
    [
      'a list that is replaced keeps orders as fields',
      { spec: { $patch: 'replace', tolerations: [{ $patch: 'delete', key: 'k' }] } },
      { tolerations: [{ $patch: 'delete', key: 'k' }] },
    ],
    [
      'so does a new item',
      {
        spec: {
          $setElementOrder: 1,
          containers: [{ name: 'c', env: [{ name: 'e', $patch: 'delete' }] }, { $patch: 'replace' }],
        },
      },
      { $setElementOrder: 1, containers: [{ name: 'c', env: [{ name: 'e', $patch: 'delete' }] }] },
    ],
  ])('%s', (_, patch, spec) => {
    expect(applyStrategicMergePatch(source, patch, pod)['spec']).toEqual(spec);
  });

  test('$deleteFromPrimitiveList', () => {
    expect(
      applyStrategicMergePatch(source, { metadata: { '$deleteFromPrimitiveList/finalizers': ['a/1'] } }, pod)[
        'metadata'
      ],
    ).toEqual({ name: 'p', finalizers: ['a/2'] });
    expect(
      applyStrategicMergePatch(source, { metadata: { '$deleteFromPrimitiveList/finalizers': null } }, pod)['metadata'],
    ).toEqual({ name: 'p' });
    expect(() =>
      applyStrategicMergePatch(source, { spec: { '$deleteFromPrimitiveList/containers': ['a'] } }, pod),
    ).toThrow('list element types are not identical');
  });

  test('applying twice changes nothing more', async () => {
    const item = fc.record({ name: fc.constantFrom('a', 'b', 'c', 'd'), image: fc.constantFrom('1', '2') });
    const list = fc.uniqueArray(item, { selector: (container) => container.name, maxLength: 4 });
    await fc.assert(
      fc.property(list, list, (server, change) => {
        const patch = { spec: { containers: change } };
        const once = applyStrategicMergePatch({ spec: { containers: server } }, patch, pod);
        expect(applyStrategicMergePatch(once, patch, pod)).toEqual(once);
      }),
    );
  });

  test.each<readonly [string, JsonValue, string]>([
    [
      'a list of texts where there are objects',
      { spec: { containers: ['x'] } },
      'list element types are not identical: [[map[args:[x] image:1 name:a] map[image:2 name:b]] [x]]',
    ],
    [
      'an order that is no list',
      { spec: { '$setElementOrder/containers': 'x' } },
      'expected a []interface {}, but received a string',
    ],
    [
      'an order without a name',
      { metadata: { $deleteFromPrimitiveList: ['x'] } },
      'invalid patch format of primitive list',
    ],
  ])('rejected: %s', (_, patch, message) => {
    expect(() => applyStrategicMergePatch(source, patch, pod)).toThrow(message);
  });

  test.each<readonly [JsonObject, string | undefined]>([
    [
      { spec: { hostNetwork: true, terminationGracePeriodSeconds: 5, nodeSelector: { a: 'b' }, tolerations: null } },
      undefined,
    ],
    [{ spec: { containers: 'x' } }, 'cannot restore slice from string'],
    [{ spec: { nodeSelector: ['x'] } }, 'cannot restore map from slice'],
    [{ spec: 5 }, 'cannot restore struct from: int64'],
    [{ spec: { nodeSelector: { a: 1 } } }, 'cannot convert int64 to string'],
    [{ spec: { priority: '1' } }, 'unrecognized type: int32'],
    [{ spec: { priority: 1.5 } }, 'cannot convert float64 to int32'],
    [{ spec: { containers: [{ name: 'c', tty: 'no' }] } }, 'unrecognized type: bool'],
  ])("type mismatches are reported with upstream's message: %j", (object, message) => {
    expect(typeMismatch(pod, object)).toBe(message);
  });

  test('invalid base64 is a type mismatch for a bytes field', () => {
    expect(typeMismatch('io.k8s.api.core.v1.Secret', { data: { a: 'MQ==', b: '***' } })).toBe(
      'error decoding from json: illegal base64 data at input byte 0',
    );
  });

  test('an item without its key is rejected', () => {
    expect(() => applyStrategicMergePatch(source, { spec: { containers: [{ image: 'x' }] } }, pod)).toThrow(
      'map: map[image:x] does not contain declared merge key: name',
    );
  });
});
