/** Runs the command of one stage, and collects its results. */
import { spawn } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { skippedCode, type FileResult, type StageResult } from './results.ts';
import { firstUnmetNeed } from './stage-needs.ts';
import type { Runnable, Stage } from './stage.ts';

export interface RunOptions {
  /** Gets each stage's log and Jest's report. */
  readonly directory: string;
  /** The output goes to the terminal instead of the log. */
  readonly isVerbose: boolean;
  readonly signal?: AbortSignal;
}

const shownLogLines = 150;

const logPath = (directory: string, name: string): string => path.join(directory, `${name}.log`);

/** Resolves to the exit code. */
function runCommand(
  name: string,
  { command, env }: Runnable,
  { directory, isVerbose, signal }: RunOptions,
): Promise<number> {
  const [program, ...args] = command;
  const log = openSync(logPath(directory, name), 'a');
  const output = isVerbose ? 'inherit' : log;
  const child = spawn(program, args, { stdio: ['ignore', output, output], env: { ...process.env, ...env }, signal });
  closeSync(log);
  return new Promise((resolve) => {
    child.on('error', (err) => process.stderr.write(`${name}: ${err.message}\n`));
    child.on('close', (code) => resolve(code ?? 1));
  });
}

function readReport(report: string): readonly FileResult[] {
  if (!existsSync(report)) return [];
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as { readonly testResults: readonly FileResult[] };
  return testResults.map((file) => ({ ...file, name: path.relative('.', file.name) }));
}

function lastLogLines(directory: string, name: string, count: number): string {
  return readFileSync(logPath(directory, name), 'utf8').trimEnd().split('\n').slice(-count).join('\n');
}

async function runPart(
  name: string,
  part: Runnable,
  options: RunOptions,
): Promise<Pick<StageResult, 'exitCode' | 'files'>> {
  const report = path.join(options.directory, `${name}.json`);
  if (part.isJest !== true) return { exitCode: await runCommand(name, part, options), files: [] };
  rmSync(report, { force: true });
  const exitCode = await runCommand(
    name,
    { ...part, command: [...part.command, '--json', `--outputFile=${report}`] },
    options,
  );
  return { exitCode, files: readReport(report) };
}

export async function runStage(stage: Stage, options: RunOptions): Promise<StageResult> {
  const unmetNeed = firstUnmetNeed(stage.needs);
  if (unmetNeed !== undefined) return { stage, exitCode: skippedCode, seconds: 0, files: [], skipReason: unmetNeed };

  writeFileSync(logPath(options.directory, stage.name), '');
  const startMs = performance.now();
  const parts = [];
  for (const part of [stage, ...(stage.followedBy ?? [])]) {
    if (options.signal?.aborted !== true || part === stage) parts.push(await runPart(stage.name, part, options));
  }
  // A failure counts before a part that was left out.
  const codes = parts.map((part) => part.exitCode).filter((code) => code !== 0);
  const exitCode = codes.find((code) => code !== skippedCode) ?? codes[0] ?? 0;
  const seconds = (performance.now() - startMs) / 1000;
  const result = { stage, exitCode, seconds, files: parts.flatMap(({ files }) => files) };
  if (exitCode !== skippedCode || options.isVerbose) return result;
  return { ...result, skipReason: lastLogLines(options.directory, stage.name, 1) };
}

/** Returns Jest's description of the failed tests, or else the end of the log. */
export function failureDetails({ stage, files }: StageResult, directory: string): string {
  const failures = files.filter(({ status }) => status === 'failed');
  const descriptions = failures.map(({ name, message = '' }) => `FAIL ${name}\n${message}`);
  const details = failures.length > 0 ? descriptions.join('\n') : lastLogLines(directory, stage.name, shownLogLines);
  return `\n${details}\nThe whole output is in ${logPath(directory, stage.name)}.\n`;
}
