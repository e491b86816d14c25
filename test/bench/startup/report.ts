import { median } from '../../support/median.ts';
import type { ProgramUsage } from './meter.ts';

/** The values of one round, by their description. */
export type Figures = Readonly<Record<string, number>>;

export function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function printRow(name: string, cells: readonly string[]): void {
  print(`${name.padEnd(32)}${cells.map((cell) => ` ${cell}`.padStart(22)).join('')}`);
}

export function printPrograms(programs: readonly ProgramUsage[]): void {
  const printSum = (name: string, rows: readonly ProgramUsage[]): void => {
    const sum = (key: 'count' | 'pssMb' | 'cpuSeconds'): number => rows.reduce((total, row) => total + row[key], 0);
    printRow(name, [String(sum('count')), sum('pssMb').toFixed(1), sum('cpuSeconds').toFixed(2)]);
  };
  printRow('program', ['processes', 'PSS, MB', 'CPU time, s']);
  for (const row of [...programs].sort((a, b) => b.pssMb - a.pssMb)) printSum(row.name, [row]);
  const nodeJs = programs.filter(({ isNodeJs }) => isNodeJs);
  printSum('Node.js', nodeJs);
  printSum('everything', programs);
}

/** Prints the most frequent requests in the API server's metrics. */
export function printRequests(metrics: string): void {
  const counts = new Map<string, number>();
  for (const [, labels = '', count] of metrics.matchAll(/^apiserver_request_total\{(.*)\} (\d+)/gm)) {
    const label = (name: string): string => new RegExp(`\\b${name}="([^"]*)"`).exec(labels)?.[1] ?? '';
    const key = ['verb', 'resource', 'subresource', 'code'].map(label).filter(Boolean).join(' ');
    counts.set(key, (counts.get(key) ?? 0) + Number(count));
  }
  print(`${[...counts.values()].reduce((sum, count) => sum + count, 0)} requests, without open watches`);
  for (const [key, count] of [...counts].sort((a, b) => b[1] - a[1]))
    if (count >= 3) print(`${String(count).padStart(6)} ${key}`);
}

function medianAndRange(values: readonly number[]): string {
  if (values.length === 0) return '';
  const range = values.length > 1 ? ` (${Math.min(...values).toFixed(1)}-${Math.max(...values).toFixed(1)})` : '';
  return `${median(values).toFixed(2)}${range}`;
}

/** Returns the median of a figure's ratios within each round, which a change of the host's speed affects least. */
export function medianRatio(name: string, rounds: readonly Figures[], baseline: readonly Figures[]): number {
  const ratios = rounds.map((figures, round) => (figures[name] ?? NaN) / (baseline[round]?.[name] ?? NaN));
  return median(ratios.filter((ratio) => Number.isFinite(ratio)));
}

/** Prints the median and range of each figure. Each later side is followed by the first side's ratio to it. */
export function printFigures(results: ReadonlyMap<string, readonly Figures[]>): void {
  const [firstName = '', ...otherNames] = results.keys();
  print('');
  printRow('', [firstName, ...otherNames.flatMap((name) => [name, 'ratio'])]);
  const [first = [], ...others] = results.values();
  for (const name of Object.keys(first[0] ?? {})) {
    const summary = (rounds: readonly Figures[]): string =>
      medianAndRange(rounds.flatMap((figures) => figures[name] ?? []));
    const otherCells = others.flatMap((rounds) => {
      const ratio = medianRatio(name, first, rounds);
      return [summary(rounds), Number.isNaN(ratio) ? '' : ratio.toFixed(3)];
    });
    printRow(name, [summary(first), ...otherCells]);
  }
}
