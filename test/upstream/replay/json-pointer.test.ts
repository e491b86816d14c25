import { valueAt, without, withSorted } from './json-pointer.ts';

const pod = {
  metadata: { annotations: { 'a/b': '1' }, uid: 'x' },
  conditions: [
    { type: 'Ready', status: 'True' },
    { type: 'Initialized', status: 'False' },
  ],
};

test('values are found by name, by index and by a field of an element', () => {
  expect(
    [
      '/metadata/annotations/a~1b',
      '/conditions/1/status',
      '/conditions/-1/type',
      '/conditions/type=Ready/status',
      '/conditions/name',
      '/metadata/uid/length',
      '',
    ].map((pointer) => valueAt(pod, pointer)),
  ).toEqual(['1', 'False', 'Initialized', 'True', undefined, undefined, pod]);
});

test('ignored values are removed from objects and masked in lists', () => {
  expect(without(pod, ['/metadata/annotations', '/conditions/*/status', '/absent/x'])).toEqual({
    metadata: { uid: 'x' },
    conditions: [{ type: 'Ready' }, { type: 'Initialized' }],
  });
  expect(without(pod, ['/conditions/0', '/**/uid'])).toEqual({
    metadata: { annotations: { 'a/b': '1' } },
    conditions: ['<ignored>', { type: 'Initialized', status: 'False' }],
  });
});

test('unordered lists are sorted in a copy', () => {
  const value = { items: ['b', 'a'], other: ['b', 'a'] };
  expect(withSorted(value, ['/items'])).toEqual({ items: ['a', 'b'], other: ['b', 'a'] });
  expect(value.items).toEqual(['b', 'a']);
});
