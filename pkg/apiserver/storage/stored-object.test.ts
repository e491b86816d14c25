import type { JsonObject } from '../../base/json.ts';
import { StoredObject } from './stored-object.ts';

const key = { namespace: 'a', name: 'x' };

test('resourceVersion is at its place in the metadata, even when all stored fields come before it', () => {
  const text = (metadata: Record<string, string>): string =>
    new StoredObject(key, { kind: 'ConfigMap', apiVersion: 'v1', metadata }, 7).json.toString();
  const around = (metadata: string): string => `{"kind":"ConfigMap","apiVersion":"v1","metadata":{${metadata}}}`;
  expect(text({ name: 'x', namespace: 'a', uid: 'u', creationTimestamp: 't' })).toBe(
    around('"name":"x","namespace":"a","uid":"u","resourceVersion":"7","creationTimestamp":"t"'),
  );
  expect(text({ name: 'x' })).toBe(around('"name":"x","resourceVersion":"7"'));
  expect(text({})).toBe(around('"resourceVersion":"7"'));
  expect(text({ name: 'x', resourceVersion: '3', generation: '1' })).toBe(
    around('"name":"x","resourceVersion":"7","generation":"1"'),
  );
});

test('kind, apiVersion and metadata come first, and the argument is not changed', () => {
  const given = { spec: { a: 1 }, metadata: { name: 'x' }, apiVersion: 'v1', kind: 'Pod' };
  expect(Object.keys(new StoredObject(key, given, 7).object)).toEqual(['kind', 'apiVersion', 'metadata', 'spec']);
  expect(given.metadata).toEqual({ name: 'x' });
});

test('a custom object keeps a field called __proto__', () => {
  const object = JSON.parse('{"kind":"Box","metadata":{"name":"a"},"__proto__":{"size":1}}') as JsonObject;
  expect(Object.keys(new StoredObject({ namespace: '', name: 'a' }, object, 5).object)).toContain('__proto__');
});
