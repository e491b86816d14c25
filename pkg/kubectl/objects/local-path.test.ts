import { resolveLocalPath } from './local-path.ts';

test.each([
  ['C:\\Users\\a b', '.\\app\\..\\base', 'C:/Users/a b/base'],
  ['C:\\Users', 'd:\\app/base\\', 'd:/app/base'],
  ['C:\\Users', '\\app', 'C:/app'],
  ['C:\\', '..\\..', 'C:/'],
  ['C:\\Users', '\\\\server\\share\\..\\app', '//server/share/app'],
  ['\\\\server\\share\\app', '../base', '//server/share/base'],
])('on Windows in %s, %s is %s', (directory, path, expected) => {
  expect(resolveLocalPath({ hasWindowsPaths: true }, directory, path)).toBe(expected);
});

test.each([
  ['a\\b', '/work/a\\b'],
  ['c:/app', '/work/c:/app'],
  ['//a/b/../../c', '/c'],
])('elsewhere, %s is %s', (path, expected) => {
  expect(resolveLocalPath({}, '/work', path)).toBe(expected);
});
