import { placeholder } from './placeholder.ts';

afterEach(() => {
  for (const name of ['importScripts', 'deferredModules']) Reflect.deleteProperty(globalThis, name);
});

test('loads the deferred script once, when the first export is read', () => {
  const deferredModules = { a: { one: 1 }, b: { two: 2 } };
  const importScripts = jest.fn(() => Object.assign(globalThis, { deferredModules }));
  Object.assign(globalThis, { importScripts });
  const [a, b] = [placeholder('deferred.js', 'a'), placeholder('deferred.js', 'b')];
  expect(Reflect.get(a, '__esModule')).toBeUndefined();
  expect(importScripts).not.toHaveBeenCalled();
  expect([Reflect.get(a, 'one'), Reflect.get(b, 'two')]).toEqual([1, 2]);
  expect(importScripts.mock.calls).toEqual([['deferred.js']]);
});
