import { isSkipExpected } from './expected-skips.ts';
import type { Stage } from './stage.ts';

/** The exit code of a stage that cannot run on this host. */
export const skippedCode = 77;

/** One file in the output of `jest --json`. */
export interface FileResult {
  readonly name: string;
  readonly status: string;
  /** Describes the failures. */
  readonly message?: string;
  readonly startTime: number;
  readonly endTime: number;
  readonly assertionResults: readonly { readonly status: string; readonly fullName: string }[];
}

export interface Counts {
  readonly passed: number;
  readonly failed: number;
  readonly skipped: number;
}

export interface StageResult {
  readonly stage: Pick<Stage, 'name' | 'isJest' | 'forbidsSkips'>;
  readonly exitCode: number;
  readonly seconds: number;
  /** Why the stage was not started. */
  readonly skipReason?: string;
  /** The result is from an earlier run on the same tree. */
  readonly isReused?: boolean;
  /** Empty if the stage does not use Jest, or if Jest did not start. */
  readonly files: readonly FileResult[];
}

function sum(counts: readonly Counts[]): Counts {
  const total = (key: keyof Counts): number => counts.reduce((all, count) => all + count[key], 0);
  return { passed: total('passed'), failed: total('failed'), skipped: total('skipped') };
}

/** Returns a reason for each skipped test. `testWith` and `describeWith` put it into the title. */
export function skipReasons({ assertionResults }: FileResult): readonly string[] {
  return assertionResults
    .filter(({ status }) => status !== 'passed' && status !== 'failed')
    .map(({ fullName }) => /\[left out: (.*?)\]/.exec(fullName)?.[1] ?? 'a condition in the test file is not met');
}

function countFile(file: FileResult, forbidsSkips = false): Counts {
  const { name, status, assertionResults } = file;
  const passed = assertionResults.filter((test) => test.status === 'passed').length;
  const skipped = skipReasons(file).filter((reason) => !forbidsSkips || isSkipExpected(name, reason)).length;
  // A file that fails to load has no failed test.
  return { passed, skipped, failed: Math.max(assertionResults.length - passed - skipped, Number(status === 'failed')) };
}

function countStage({ stage, exitCode, files }: StageResult): Counts {
  if (files.length === 0) {
    // Without a report, Jest has run no test, whatever its wrapper script says.
    const passed = Number(exitCode === 0 && stage.isJest !== true);
    const skipped = Number(exitCode === skippedCode && stage.forbidsSkips !== true);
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

export function stageLine(result: StageResult): string {
  const outcome = result.exitCode === skippedCode ? 'left out' : countsText(countStage(result));
  const note = result.isReused === true ? ' (from an earlier run)' : '';
  return `${timeText(result.seconds)}  ${result.stage.name.padEnd(16)}${outcome}${note}`;
}

/** Lists the stages and files that did not run completely, grouped by the reason. */
function leftOutLines(results: readonly StageResult[]): readonly string[] {
  const byReason = new Map<string, string[]>();
  const add = (reason: string, item: string): void =>
    void byReason.set(reason, [...(byReason.get(reason) ?? []), item]);
  for (const { stage, exitCode, files, skipReason } of results) {
    if (exitCode === skippedCode) add(skipReason ?? 'see the output of the stage', `the stage ${stage.name}`);
    for (const file of files) {
      const reasons = skipReasons(file);
      for (const reason of new Set(reasons)) {
        const count = reasons.filter((other) => other === reason).length;
        add(reason, `${file.name} (${count} of ${file.assertionResults.length})`);
      }
    }
  }
  return [...byReason].flatMap(([reason, items]) => [`  ${reason}`, ...items.map((item) => `    ${item}`)]);
}

function failureLines({ stage, files, exitCode }: StageResult): readonly string[] {
  const reasons = files
    .filter((file) => countFile(file, stage.forbidsSkips).failed > 0)
    .map(({ name, status }) =>
      status === 'failed' ? name : `${name} skips tests that test/support/runner/expected-skips.ts does not list`,
    );
  const endings: Readonly<Record<number, string>> = {
    0: 'no test ran',
    [skippedCode]: 'left out, which STRICT=1 forbids',
  };
  if (reasons.length === 0) reasons.push(endings[exitCode] ?? `exit code ${exitCode}`);
  return reasons.map((reason) => `  ${stage.name}: ${reason}`);
}

/** Returns one line for each test file, with the slowest one first. */
export function fileTimes(results: readonly StageResult[]): string {
  return results
    .flatMap(({ files }) => files)
    .map(({ name, startTime, endTime }) => ({ name, seconds: (endTime - startTime) / 1000 }))
    .sort((a, b) => b.seconds - a.seconds)
    .map(({ name, seconds }) => `${timeText(seconds)}  ${name}\n`)
    .join('');
}

/** Returns the total time, what was left out, the failures, and a last line with the totals. */
export function summary(results: readonly StageResult[], totalSeconds: number): string {
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? ['', title, ...lines] : [];
  return [
    `${timeText(totalSeconds)}  total`,
    ...section('Left out', leftOutLines(results)),
    ...section('Failed', results.filter((result) => countStage(result).failed > 0).flatMap(failureLines)),
    '',
    countsText(totalOf(results)),
  ].join('\n');
}
