/** The names that the Makefile, package.json and the environment offer. */
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import type { Names } from './names.ts';

const matches = (text: string, pattern: RegExp): readonly string[] => [
  ...new Set([...text.matchAll(pattern)].map((match) => match[1] ?? '')),
];

const makeTargets = (makefile: string): readonly string[] =>
  matches(makefile.replace(/\\\n/g, ' '), /^([a-z][a-z0-9_ -]*):(?!=)/gm).flatMap((rule) => rule.trim().split(/ +/));

/** Returns the variables that the Makefile reads, and does not set. */
function makeVariables(makefile: string): readonly string[] {
  const own = matches(makefile, /^(?:export )?([A-Z_]+) *[:+]?=/gm);
  const read = matches(makefile, /(?:\$\(|\$\(call \w+,)([A-Z][A-Z_]+)[),]/g);
  return read.filter((name) => !own.includes(name) && !name.startsWith('MAKE'));
}

/** Returns the variables `COXSWAIN_*` that the files below some directories mention. */
function variablesIn(root: string, directories: readonly string[], isRead: (file: string) => boolean): Set<string> {
  const files = directories
    .flatMap((directory) => readdirSync(path.join(root, directory), { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile() && isRead(entry.name));
  return new Set(
    files.flatMap((file) => matches(readFileSync(path.join(file.parentPath, file.name), 'utf8'), /(COXSWAIN_\w+)/g)),
  );
}

/** Returns the names that work. */
export function projectNames(root: string): Names {
  const makefile = readFileSync(path.join(root, 'Makefile'), 'utf8');
  const manifest = JSON.parse(readFileSync(path.join(root, 'package.json'), 'utf8')) as Record<string, object>;
  // A target's script can read a variable from the environment. The target's help then lists it.
  const inHelp = matches(makefile, /:.*## (.*)/g).flatMap((help) => matches(help, /\b([A-Z][A-Z_]+)\b/g));
  const isSource = (file: string): boolean => /\.([cm]js|sh|ts)$/.test(file) && !file.endsWith('.test.ts');
  return {
    'make-targets': makeTargets(makefile),
    'make-variables': [...makeVariables(makefile), ...inHelp],
    'package-commands': Object.keys(manifest['bin'] ?? {}),
    'package-exports': Object.keys(manifest['exports'] ?? {}),
    'package-scripts': Object.keys(manifest['scripts'] ?? {}),
    environment: [...variablesIn(root, ['cmd', 'pkg', 'deploy'], isSource)].sort(),
  };
}

/** Returns the names that a release promises. Variables that the manual does not mention are internal. */
export function promisedProjectNames(root: string): Names {
  const names = projectNames(root);
  const documented = variablesIn(root, ['docs'], (file) => file.endsWith('.md'));
  return {
    ...names,
    'make-variables': makeVariables(readFileSync(path.join(root, 'Makefile'), 'utf8')),
    environment: (names['environment'] ?? []).filter((name) => documented.has(name)),
  };
}
