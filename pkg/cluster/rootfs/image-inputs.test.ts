import { linkSync, mkdirSync, renameSync, rmSync, statSync } from 'node:fs';
import { symlinkSync, utimesSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { resolveInRoot } from '../../base/files/resolve-in-root.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { fingerprint } from './fingerprint.ts';
import { nginxTags } from './workload-images.ts';

let directory = '';
beforeEach(() => {
  directory = temporaryDirectory('image-inputs-');
  mkdirSync(path.join(directory, 'usr/lib'), { recursive: true });
});

test('a fingerprint changes when a file is written or replaced, but not when it gets a hard link', () => {
  const [file, other] = [path.join(directory, 'usr/lib/file'), path.join(directory, 'other')];
  const current = (): string => fingerprint([path.join(directory, 'usr'), path.join(directory, 'missing')]);
  writeFileSync(file, 'one');
  utimesSync(file, 1000, 1000);
  const first = current();
  linkSync(file, other);
  expect(current()).toBe(first);
  rmSync(other);
  expect(current()).toBe(first);
  writeFileSync(other, 'two');
  utimesSync(other, statSync(file).atime, statSync(file).mtime);
  renameSync(other, file);
  const second = current();
  expect(second).not.toBe(first);
  writeFileSync(file, 'six');
  expect(current()).not.toBe(second);
});

test('resolveInRoot follows absolute and relative links without leaving the root', () => {
  symlinkSync('usr/lib', path.join(directory, 'lib'));
  symlinkSync('/lib/libc.so.6', path.join(directory, 'usr/absolute'));
  symlinkSync('../../../../etc/passwd', path.join(directory, 'usr/up'));
  expect(['usr/absolute', 'usr/up'].map((name) => resolveInRoot(directory, name))).toEqual([
    path.join(directory, 'usr/lib/libc.so.6'),
    path.join(directory, 'etc/passwd'),
  ]);
});

test('the nginx aliases of an unavailable Debian release go to the next release', () => {
  expect(nginxTags(() => true).get('bookworm')).toEqual(['1.16.0', '1.16.1']);
  expect(Object.fromEntries(nginxTags((suite) => suite !== 'bullseye'))).toEqual({
    bookworm: ['1.14.2', '1.14', '1.15.12', '1.16.0', '1.16.1'],
    trixie: ['latest'],
  });
});
