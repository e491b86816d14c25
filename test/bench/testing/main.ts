/**
 * Measures how long a test waits for its cluster: in process, in parallel workers, and in a container if Docker is
 * available. Prints the median, minimum and maximum. BENCH_RUNS (20), BENCH_PARALLEL (200) and BENCH_CLUSTERS (5) set
 * the counts. BENCH_BESIDE=DIST alternates with the library of another build.
 *
 * As root, it also measures rollbacks on the clusters of BENCH_ROLLBACK ("--quick --workers=2", one flag for each). It
 * compares them with the reset of CHECKOUT (this one), and runs a series of BENCH_SERIES (300). BASELINE=upstream adds
 * the deletion of a namespace on upstream's components.
 *
 * ONLY selects measurements of restarts.ts, such as "nginx crds", and skips all others. With CHECKOUT, it selects those
 * of beside-release.ts instead. ONLY=series runs the series on a quick cluster.
 */
import { execFile } from 'node:child_process';
import path from 'node:path';
import { promisify } from 'node:util';
import { median } from '../../support/median.ts';
import { measureBeside } from './beside-release.ts';
import { packageSize } from './package-size.ts';
import { runInParallel } from './parallel.ts';
import { measureRestarts } from './restarts.ts';
import { compareWithReset, measureSeries, measureUpstreamDeletion } from './rollbacks.ts';

const numberOf = (name: string, fallback: number): number => Number(process.env[name] ?? fallback);
const runs = numberOf('BENCH_RUNS', 20);
const parallel = numberOf('BENCH_PARALLEL', 200);
const clusters = numberOf('BENCH_CLUSTERS', 5);
const series = numberOf('BENCH_SERIES', 300);
const execute = promisify(execFile);

const write = (text: string): void => {
  process.stdout.write(`${text}\n`);
};

const titles = {
  import: "import of 'coxswain/testing'",
  start: 'API-only control plane: first start after import',
  reset: 'API-only control plane: reset after 20 objects',
  another: 'API-only control plane: another one in the same process',
  fork: 'API-only control plane: fork',
  whole: 'controllers, scheduler and 2 nodes: start',
};

function spread(values: readonly number[]): string {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (share: number): string => (sorted[Math.floor((sorted.length - 1) * share)] ?? 0).toFixed(0);
  return `${at(0.5).padStart(7)} ms  (${at(0)} to ${at(1)})`;
}

type Row = keyof typeof titles;
/** Wall-clock and CPU milliseconds. */
type Times = Readonly<Record<Row, readonly [number, number]>>;

async function timesOf(dist: string): Promise<Times> {
  const { stdout } = await execute(process.execPath, [path.join(import.meta.dirname, 'first.cjs'), path.resolve(dist)]);
  return JSON.parse(stdout) as Times;
}

async function inProcess(): Promise<void> {
  const [own, others]: [Times[], Times[]] = [[], []];
  const beside = process.env['BENCH_BESIDE'];
  for (let run = 0; run < runs; run++) {
    own.push(await timesOf('dist'));
    if (beside !== undefined) others.push(await timesOf(beside));
  }
  write(`${String(runs)} processes; CPU time${beside === undefined ? '' : `; compared with ${beside}`}:`);
  for (const row of Object.keys(titles) as Row[]) {
    const column = (index: 0 | 1): string => spread(own.map((times) => times[row][index]));
    const processor = (times: readonly Times[]): number => median(times.map((each) => each[row][1]));
    const share = others.length === 0 ? '' : `${((processor(own) / processor(others)) * 100).toFixed(0)} %`.padStart(8);
    write(`${titles[row].padEnd(58)} ${column(0).padEnd(30)} ${column(1).padEnd(30)}${share}`.trimEnd());
  }
}

async function inContainers(): Promise<void> {
  const { containerTimes } = await import('./containers.ts');
  for (const [title, values] of await containerTimes(clusters)) write(`${title.padEnd(58)} ${spread(values)}`);
}

async function rollbacks(): Promise<void> {
  const { BASELINE, BENCH_ROLLBACK = '--quick --workers=2', CHECKOUT = '.' } = process.env;
  for (const flag of BENCH_ROLLBACK.match(/\S+/g) ?? []) {
    await compareWithReset([flag], CHECKOUT);
    if (series > 0) await measureSeries([flag], series);
  }
  if (BENCH_ROLLBACK !== '') await measureRestarts();
  if (BASELINE === 'upstream') await measureUpstreamDeletion();
}

async function measureSelected(selected: readonly string[]): Promise<void> {
  const { CHECKOUT } = process.env;
  const names = selected.filter((name) => name !== 'series');
  await (CHECKOUT === undefined ? measureRestarts(names) : measureBeside(CHECKOUT, names));
  if (selected.includes('series')) await measureSeries(['--quick'], series);
}

async function main(): Promise<void> {
  const selected = process.env['ONLY']?.match(/[^\s,]+/g);
  if (selected != null) return measureSelected(selected);
  write(await packageSize());
  if (runs > 0) await inProcess();
  else write('skipped: control planes in a process (BENCH_RUNS=0)');
  if (parallel > 0) write(await runInParallel(parallel).then(({ text }) => text));
  else write('skipped: control planes in parallel workers (BENCH_PARALLEL=0)');
  if (clusters > 0)
    await inContainers().catch((err: unknown) => {
      write(`skipped: clusters in containers: ${String(err)}`);
    });
  else write('skipped: clusters in containers (BENCH_CLUSTERS=0)');
  if (process.getuid?.() === 0) await rollbacks();
  else write('skipped: rollbacks, whose measurements need root');
}

void main();
