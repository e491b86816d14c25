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
  readonly assertionResults: readonly { readonly status: string; readonly fullName: string }[];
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
  /** Why the stage was not started. */
  readonly skipReason?: string;
  /** Empty if the stage does not use Jest, or if Jest did not start. */
  readonly files: readonly FileResult[];
}

function sum(counts: readonly Counts[]): Counts {
  const total = (key: keyof Counts): number => counts.reduce((all, count) => all + count[key], 0);
  return { passed: total('passed'), failed: total('failed'), skipped: total('skipped') };
}

/** Returns a reason for each skipped test. `testWith` and `describeWith` put it into the title. */
function skipReasons({ assertionResults }: FileResult): readonly string[] {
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

/** Returns the slowest files, the time of each stage, what was left out, the failures and the totals. */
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
      const ending = exitCode === skippedCode ? 'left out, which STRICT=1 forbids' : `exit code ${exitCode}`;
      return (reasons.length > 0 ? reasons : [ending]).map((text) => `  ${stage.name}: ${text}`);
    });
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length > 0 ? ['', title, ...lines] : [];
  return [
    ...section(
      'Slowest files',
      slowest.map((file) => `${timeText(file.seconds)}  ${file.name}`),
    ),
    ...section('Stages', [...results.map(stageLine), `${timeText(totalSeconds)}  total`]),
    ...section('Left out', leftOutLines(results)),
    ...section('Failed', failures),
    '',
    countsText(totalOf(results)),
  ].join('\n');
}
