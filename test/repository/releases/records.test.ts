import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import type { Names } from './names.ts';
import { projectNames, promisedProjectNames } from './project-names.ts';
import { addRecord, breaksOf, readRecords, type Offer } from './records.ts';

const offerOf = (names: Names): Offer => ({ names, values: {}, types: {}, json: {}, named: {} });
const first: Names = { 'tool create': ['--name=', '-n=', '--retain'], 'tool list': [] };

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('releases-');
  addRecord(directory, '1.0.0', offerOf(first));
});

const breaks = (names: Names): readonly string[] => breaksOf(readRecords(directory), offerOf(names));

test.each<[string, Names, string]>([
  ['a command', { 'tool create': ['--name=', '-n=', '--retain'] }, 'tool list is gone'],
  ['a flag', { ...first, 'tool create': ['--name=', '-n='] }, 'tool create: --retain is gone'],
  ['a short flag', { ...first, 'tool create': ['--name=', '--retain'] }, 'tool create: -n= is gone'],
  ['a switch', { ...first, 'tool create': ['--name=', '-n=', '--retain='] }, 'tool create: --retain is gone'],
])('%s cannot be removed', (_, names, message) => {
  expect(breaks(names)).toEqual([`${message} (breaks 1.0.0)`]);
});

test('a flag can move to the parent command, and new names are free', () => {
  expect(breaks({ tool: ['--name=', '-n='], 'tool create': ['--retain', '--wait'], 'tool list': [] })).toEqual([]);
});

test('a release adds its new names, and those of all releases are checked', () => {
  const second = { ...first, 'tool list': ['--output='] };
  addRecord(directory, '1.1.0', offerOf(second));
  expect(readRecords(directory).get('1.1.0')?.names).toEqual({ 'tool list': ['--output='] });
  expect(breaks({ 'tool list': [] })).toEqual([
    'tool create is gone (breaks 1.0.0)',
    'tool list: --output= is gone (breaks 1.1.0)',
  ]);
});

test('a version can be recorded again only with the same offer', () => {
  addRecord(directory, '1.0.0', offerOf(first));
  expect(() => addRecord(directory, '1.0.0', offerOf({ ...first, more: [] }))).toThrow('already recorded');
  expect(() => addRecord(directory, 'minor', offerOf(first))).toThrow('is not a version');
});

test.each<[string, (file: string) => void]>([
  ['edited', (file) => writeFileSync(file, readFileSync(file, 'utf8').replace(',"--retain"', ''))],
  ['removed', (file) => rmSync(file)],
  ['added', (file) => writeFileSync(file.replace('1.0.0.json', '9.0.0.json'), readFileSync(file))],
])('a record that was %s by hand is an error', (_, change) => {
  change(path.join(directory, '1.0.0.json'));
  expect(() => readRecords(directory)).toThrow('is not as "make release" wrote it');
});

test('Make targets, exports of the package and documented variables cannot be removed', () => {
  const root = path.join(directory, 'project');
  for (const name of ['cmd', 'pkg', 'deploy', 'docs']) mkdirSync(path.join(root, name), { recursive: true });
  const write = (file: string, text: string): void => writeFileSync(path.join(root, file), text);
  write('Makefile', 'RUN := run\n.PHONY: up cut\nup: ## Start\n\t$(RUN) $(WORKERS) $(PORT)\ncut: up\n');
  write('package.json', '{"exports": {".": "a.js", "./testing": "b.js"}}');
  write('cmd/main.ts', 'use(env.COXSWAIN_OFFLINE, env.COXSWAIN_INTERNAL);');
  write('docs/cli.md', 'Set `COXSWAIN_OFFLINE`.');
  addRecord(directory, '1.1.0', offerOf(promisedProjectNames(root)));

  write('Makefile', '.PHONY: up cut\nup: ## Start (PORT)\n\trun\n');
  write('package.json', '{"exports": {".": "a.js"}}');
  write('cmd/main.ts', '');
  expect(breaks({ ...first, ...projectNames(root) })).toEqual([
    'make-targets: cut is gone (breaks 1.1.0)',
    'make-variables: WORKERS is gone (breaks 1.1.0)',
    'package-exports: ./testing is gone (breaks 1.1.0)',
    'environment: COXSWAIN_OFFLINE is gone (breaks 1.1.0)',
  ]);
});
