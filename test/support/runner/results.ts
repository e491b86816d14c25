import { isSkipExpected } from './expected-skips.ts';
import type { Stage } from './stages.ts';

/** The exit code of a stage that cannot run on this host. */
export const skippedCode = 77;

/** One file in the output of `jest --json`. */
export interface FileResult {
  readonly name: string;
  readonly status: string;
  readonly startTime: number;
  readonly endTime: number;
  readonly assertionResults: readonly { readonly status: string }[];
}

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export interface StageResult {
  readonly stage: Pick<Stage, 'name' | 'forbidsSkips'>;
  readonly exitCode: number;
  readonly seconds: number;
  /** Empty if the stage does not use Jest, or if Jest did not start. */
  readonly files: readonly FileResult[];
}

function sum(counts: readonly Counts[]): Counts {
  const total = (key: keyof Counts): number => counts.reduce((all, count) => all + count[key], 0);
  return { passed: total('passed'), failed: total('failed'), skipped: total('skipped') };
}

function countFile({ name, status, assertionResults }: FileResult, forbidsSkips = false): Counts {
  const count = (wanted: string): number => assertionResults.filter((test) => test.status === wanted).length;
  const passed = count('passed');
  const skipped = forbidsSkips && !isSkipExpected(name) ? 0 : assertionResults.length - passed - count('failed');
  // A file that fails to load has no failed test.
  return { passed, skipped, failed: Math.max(assertionResults.length - passed - skipped, Number(status === 'failed')) };
}

function countStage({ stage, exitCode, files }: StageResult): Counts {
  if (files.length === 0) {
    const [passed, skipped] = [Number(exitCode === 0), Number(exitCode === skippedCode && stage.forbidsSkips !== true)];
    return { passed, skipped, failed: 1 - passed - skipped };
  }
  const counts = sum(files.map((file) => countFile(file, stage.forbidsSkips)));
  // Jest also fails without a failed test, for example in a global teardown.
  return { ...counts, failed: Math.max(counts.failed, Number(exitCode !== 0)) };
}

export const totalOf = (results: readonly StageResult[]): Counts => sum(results.map(countStage));

const countsText = ({ passed, failed, skipped }: Counts): string =>
  `${passed} passed, ${failed} failed, ${skipped} skipped`;
const timeText = (seconds: number): string => `${seconds.toFixed(0).padStart(6)} s`;

export const stageLine = (result: StageResult): string =>
  `${timeText(result.seconds)}  ${result.stage.name.padEnd(16)}${countsText(countStage(result))}`;

/** Returns the slowest files, the time of each stage, the failures and the totals. */
export function summary(results: readonly StageResult[], totalSeconds: number): string {
  const slowest = results
    .flatMap(({ files }) => files)
    .map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 }))
    .sort((a, b) => b.seconds - a.seconds)
    .slice(0, 20);
  const failures = results
    .filter((result) => countStage(result).failed > 0)
    .flatMap(({ stage, files, exitCode }) => {
      const failed = files.filter((file) => countFile(file, stage.forbidsSkips).failed > 0);
      const reasons = failed.map(({ name, status }) =>
        status === 'failed' ? name : `${name} skips tests that test/support/runner/expected-skips.ts does not list`,
      );
      return (reasons.length > 0 ? reasons : [`exit code ${exitCode}`]).map((text) => `  ${stage.name}: ${text}`);
    });
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? ['', title, ...lines] : [];
  return [
    ...section(
      'Slowest files',
      slowest.map((file) => `${timeText(file.seconds)}  ${file.name}`),
    ),
    ...section('Stages', [...results.map(stageLine), `${timeText(totalSeconds)}  total`]),
    ...section('Failed', failures),
    '',
    countsText(totalOf(results)),
  ].join('\n');
}
