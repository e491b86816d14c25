// main.ts [--install] NAME...   Runs groups (verify, test, rest, all), stages or test files, and prints a summary.
// A failed stage does not stop later ones, and nothing is retried. --install first installs the tools that they need.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { isolate } from './isolate.cjs';
import { stageLine, summary, totalOf, type FileResult, type StageResult } from './results.ts';
import { selectStages, UnknownStageError, type Stage } from './stages.ts';

const resultsDirectory = '.cache/results';
const print = (text: string): void => void process.stdout.write(`${text}\n`);

function run([program, ...args]: Stage['command']): number {
  const { status, signal, error } = spawnSync(program, args, { stdio: ['ignore', 'inherit', 'inherit'] });
  if (error !== undefined) print(`cannot run ${program}: ${error.message}`);
  if (signal === 'SIGINT') process.exit(130);
  return status ?? 1;
}

function readFiles(report: string): readonly FileResult[] {
  if (!existsSync(report)) return [];
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as { readonly testResults: readonly FileResult[] };
  return testResults.map((file) => ({ ...file, name: path.relative('.', file.name) }));
}

function runStage(stage: Stage): StageResult {
  print(`\n== ${stage.name}`);
  const report = path.join(resultsDirectory, `${stage.name}.json`);
  rmSync(report, { force: true });
  const startMs = performance.now();
  const exitCode = run(stage.isJest ? [...stage.command, '--json', `--outputFile=${report}`] : stage.command);
  const result = { stage, exitCode, seconds: (performance.now() - startMs) / 1000, files: readFiles(report) };
  print(`== ${stageLine(result).trimStart()}`);
  return result;
}

function main(): number {
  const { values, positionals } = parseArgs({ options: { install: { type: 'boolean' } }, allowPositionals: true });
  const selected = selectStages(positionals.length > 0 ? positionals : ['test']);
  const scope = selected.some(({ tier }) => tier === 'rest') ? [] : ['--test'];
  if (values.install === true && run(['deploy/install-dependencies.sh', ...scope]) !== 0) return 1;
  isolate();
  mkdirSync(resultsDirectory, { recursive: true });
  const results = selected.map(runStage);
  print(summary(results));
  const { passed, failed } = totalOf(results);
  return failed === 0 && passed > 0 ? 0 : 1;
}

try {
  process.exitCode = main();
} catch (err) {
  if (!(err instanceof UnknownStageError)) throw err;
  process.stderr.write(`${err.message}\n`);
  process.exitCode = 2;
}
