import { allowedDuplicateNames } from './allowed-duplicate-names.ts';
import { duplicateNames } from './duplicate-names.ts';
import { readSources, type SourceFile } from './source-tree.ts';

const found = duplicateNames(readSources());
const allowed = new Map(
  allowedDuplicateNames
    .flatMap(({ names }) => names.split(/\s+/).filter((row) => row !== ''))
    .map((row) => row.split(':'))
    .map(([name = '', files = '2']) => [name, Number(files)]),
);

test('related packages do not export the same name', () => {
  const added = [...found].filter(([name, files]) => files.length > (allowed.get(name) ?? 1));
  expect(
    added.map(([name, files]) => `${name} is exported by ${files.join(' and ')}: share the code, or rename one`),
  ).toEqual([]);
});

test('the list of allowed duplicates has no stale entries', () => {
  const gone = [...allowed].filter(([name, files]) => (found.get(name)?.length ?? 1) < files);
  expect(gone.map(([name]) => `${name}: now in ${found.get(name)?.length ?? 1}, update the list`)).toEqual([]);
});

const source = (file: string, text: string): SourceFile => ({ file, text, imports: [], packages: [] });

test('ignores tables of kinds and commands, entry points and UI components', () => {
  const names = duplicateNames([
    source('pkg/api/kinds/core/pod.ts', 'export const pod = 1;\nexport function podErrors() {}\n'),
    source('pkg/api/pod.ts', 'export const pod = 2;\nexport type podErrors = string;\n'),
    source('pkg/api/pod.test.ts', 'export const pod = 3;\n'),
    source('pkg/tools/dashboard/view/clock.tsx', 'export function Clock() {}\n'),
    source('pkg/tools/dashboard/model/clock.ts', 'export interface Clock {}\n'),
    source('cmd/a/main.ts', 'export async function main() {}\nexport class Place {}\n'),
    source('cmd/a/place.ts', 'export async function main() {}\nexport interface Place {}\n'),
  ]);
  expect([...names]).toEqual([
    ['podErrors', ['pkg/api/kinds/core/pod.ts', 'pkg/api/pod.ts']],
    ['Place', ['cmd/a/main.ts', 'cmd/a/place.ts']],
  ]);
});

test('reports a duplicate only if one package imports the other', () => {
  const place = 'export interface Place {}\n';
  const [dns, scheduler, base] = ['pkg/addons/dns/place.ts', 'pkg/scheduler/place.ts', 'pkg/base/place.ts'] as const;
  expect([...duplicateNames([source(dns, place), source(scheduler, place)])]).toEqual([]);
  expect([...duplicateNames([{ ...source(dns, place), imports: [base] }, source(base, place)])]).toEqual([
    ['Place', [dns, base]],
  ]);
});
