// coverage.ts [PACKAGE...]   Runs the unit tests and prints their line coverage by package, such as pkg/etcd/raft.
// With packages, it runs and reports only those. Files that no test loads count as uncovered.
import { spawnSync } from 'node:child_process';
import { readFileSync, rmSync } from 'node:fs';
import path from 'node:path';

interface Lines {
  readonly total: number;
  readonly covered: number;
}

const directory = '.cache/coverage';
const packages = process.argv.slice(2).map((name) => name.replace(/\/+$/, ''));
const sources = [
  ...(packages.length > 0 ? packages : ['pkg', 'cmd']).map((name) => `${name}/**/*.ts`),
  '!**/*.{test,contract,fixture,d}.ts',
  '!**/{testing,testdata,generated}/**',
];

function byPackage(): ReadonlyMap<string, Lines> {
  const { total, ...files } = JSON.parse(readFileSync(`${directory}/coverage-summary.json`, 'utf8')) as Readonly<
    Record<string, { readonly lines: Lines }>
  >;
  const sums = new Map<string, Lines>();
  for (const [file, { lines }] of Object.entries(files).sort(([a], [b]) => a.localeCompare(b))) {
    const name = path.relative('.', path.dirname(file)).split(path.sep).slice(0, 2).join('/');
    const sum = sums.get(name) ?? { total: 0, covered: 0 };
    sums.set(name, { total: sum.total + lines.total, covered: sum.covered + lines.covered });
  }
  return total === undefined ? sums : sums.set('total', total.lines);
}

rmSync(directory, { recursive: true, force: true });
const { status } = spawnSync(
  process.execPath,
  [
    'node_modules/jest/bin/jest.js',
    ...packages.map((name) => `${name}/`),
    ...['--selectProjects', 'unit', '--coverage', `--coverageDirectory=${directory}`],
    ...['json-summary', 'lcovonly'].map((reporter) => `--coverageReporters=${reporter}`),
    ...sources.map((pattern) => `--collectCoverageFrom=${pattern}`),
  ],
  { stdio: 'inherit' },
);
for (const [name, { total, covered }] of byPackage()) {
  const percent = total === 0 ? '-' : ((100 * covered) / total).toFixed(1);
  process.stdout.write(`${name.padEnd(32)}${percent.padStart(6)} %${String(covered).padStart(8)} of ${total} lines\n`);
}
process.exitCode = status ?? 1;
