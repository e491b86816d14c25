import type { Difference, ReplayResult } from './results.ts';

const textLengthMax = 600;

/** Returns the first failed steps with their differences. Long output is reduced to the differing lines. */
export function failureLines(replays: readonly ReplayResult[], stepsMax: number): readonly string[] {
  const failed = replays.flatMap(({ results }) =>
    results.flatMap(({ name, steps }) => steps.filter((step) => !step.ok).map((step) => ({ name, step }))),
  );
  return failed
    .slice(0, stepsMax)
    .flatMap(({ name, step: { id, what, diff } }) => [
      `${name} ${id ?? ''}: ${what ?? ''}`,
      ...(diff ?? []).flatMap(differenceLines),
    ]);
}

function differenceLines([pointer, expected, got]: Difference): readonly string[] {
  const [left, right] = differingLines(linesOf(expected), linesOf(got));
  return [`  ${pointer}`, ...left.map((line) => `    - ${line}`), ...right.map((line) => `    + ${line}`)];
}

function linesOf(value: unknown): readonly string[] {
  if (value === undefined) return ['(absent)'];
  const text = typeof value === 'string' ? value : JSON.stringify(value);
  return text.split('\n').map((line) => (line.length > textLengthMax ? `${line.slice(0, textLengthMax)}...` : line));
}

/** Leaves out the equal lines at the start and at the end. */
function differingLines(
  left: readonly string[],
  right: readonly string[],
): readonly [readonly string[], readonly string[]] {
  const shorter = Math.min(left.length, right.length);
  let start = 0;
  while (start < shorter && left[start] === right[start]) start++;
  let end = 0;
  while (end < shorter - start && left.at(-1 - end) === right.at(-1 - end)) end++;
  return [left.slice(start, left.length - end), right.slice(start, right.length - end)];
}
