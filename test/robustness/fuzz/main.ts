/** Runs the fuzz targets. See ../README.md. */
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { CurrentInput } from './current-input.ts';
import { targets } from './targets.ts';
import type { Assignment, Finding } from './worker.ts';
import { bundleProgram } from '../../support/bundle-program.ts';

const outputDirectory = path.resolve('.cache/fuzz');
const workerFile = path.join(outputDirectory, `worker-${process.pid}.cjs`);
const heapMb = 512;
/** An input that takes this much CPU time is reported as a hang. */
const hangCpuSeconds = 10;

function cpuSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
}

/** Runs one target in a thread with a limited heap and the stack size of a main thread. */
async function runTarget(assignment: Omit<Assignment, 'shared'>): Promise<{ inputs: number; findings: Finding[] }> {
  const current = new CurrentInput();
  const findings: Finding[] = [];
  const worker = new Worker(workerFile, {
    workerData: { ...assignment, shared: current.shared },
    // Loading the source map would add about a second to each target.
    execArgv: assignment.replay === undefined ? [] : ['--enable-source-maps'],
    resourceLimits: { maxOldGenerationSizeMb: heapMb, stackSizeMb: 1 },
  });
  let last = { count: 0, cpuSeconds: cpuSeconds() };
  let watchdog: NodeJS.Timeout | undefined;
  const failure = await new Promise<string | undefined>((resolve) => {
    watchdog = setInterval(() => {
      if (current.count !== last.count || last.count === 0) last = { count: current.count, cpuSeconds: cpuSeconds() };
      else if (cpuSeconds() - last.cpuSeconds > hangCpuSeconds)
        resolve(`no result after ${hangCpuSeconds} CPU seconds`);
    }, 500);
    worker.on('message', (message: Finding | 'done') =>
      message === 'done' ? resolve(undefined) : findings.push(message),
    );
    worker.on('error', (err: Error) => resolve(err.stack ?? err.message));
    worker.on('exit', () => resolve('the result never came'));
  });
  clearInterval(watchdog);
  await worker.terminate();
  if (failure !== undefined) findings.push({ input: current.get(), report: failure });
  return { inputs: current.count, findings };
}

function print(target: string, { input, report }: Finding): void {
  const file = path.join(outputDirectory, `${target}-${createHash('sha256').update(input).digest('hex').slice(0, 8)}`);
  writeFileSync(file, input);
  const lines = report.split('\n').map((line) => line.slice(0, 400));
  process.stdout.write(`FAIL ${target}: ${lines.slice(0, 9).join('\n')}\n`);
  process.stdout.write(
    `  to repeat it with the source lines: node test/robustness/fuzz/main.ts --only=${target} --replay=${path.relative('.', file)}\n`,
  );
}

async function main(): Promise<void> {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({ options: { seed: text, minutes: text, only: text, replay: text } });
  const [firstSeed, minutes] = [Number(values.seed ?? 1), Number(values.minutes ?? 0)];
  const names = values.only?.split(',') ?? Object.keys(targets);
  if (!Number.isInteger(firstSeed) || !(minutes >= 0)) throw new Error('--seed and --minutes must be numbers');
  if (names.some((name) => !Object.hasOwn(targets, name)))
    throw new Error(`--only: the targets are ${Object.keys(targets).join(', ')}`);
  mkdirSync(outputDirectory, { recursive: true });
  bundleProgram({
    sourcemap: values.replay !== undefined && 'inline',
    sourcesContent: false,
    entryPoints: ['test/robustness/fuzz/worker.ts'],
    outfile: workerFile,
    logLevel: 'error',
  });
  process.on('exit', () => rmSync(workerFile));
  const replay = values.replay === undefined ? undefined : readFileSync(values.replay);
  const totals = { inputs: 0, findings: 0 };
  const endMs = performance.now() + minutes * 60_000;
  for (let seed = firstSeed; seed === firstSeed || (replay === undefined && performance.now() < endMs); seed++) {
    for (const target of names) {
      const before = cpuSeconds();
      const { inputs, findings } = await runTarget({ target, seed, ...(replay !== undefined && { replay }) });
      process.stdout.write(`seed ${seed} ${target}: ${inputs} inputs, ${(cpuSeconds() - before).toFixed(1)} CPU s\n`);
      for (const finding of findings) print(target, finding);
      totals.inputs += inputs;
      totals.findings += findings.length;
    }
  }
  process.stdout.write(`${totals.inputs} inputs in ${cpuSeconds().toFixed(0)} CPU s, ${totals.findings} findings\n`);
  process.exitCode = totals.findings === 0 ? 0 : 1;
}

void main();
