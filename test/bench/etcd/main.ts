import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { median } from '../../support/median.ts';
import { StoreUnderTest, type Implementation } from './store.ts';
import { fill, get, keepAlive, put, rangeThousand, watchFanOut, type Measurement } from './workloads.ts';

interface Measured extends Measurement {
  /** The CPU time of all members per response, in microseconds. It depends least on other load. */
  readonly cpuUs: number;
}

/** A performance goal: the ratio ours/etcd must be at most or at least `bar`. */
interface Goal {
  readonly name: string;
  readonly ratio: number;
  readonly bar: number;
  readonly better: 'lower' | 'higher';
}

/**
 * Compares Coxswain's etcd with Debian's, using the same client, disk and flags. Only the ratio matters, because
 * absolute figures depend on the host. Many short runs alternate, so that other load affects both alike. BENCH_SECONDS
 * sets the duration of a run and BENCH_ROUNDS the number of runs. After BENCH_MINUTES, each remaining workload runs
 * only once.
 */

const durationMs = Number(process.env['BENCH_SECONDS'] ?? 0.7) * 1000;
const rounds = Number(process.env['BENCH_ROUNDS'] ?? 9);
const sizes = (process.env['BENCH_MEMBERS'] ?? '1,3')
  .split(',')
  .filter((text) => text !== '')
  .map(Number);
const endOfRoundsMs = performance.now() + Number(process.env['BENCH_MINUTES'] ?? 6) * 60_000;
const goals: Goal[] = [];
const warmUpMs = 3000;
/** A single client uses other code paths than many do, and it takes longer until these are compiled. */
const loneWarmUpMs = 12_000;
const keysAtRest = Number(process.env['BENCH_KEYS'] ?? 100_000);
const implementations: readonly Implementation[] = ['ours', 'etcd'];
const write = (text: string): void => {
  process.stdout.write(text);
};

interface Workload {
  readonly name: string;
  readonly run: (store: StoreUnderTest) => Promise<Measurement>;
}

const workloads: readonly Workload[] = [
  ...[1, 64, 256].map(
    (clients): Workload => ({ name: `put, ${clients} clients`, run: (store) => put(store, clients, durationMs) }),
  ),
  ...[1, 64, 256].map(
    (clients): Workload => ({
      name: `linearizable get, ${clients} clients`,
      run: (store) => get(store, clients, durationMs),
    }),
  ),
  { name: 'range of 1,000 keys, 8 clients', run: (store) => rangeThousand(store, 8, durationMs) },
  { name: 'watch fan-out, 1,000 watchers', run: (store) => watchFanOut(store, 1000, 300) },
  { name: 'lease keep-alive, 64 streams', run: (store) => keepAlive(store, durationMs) },
];

function middle(all: readonly Measured[]): Measured {
  const of = (field: keyof Measured): number => median(all.map((one) => one[field]));
  return {
    perSecond: of('perSecond'),
    p50Ms: of('p50Ms'),
    p99Ms: of('p99Ms'),
    answers: of('answers'),
    cpuUs: of('cpuUs'),
  };
}

async function measure(store: StoreUnderTest, workload: Workload): Promise<Measured> {
  const beforeMs = store.cpuMs();
  const figures = await workload.run(store);
  return { ...figures, cpuUs: ((store.cpuMs() - beforeMs) * 1000) / figures.answers };
}

function recordGoals(members: string, name: string, ours: Measured, theirs: Measured): void {
  if (/^(put|linearizable get), 1 clients/.test(name))
    goals.push({ name: `${members}: ${name}, p50`, ratio: ours.p50Ms / theirs.p50Ms, bar: 1, better: 'lower' });
  if (name.endsWith(', 256 clients'))
    goals.push({
      name: `${members}: ${name}, per second`,
      ratio: ours.perSecond / theirs.perSecond,
      bar: 0.5,
      better: 'higher',
    });
}

function summary(): string {
  const lines = goals.map(({ name, ratio, bar, better }) => {
    const met = better === 'lower' ? ratio <= bar : ratio >= bar;
    return `${met ? 'met   ' : 'MISSED'} ${name.padEnd(52)} ours/etcd ${ratio.toFixed(2)}, bar ${better === 'lower' ? 'at most' : 'at least'} ${bar}\n`;
  });
  return `\n${lines.join('')}`;
}

