import { placeholder } from './placeholder.ts';

afterEach(() => {
  for (const name of ['importScripts', 'deferredModules']) Reflect.deleteProperty(globalThis, name);
});

test('loads the deferred script once, when the first export is read', () => {
  const deferredModules = { 0: { one: 1 }, 1: { two: 2 } };
  const importScripts = jest.fn(() => Object.assign(globalThis, { deferredModules }));
  Object.assign(globalThis, { importScripts });
  const a = placeholder('deferred.js', 0);
  const b = placeholder('deferred.js', 1);
  expect(Reflect.get(a, '__esModule')).toBeUndefined();
  expect(importScripts).not.toHaveBeenCalled();
  expect([Reflect.get(a, 'one'), Reflect.get(b, 'two')]).toEqual([1, 2]);
  expect(importScripts.mock.calls).toEqual([['deferred.js']]);
});
