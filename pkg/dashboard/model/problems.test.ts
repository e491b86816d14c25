import { matchesGolden } from '../../../test/integration/dashboard/golden.ts';
import { preparedProblems } from '../../../test/integration/dashboard/prepared-problems.ts';
import { recordedHistory } from '../../../test/integration/dashboard/recorded-history.ts';
import { evidenceOf, subjectName } from './evidence.ts';
import { modelOf } from '../../diagnosis/model/model.ts';
import { describeChange } from './describe.ts';
import { problemsOf } from '../../diagnosis/problems.ts';

const history = recordedHistory();
const { changes } = history;

/** The troubles after each change, as far as they differ from those before it. */
function chronicle(): string {
  let known = new Set<string>();
  const lines: string[] = [];
  for (let count = 1; count <= changes.length; count++) {
    const problems = problemsOf(modelOf(history.stateAfter(count)));
    for (const problem of problems) {
      if (known.has(problem.key)) continue;
      const { sentence, reasoning, command = '-', message } = problem;
      const shown = evidenceOf(problem, changes, count).map((change) => `  . ${describeChange(change).en}`);
      lines.push(
        `${changes[count - 1]?.revision} + ${problem.key} (${subjectName(problem)})`,
        ...[sentence.en, reasoning.en, sentence.ko, reasoning.ko, command, message].map((text) => `  ${text}`),
        ...shown,
      );
    }
    const keys = new Set(problems.map(({ key }) => key));
    for (const key of known) if (!keys.has(key)) lines.push(`${changes[count - 1]?.revision} - ${key}`);
    known = keys;
  }
  return `${lines.join('\n')}\n`;
}

test('the troubles of a recorded cluster, as they come and go', () => {
  matchesGolden('pkg/dashboard/model/testdata/problems.txt', chronicle());
});

test.each(preparedProblems)('$file: $sentence.en', ({ sentence }) => {
  const problems = problemsOf(modelOf(history.stateAfter(changes.length)));
  expect(problems.map((problem) => problem.sentence)).toContainEqual(sentence);
});

test('a trouble has a sentence without backticks in both languages, and a key of its own', () => {
  const problems = problemsOf(modelOf(history.stateAfter(changes.length)));
  expect(new Set(problems.map(({ key }) => key)).size).toBe(problems.length);
  for (const { sentence, reasoning } of problems) {
    expect(`${sentence.en}${sentence.ko}`).not.toContain('`');
    expect(sentence.ko).toMatch(/[가-힣]/);
    expect(reasoning.en).not.toBe('');
    expect(`${reasoning.en}${reasoning.ko}`).not.toMatch(/undefined|NaN|Infinity/);
  }
});