function row(name: string, ours: Measured, theirs: Measured): string {
  const pair = (a: number, b: number, digits: number): string =>
    `${a.toFixed(digits)}/${b.toFixed(digits)}`.padStart(17);
  const ratio = (a: number, b: number): string => (a / b).toFixed(2).padStart(6);
  return (
    `${name.padEnd(34)}${pair(ours.perSecond, theirs.perSecond, 0)}${ratio(ours.perSecond, theirs.perSecond)}` +
    `${pair(ours.p50Ms, theirs.p50Ms, 2)}${ratio(ours.p50Ms, theirs.p50Ms)}${pair(ours.p99Ms, theirs.p99Ms, 2)}${ratio(ours.p99Ms, theirs.p99Ms)}` +
    `${pair(ours.cpuUs, theirs.cpuUs, 0)}${ratio(ours.cpuUs, theirs.cpuUs)}\n`
  );
}

/** Warms up both implementations, because etcd runs for days in production. */
async function warmUp(store: StoreUnderTest): Promise<void> {
  await fill(store, 5000, 256);
  await put(store, 64, warmUpMs);
  await get(store, 64, warmUpMs);
  await put(store, 1, loneWarmUpMs);
}

async function compare(size: number, directory: string): Promise<void> {
  write(
    `\n${size} member${size === 1 ? '' : 's'}, ours/etcd${'per second'.padStart(24)} ratio${'p50 ms'.padStart(17)} ratio${'p99 ms'.padStart(17)} ratio${'CPU us'.padStart(17)} ratio\n`,
  );
  const stores = new Map<Implementation, StoreUnderTest>();
  try {
    for (const implementation of implementations)
      stores.set(implementation, await StoreUnderTest.start(implementation, size, directory));
    for (const store of stores.values()) await warmUp(store);
    for (const workload of workloads) {
      const results: Record<Implementation, Measured[]> = { ours: [], etcd: [] };
      for (let round = 0; round === 0 || (round < rounds && performance.now() < endOfRoundsMs); round++) {
        for (const [implementation, store] of stores) results[implementation].push(await measure(store, workload));
      }
      const [ours, theirs] = [middle(results.ours), middle(results.etcd)];
      write(row(workload.name, ours, theirs));
      recordGoals(`${size} member${size === 1 ? '' : 's'}`, workload.name, ours, theirs);
    }
  } finally {
    for (const store of stores.values()) await store.destroy();
  }
}

/** Measures memory and restart time of one member with many keys of 1 KB. */
async function atRest(directory: string): Promise<void> {
  const rows: Record<Implementation, { restartMs: number; bytes: number; bytesAfterRestart: number }> = {
    ours: { restartMs: NaN, bytes: NaN, bytesAfterRestart: NaN },
    etcd: { restartMs: NaN, bytes: NaN, bytesAfterRestart: NaN },
  };
  for (const implementation of implementations) {
    const store = await StoreUnderTest.start(implementation, 1, path.join(directory, 'rest'));
    try {
      await fill(store, keysAtRest, 1024);
      await delay(5000);
      rows[implementation].bytes = store.residentBytes();
      await store.kill('SIGKILL');
      rows[implementation].restartMs = await store.restart();
      await delay(2000);
      rows[implementation].bytesAfterRestart = store.residentBytes();
    } finally {
      await store.destroy();
    }
  }
  const line = (name: string, ours: number, theirs: number, unit: string): string =>
    `${name.padEnd(42)}${ours.toFixed(0).padStart(8)} /${theirs.toFixed(0).padStart(7)} ${unit}  ratio ${(ours / theirs).toFixed(2)}\n`;
  const mb = 1024 * 1024;
  write(`\n${keysAtRest} keys of 1 KB, one member, ours/etcd\n`);
  write(line('RSS after the writes', rows.ours.bytes / mb, rows.etcd.bytes / mb, 'MB'));
  write(line('RSS after a restart', rows.ours.bytesAfterRestart / mb, rows.etcd.bytesAfterRestart / mb, 'MB'));
  goals.push({ name: 'RSS after the writes', ratio: rows.ours.bytes / rows.etcd.bytes, bar: 1.5, better: 'lower' });
  write(line('restart after kill -9', rows.ours.restartMs, rows.etcd.restartMs, 'ms'));
}

async function main(): Promise<void> {
  const etcd = process.env['ETCD_BIN'] ?? '/usr/bin/etcd';
  if (!existsSync(etcd))
    throw new Error(`${etcd} is missing: install Debian's etcd-server (make deps), or set ETCD_BIN`);
  const directory = mkdtempSync(path.join(process.env['BENCH_DIR'] ?? tmpdir(), 'etcd-bench-'));
  try {
    for (const size of sizes) await compare(size, directory);
    await atRest(directory);
    write(summary());
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

main().catch((err: unknown) => {
  process.stderr.write(`${err instanceof Error ? (err.stack ?? err.message) : String(err)}\n`);
  process.exitCode = 1;
});
