/** Decides what remains to do for a stage that has already run on this tree. */
import { isSkipExpected } from './expected-skips.ts';
import { skippedCode, skipReasons, type FileResult, type StageResult } from './results.ts';
import { inJest, jestProgram, type Stage } from './stage.ts';

export interface Resumption {
  readonly earlier: StageResult | undefined;
  /** An earlier failure stands. Otherwise the stage runs again. */
  readonly keepsFailures: boolean;
  /** Later stages need its files, which may be gone, or belong to another user. */
  readonly isPreparation: boolean;
}

function isIncomplete(file: FileResult): boolean {
  return file.status !== 'failed' && skipReasons(file).some((reason) => !isSkipExpected(file.name, reason));
}

/** Runs what the earlier run left out, which this user or host may be able to run. Every test is counted once. */
export async function resumeStage(
  stage: Stage,
  { earlier, keepsFailures, isPreparation }: Resumption,
  run: (stage: Stage) => Promise<StageResult>,
): Promise<StageResult> {
  if (earlier === undefined || earlier.exitCode === skippedCode) return run(stage);
  const hasFailed = earlier.exitCode !== 0 || (stage.isJest === true && earlier.files.length === 0);
  if (hasFailed && !keepsFailures) return run(stage);
  if (!hasFailed && isPreparation) return run(stage);

  const incomplete = earlier.files.filter(isIncomplete);
  if (incomplete.length === 0) return earlier;
  const isPlainJest = stage.command[0] === process.execPath && stage.command.includes(jestProgram);
  if (!isPlainJest) return hasFailed ? earlier : run(stage);

  const { command } = inJest('--runTestsByPath', ...incomplete.map(({ name }) => name));
  const later = await run({ ...stage, command, followedBy: [] });
  if (later.exitCode === skippedCode) return earlier;
  return {
    stage,
    exitCode: earlier.exitCode || later.exitCode,
    seconds: later.seconds,
    files: earlier.files.map((file) => later.files.find(({ name }) => name === file.name) ?? file),
  };
}
