import { readFileSync } from 'node:fs';
import path from 'node:path';
import { root } from './source-tree.ts';

interface LockedPackage {
  readonly resolved?: string;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

const { packages } = JSON.parse(readFileSync(path.join(root, 'package-lock.json'), 'utf8')) as {
  readonly packages: Readonly<Record<string, LockedPackage>>;
};
const locked = Object.entries(packages).filter(([directory]) => directory !== '');

// npm replaces this host with the user's registry. Without a URL, it first downloads each package's version list.
test('the lock file has a URL at the public registry for each package', () => {
  const others = locked.filter(([, { resolved }]) => !resolved?.startsWith('https://registry.npmjs.org/'));
  expect(others.map(([directory]) => directory)).toEqual([]);
});

test('the lock file has the optional packages of every platform', () => {
  const names = new Set(locked.map(([directory]) => directory.split('node_modules/').at(-1)));
  const optional = locked.flatMap(([, entry]) => Object.keys(entry.optionalDependencies ?? {}));
  expect(optional).toContain('@esbuild/win32-x64');
  expect(optional.filter((name) => !names.has(name))).toEqual([]);
});
