// Keeps a copy of the repository with rewritten source files, and runs its tests where they can do no harm.
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { readJsonLines } from './json-lines.ts';

export interface Trial {
  readonly file: string;
  /** The IDs of the mutations to switch on. */
  readonly mutations: readonly string[];
  /** If set, the file's other tests are skipped. */
  readonly transcripts?: readonly string[];
  readonly timeoutMs: number;
}

export interface Outcome {
  readonly file: string;
  readonly failure?: string;
  readonly elapsedMs: number;
  /** The IDs of the mutations that each transcript reached. The empty name stands for the rest of the file. */
  readonly reached: Readonly<Record<string, readonly string[]>>;
}

export const stateDirectory = path.resolve('.cache/mutations');
export const timedOut = 'timed out';
const copy = path.join(stateDirectory, 'copy');
const cache = path.join(stateDirectory, 'cache');
const tool = 'test/repository/mutations';
const nobody = 65_534;
/** Jest retains part of what each file loads. */
const filesPerProcessMax = 40;

export function repositoryFiles(): readonly string[] {
  const args = ['ls-files', '-z', '--cached', '--others', '--exclude-standard'];
  const names = execFileSync('git', args, { encoding: 'utf8' }).split('\0');
  return names.filter((name) => existsSync(name));
}

/** Copies the repository, with other texts for some files. Jest's cache is kept. */
export function writeCopy(texts: ReadonlyMap<string, string>): void {
  rmSync(copy, { recursive: true, force: true });
  for (const directory of [`${copy}/node_modules`, `${copy}/dist`, `${copy}/.cache`, cache]) {
    mkdirSync(directory, { recursive: true });
  }
  chownSync(cache, nobody, nobody);
  execFileSync('xargs', ['-0', 'cp', '--archive', '--parents', '-t', copy], { input: repositoryFiles().join('\0') });
  for (const [file, text] of texts) writeFileSync(path.join(copy, file), text);
}

/** Runs the first trials in one process, which ends when a mutation fails a test. Reports at least one outcome. */
export async function runTrials(trials: readonly Trial[], onOutcome: (outcome: Outcome) => void): Promise<void> {
  const plan = trials.slice(0, filesPerProcessMax);
  const log = `${cache}/outcomes.jsonl`;
  rmSync(log, { force: true });
  writeFileSync(`${cache}/plan.json`, JSON.stringify(plan));
  const jest = ['node_modules/jest/bin/jest.js', `--config=${tool}/jest.config.cjs`, '--no-watchman', '--forceExit'];
  const files = ['--runInBand', '--runTestsByPath', ...plan.map(({ file }) => file)];
  const child = spawn(`${tool}/confine.sh`, [copy, cache, process.execPath, ...jest, ...files], { stdio: 'ignore' });

  let finished: readonly Outcome[] = [];
  let fileStartMs = performance.now();
  const readOutcomes = (): void => {
    const outcomes = readJsonLines<Outcome>(log);
    if (outcomes.length > finished.length) fileStartMs = performance.now();
    for (const outcome of outcomes.slice(finished.length)) onOutcome(outcome);
    finished = outcomes;
  };
  const watchdog = setInterval(() => {
    readOutcomes();
    if (performance.now() - fileStartMs > (plan[finished.length]?.timeoutMs ?? 0)) child.kill('SIGKILL');
  }, 5000);
  await once(child, 'exit').finally(() => clearInterval(watchdog));
  readOutcomes();

  const interrupted = plan[finished.length];
  if (interrupted === undefined || finished.at(-1)?.failure !== undefined) return;
  const failure = child.killed ? timedOut : 'the process ended';
  onOutcome({ file: interrupted.file, failure, elapsedMs: 0, reached: {} });
}
