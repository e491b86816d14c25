import { allowedDoubleNames } from './allowed-double-names.ts';
import { doubleNames } from './double-names.ts';
import { readSources, type SourceFile } from './source-tree.ts';

const found = doubleNames(readSources());
const allowed = new Map(
  allowedDoubleNames
    .flatMap(({ names }) => names.split(/\s+/).filter((row) => row !== ''))
    .map((row) => row.split(':'))
    .map(([name = '', files = '2']) => [name, Number(files)]),
);

test('one name stands for one thing', () => {
  const added = [...found].filter(([name, files]) => files.length > (allowed.get(name) ?? 1));
  expect(
    added.map(
      ([name, files]) =>
        `${name} is exported by ${files.join(' and ')}: import it if it is the same, find another name if it is not`,
    ),
  ).toEqual([]);
});

test('the list of allowed names has none that is exported less often', () => {
  const gone = [...allowed].filter(([name, files]) => (found.get(name)?.length ?? 1) < files);
  expect(gone.map(([name]) => `${name}: now in ${found.get(name)?.length ?? 1}, correct the list`)).toEqual([]);
});

const source = (file: string, text: string): SourceFile => ({ file, text, imports: [], packages: [] });

test('names of kinds and commands in their tables, what each program has and parts of pages do not count', () => {
  const names = doubleNames([
    source('pkg/api/kinds/core/pod.ts', 'export const pod = 1;\nexport function podErrors() {}\n'),
    source('pkg/api/pod.ts', 'export const pod = 2;\nexport type podErrors = string;\n'),
    source('pkg/api/pod.test.ts', 'export const pod = 3;\n'),
    source('pkg/dashboard/view/clock.tsx', 'export function Clock() {}\n'),
    source('pkg/dashboard/model/clock.ts', 'export interface Clock {}\n'),
    source('cmd/a/main.ts', 'export async function main() {}\nexport class Place {}\n'),
    source('cmd/a/place.ts', 'export async function main() {}\nexport interface Place {}\n'),
  ]);
  expect([...names]).toEqual([
    ['podErrors', ['pkg/api/kinds/core/pod.ts', 'pkg/api/pod.ts']],
    ['Place', ['cmd/a/main.ts', 'cmd/a/place.ts']],
  ]);
});

test('names count where one room may import the other, and not where nobody meets both', () => {
  const place = 'export interface Place {}\n';
  const [dns, scheduler, base] = ['pkg/addons/dns/place.ts', 'pkg/scheduler/place.ts', 'pkg/base/place.ts'] as const;
  expect([...doubleNames([source(dns, place), source(scheduler, place)])]).toEqual([]);
  expect([...doubleNames([source(dns, place), source(base, place)])]).toEqual([['Place', [dns, base]]]);
});
