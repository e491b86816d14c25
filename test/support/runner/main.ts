// main.ts [FLAG...] NAME...   Runs groups of stages (see select-stages.ts), stages or test files.
//
// It prints one line for each stage, and ends with the totals. A failed stage does not stop later ones, and nothing is
// retried. What this host cannot run is left out and listed.
//
//   --install         First install the tools of the selected stages. Those of "make test" need none.
//   --strict          Count what is left out as failed.
//   --resume          Do not repeat what has passed on this tree.
//   --keep-failures   With --resume, do not repeat what has failed either.
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { availableParallelism, constants } from 'node:os';
import path from 'node:path';
import { parseArgs } from 'node:util';
import { isolate } from './isolate.cjs';
import { fileTimes, skippedCode, stageLine, summary, totalOf, type StageResult } from './results.ts';
import { resumeStage } from './resume.ts';
import { failureDetails, runStage } from './run-stage.ts';
import { schedule } from './schedule.ts';
import { hasGroup, selectStages, toolScope, UnknownStageError } from './select-stages.ts';
import { StageRecords } from './stage-records.ts';
import type { Stage } from './stage.ts';
import { StatusLine } from './status-line.ts';

const directory = '.cache/results';
const flag = { type: 'boolean', default: false } as const;
const { values: flags, positionals } = parseArgs({
  options: { install: flag, strict: flag, resume: flag, 'keep-failures': flag },
  allowPositionals: true,
});
const names = positionals.length > 0 ? positionals : ['test'];
/** A single stage or file prints its output as it runs. */
const isVerbose = names.length === 1 && !hasGroup(names);
const status = new StatusLine(process.stdout.isTTY && !isVerbose);
const interruption = new AbortController();

/** Returns the installer's exit code. It succeeds on a host where it may not or cannot install packages. */
function installTools(): number {
  const scope = toolScope(names);
  if (scope === 'none') return 0;
  const installer = spawnSync(
    path.resolve('deploy/install-dependencies.sh'),
    [scope === 'ci' ? '--test' : '--test-all'],
    {
      stdio: 'inherit',
    },
  );
  return installer.status ?? 1;
}

async function runAndExplain(stage: Stage): Promise<StageResult> {
  const options = { directory, isVerbose, signal: interruption.signal };
  const result = await status.during(stage.name, () => runStage(stage, options));
  if (!isVerbose && ![0, skippedCode].includes(result.exitCode)) status.print(failureDetails(result, directory));
  return result;
}

function runStages(stages: readonly Stage[]): Promise<readonly StageResult[]> {
  const records = new StageRecords('.', directory);
  return schedule(stages, availableParallelism(), async (stage) => {
    const resumption = {
      earlier: flags.resume ? records.read(stage) : undefined,
      keepsFailures: flags['keep-failures'],
      isPreparation: stages.some(({ preparedBy }) => preparedBy?.includes(stage.name)),
    };
    const result = await resumeStage(stage, resumption, runAndExplain);
    if (result.isReused !== true) records.write(stage, result);
    status.print(stageLine(result));
    return result;
  });
}

async function main(): Promise<number> {
  const stages = selectStages(names).map((stage): Stage => (flags.strict ? { ...stage, forbidsSkips: true } : stage));
  if (flags.install && installTools() !== 0) return 1;
  isolate();
  mkdirSync(directory, { recursive: true });
  const results = await runStages(stages);
  writeFileSync(path.join(directory, 'file-times.txt'), fileTimes(results));
  status.print(summary(results, process.uptime()));
  const { passed, failed, skipped } = totalOf(results);
  return failed === 0 && passed + skipped > 0 ? 0 : 1;
}

for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) {
  process.once(signal, () => {
    // A terminal sends its signals to the stages too.
    if (signal === 'SIGTERM') interruption.abort();
    // Exit handlers remove the temporary home directory.
    process.exit(128 + constants.signals[signal]);
  });
}

main().then(
  (code) => (process.exitCode = code),
  (err: unknown) => {
    if (!(err instanceof UnknownStageError)) throw err;
    process.stderr.write(`${err.message}\n`);
    process.exitCode = 2;
  },
);
