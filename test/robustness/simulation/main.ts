import { fork } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { outsideMicrotasks } from './microtasks.ts';
import { runSeed, type RunResult } from './run.ts';

/** Seeds that a worker process is given at once. */
const chunkMax = 25;

/** The run ends early after this many failed seeds, each of which is reported in full. */
const failuresMax = 5;

interface Totals {
  seeds: number;
  failed: RunResult[];
  steps: number;
  virtualMs: number;
  readonly figures: Map<string, number>;
}

function add(totals: Totals, result: RunResult): void {
  totals.seeds++;
  totals.steps += result.steps;
  totals.virtualMs += result.virtualMs;
  for (const [name, value] of Object.entries(result.figures))
    totals.figures.set(name, (totals.figures.get(name) ?? 0) + value);
  if (result.failure !== undefined) totals.failed.push(result);
}

function report({ seed, steps, virtualMs, traceHash, failure }: RunResult): void {
  if (failure === undefined) return;
  print(`\nseed ${seed} fails at step ${steps}, ${virtualMs} ms of virtual time, trace ${traceHash}`);
  print(`rule ${failure.rule}: ${failure.message}`);
  print(failure.stack.split('\n').slice(1, 8).join('\n'));
  print('the last events:');
  for (const line of failure.trace) print(line);
  print(`replay: test/robustness/simulation/run.sh ${seed}`);
}

function print(line: string): void {
  process.stdout.write(`${line}\n`);
}

function summary(totals: Totals, seconds: number): string {
  const figures = [...totals.figures].map(([name, value]) => `${name} ${value}`).join(', ');
  const outcome =
    totals.failed.length === 0
      ? 'all hold'
      : `${totals.failed.length} failed (${totals.failed.map(({ seed, failure }) => `${seed} ${failure?.rule ?? ''}`).join(', ')})`;
  return `${totals.seeds} seeds: ${outcome}; ${totals.steps} steps, ${Math.round(totals.virtualMs / 60_000)} virtual minutes in ${seconds.toFixed(1)} s; ${figures}`;
}

async function runHere(first: number, count: number, done: (result: RunResult) => void): Promise<void> {
  for (let seed = first; seed < first + count; seed++) done(await outsideMicrotasks(() => runSeed(seed)));
}

/**
 * Errors are frequent results here, and their stack traces cost a fifth of the time. A failed seed is run again with
 * stack traces for its report. Nearly all objects are short-lived, so a large young generation saves time too.
 */
const workerFlags = ['--stack-trace-limit=0', '--min-semi-space-size=64', '--max-semi-space-size=64'];

/** Runs the seeds in one process per CPU. Each process requests more seeds when it is done. */
async function runInProcesses(first: number, count: number, totals: Totals): Promise<void> {
  let next = first;
  const end = first + count;
  const chunk = Math.max(1, Math.min(chunkMax, Math.ceil(count / availableParallelism() / 4)));
  const one = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const child = fork(process.argv[1] as string, ['worker'], { execArgv: workerFlags });
      const give = (): void => {
        if (next >= end || totals.failed.length >= failuresMax) child.disconnect();
        else {
          child.send({ first: next, count: Math.min(chunk, end - next) });
          next += chunk;
        }
      };
      child.on('message', (message: RunResult | 'idle') => {
        if (message === 'idle') give();
        else {
          add(totals, message);
          if (message.failure !== undefined)
            print(`seed ${message.seed} fails: ${message.failure.rule}; its trace follows at the end`);
          if (totals.seeds % 1000 === 0) print(`${totals.seeds} seeds so far, ${totals.failed.length} failed`);
        }
      });
      child.on('error', reject);
      child.on('exit', (code) =>
        code === 0
          ? resolve()
          : reject(new Error(`a simulation worker exited with code ${code}; it may have run out of memory`)),
      );
    });
  await Promise.all(Array.from({ length: Math.min(availableParallelism(), Math.ceil(count / chunk)) }, one));
}

function work(): void {
  process.on('message', (job: { readonly first: number; readonly count: number }) => {
    void runHere(job.first, job.count, (result) => process.send?.(result)).then(() => process.send?.('idle'));
  });
  process.send?.('idle');
}

/** `main.ts FIRST-SEED HOW-MANY`; exits with 1 when a seed failed. */
async function main(argv: readonly string[]): Promise<void> {
  if (argv[0] === 'worker') {
    work();
    return;
  }
  const first = Number(argv[0] ?? 1);
  const count = Number(argv[1] ?? 1);
  if (!Number.isSafeInteger(first) || !Number.isSafeInteger(count) || count < 1)
    throw new Error('usage: run.sh FIRST-SEED COUNT, where both are integers');
  const totals: Totals = { seeds: 0, failed: [], steps: 0, virtualMs: 0, figures: new Map() };
  const began = performance.now();
  if (count === 1) {
    await runHere(first, 1, (result) => {
      add(totals, result);
      print(`seed ${result.seed}: trace ${result.traceHash}`);
    });
  } else await runInProcesses(first, count, totals);
  for (const { seed } of totals.failed) report(await outsideMicrotasks(() => runSeed(seed)));
  print(summary(totals, (performance.now() - began) / 1000));
  process.exitCode = totals.failed.length === 0 ? 0 : 1;
}

void main(process.argv.slice(2));
