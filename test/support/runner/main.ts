// main.ts [--install] [--strict] NAME...   Runs groups (static, verify, test, rest, all), stages or test files.
// It prints a summary at the end.
// A failed stage does not stop later ones, and nothing is retried. --install first installs the tools that they need.
// What this host cannot run is left out and listed. With --strict, it counts as failed.
import { spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { isolate } from './isolate.cjs';
import { skippedCode, stageLine, summary, totalOf, type FileResult, type StageResult } from './results.ts';
import { schedule } from './schedule.ts';
import { selectStages, UnknownStageError, withoutSkips, type Stage } from './stages.ts';

const resultsDirectory = '.cache/results';
const print = (text: string): void => void process.stdout.write(`${text}\n`);

/** Resolves to the exit code. With `output`, it collects what the command prints. */
function run([program, ...args]: Stage['command'], output?: Buffer[], env?: Stage['env']): Promise<number> {
  const stream = output === undefined ? 'inherit' : 'pipe';
  const child = spawn(program, args, { stdio: ['ignore', stream, stream], env: { ...process.env, ...env } });
  for (const source of [child.stdout, child.stderr]) source?.on('data', (chunk: Buffer) => output?.push(chunk));
  return new Promise((resolve) => {
    child.on('error', (err) => print(`cannot run ${program}: ${err.message}`));
    child.on('close', (code) => resolve(code ?? 1));
  });
}

function readFiles(report: string): readonly FileResult[] {
  if (!existsSync(report)) return [];
  const { testResults } = JSON.parse(readFileSync(report, 'utf8')) as { readonly testResults: readonly FileResult[] };
  return testResults.map((file) => ({ ...file, name: path.relative('.', file.name) }));
}

async function runStage(stage: Stage): Promise<StageResult> {
  const skipReason = stage.obstacle?.();
  if (skipReason !== undefined) {
    print(`== ${stage.name} is left out: ${skipReason}\n`);
    return { stage, exitCode: skippedCode, seconds: 0, files: [], skipReason };
  }
  print(
    `== ${stage.name}${stage.sharing === 'background' ? ' (in the background; its output follows at its end)' : ''}`,
  );
  const report = path.join(resultsDirectory, `${stage.name}.json`);
  rmSync(report, { force: true });
  const startMs = performance.now();
  const output = stage.sharing === 'core' || stage.sharing === 'background' ? [] : undefined;
  const exitCode = await run(
    stage.isJest ? [...stage.command, '--json', `--outputFile=${report}`] : stage.command,
    output,
    stage.env,
  );
  const result = { stage, exitCode, seconds: (performance.now() - startMs) / 1000, files: readFiles(report) };
  print(`${Buffer.concat(output ?? []).toString()}== ${stageLine(result).trimStart()}\n`);
  return result;
}

/** Resolves to whether the tools of these stages are now installed. */
async function installTools(selected: readonly Stage[]): Promise<boolean> {
  if (selected.every(({ needsOnlyNpm }) => needsOnlyNpm)) return true;
  const scope = selected.some(({ tier }) => tier === 'rest') ? [] : ['--test'];
  return (await run(['deploy/install-dependencies.sh', ...scope])) === 0;
}

async function main(): Promise<number> {
  const options = { install: { type: 'boolean' }, strict: { type: 'boolean' } } as const;
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const selected = selectStages(positionals.length > 0 ? positionals : ['test']);
  const isStrict = values.strict === true;
  if (values.install === true && !(await installTools(selected))) {
    if (isStrict || selected.some(({ tier }) => tier === 'rest')) return 1;
    print('Some tools could not be installed. The tests that need them are left out.');
  }
  isolate();
  mkdirSync(resultsDirectory, { recursive: true });
  const startMs = performance.now();
  const results = await schedule(isStrict ? selected.map(withoutSkips) : selected, availableParallelism(), runStage);
  print(summary(results, (performance.now() - startMs) / 1000));
  const { passed, failed, skipped } = totalOf(results);
  return failed === 0 && passed + skipped > 0 ? 0 : 1;
}

// Exit handlers remove the temporary home directory. The terminal sends the signal to the stages too.
process.once('SIGINT', () => process.exit(130));

main().then(
  (code) => (process.exitCode = code),
  (err: unknown) => {
    if (!(err instanceof UnknownStageError)) throw err;
    process.stderr.write(`${err.message}\n`);
    process.exitCode = 2;
  },
);
