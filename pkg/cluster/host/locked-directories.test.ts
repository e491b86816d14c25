import { chmodSync, chownSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { linux, rootUser, testWith } from '../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { hasLockedDirectory } from './locked-directories.ts';

let tree: string;
let inner: string;

beforeEach(() => {
  tree = temporaryDirectory('locked-');
  inner = path.join(tree, 'snapshots/5/work');
  mkdirSync(inner, { recursive: true });
});

testWith(linux)('read-only files, and links to locked directories, do not lock a tree', () => {
  writeFileSync(path.join(inner, 'file'), '', { mode: 0 });
  symlinkSync('/proc', path.join(inner, 'link'));
  expect(hasLockedDirectory(tree)).toBe(false);
  expect(hasLockedDirectory(path.join(inner, 'link'))).toBe(false);
});

testWith(linux).each(['000', '555', '300'])('a directory with the mode %s locks a tree', (mode) => {
  chmodSync(inner, mode);
  const isLocked = hasLockedDirectory(tree);
  chmodSync(inner, 0o700);
  expect(isLocked).toBe(true);
});

testWith(rootUser)("another user's directory locks a tree", () => {
  chownSync(inner, 100_999, 100_999);
  expect(hasLockedDirectory(tree)).toBe(true);
});
