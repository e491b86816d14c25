import { matchesGolden } from '../../../../test/integration/dashboard/golden.ts';
import { preparedProblems } from '../../../../test/integration/dashboard/prepared-problems.ts';
import { recordedHistory } from '../../../../test/integration/dashboard/recorded-history.ts';
import { partsOf } from '../../history/change.ts';
import { evidenceOf } from './evidence.ts';
import { modelOf } from '../../diagnosis/model/model.ts';
import { describeChange } from './describe.ts';
import { problemsOf } from '../../diagnosis/problems.ts';

const history = recordedHistory();
const { changes } = history;

/** Lists the problems that appear and disappear with each change. */
function transcript(): string {
  let known = new Set<string>();
  const lines: string[] = [];
  for (let count = 1; count <= changes.length; count++) {
    const problems = problemsOf(modelOf(history.stateAfter(count)), { now: changes[count - 1]?.at ?? 0 });
    for (const problem of problems) {
      if (known.has(problem.key)) continue;
      const { sentence, reasoning, command = '-', suggestion = '-', nextStep = '-', message } = problem;
      const shown = evidenceOf(problem, changes, count, history.stateAfter(count)).map(
        (change) => `  . ${describeChange(change).en}`,
      );
      lines.push(
        `${changes[count - 1]?.revision} + ${problem.key} (${partsOf(problem.workload).name})`,
        ...[sentence.en, reasoning.en, sentence.ko, reasoning.ko, command, suggestion, nextStep, message].map((text) =>
          `  ${text}`.trimEnd(),
        ),
        ...shown,
      );
    }
    const keys = new Set(problems.map(({ key }) => key));
    for (const key of known) if (!keys.has(key)) lines.push(`${changes[count - 1]?.revision} - ${key}`);
    known = keys;
  }
  return `${lines.join('\n')}\n`;
}

test('reports the problems of a recorded cluster as they appear and disappear', () => {
  matchesGolden('pkg/tools/dashboard/model/testdata/problems.txt', transcript());
});

test.each(preparedProblems)('$file: $sentence.en', ({ sentence }) => {
  const problems = problemsOf(modelOf(history.stateAfter(changes.length)), { now: changes.at(-1)?.at ?? 0 });
  expect(problems.map((problem) => problem.sentence)).toContainEqual(sentence);
});

test('each problem has a unique key and a plain sentence in both languages', () => {
  const problems = problemsOf(modelOf(history.stateAfter(changes.length)), { now: changes.at(-1)?.at ?? 0 });
  expect(new Set(problems.map(({ key }) => key)).size).toBe(problems.length);
  for (const { sentence, reasoning } of problems) {
    expect(`${sentence.en}${sentence.ko}`).not.toContain('`');
    expect(sentence.ko).toMatch(/[가-힣]/);
    expect(reasoning.en).not.toBe('');
    expect(`${reasoning.en}${reasoning.ko}`).not.toMatch(/undefined|NaN|Infinity/);
  }
});
