import { matchesGolden } from '../../../test/integration/dashboard/golden.ts';
import { preparedTroubles } from '../../../test/integration/dashboard/prepared-problems.ts';
import { recordedHistory } from '../../../test/integration/dashboard/recorded-history.ts';
import { evidenceOf, troubledName } from './evidence.ts';
import { modelOf } from './model.ts';
import { tell } from './describe.ts';
import { troublesOf } from './problems.ts';

const history = recordedHistory();
const { changes } = history;

/** The troubles after each change, as far as they differ from those before it. */
function chronicle(): string {
  let known = new Set<string>();
  const lines: string[] = [];
  for (let count = 1; count <= changes.length; count++) {
    const troubles = troublesOf(modelOf(history.worldAfter(count)));
    for (const trouble of troubles) {
      if (known.has(trouble.key)) continue;
      const { sentence, reasoning, command = '-', message } = trouble;
      const shown = evidenceOf(trouble, changes, count).map((change) => `  . ${tell(change).en}`);
      lines.push(
        `${changes[count - 1]?.revision} + ${trouble.key} (${troubledName(trouble)})`,
        ...[sentence.en, reasoning.en, sentence.ko, reasoning.ko, command, message].map((text) => `  ${text}`),
        ...shown,
      );
    }
    const keys = new Set(troubles.map(({ key }) => key));
    for (const key of known) if (!keys.has(key)) lines.push(`${changes[count - 1]?.revision} - ${key}`);
    known = keys;
  }
  return `${lines.join('\n')}\n`;
}

test('the troubles of a recorded cluster, as they come and go', () => {
  matchesGolden('pkg/dashboard/model/testdata/problems.txt', chronicle());
});

test.each(preparedTroubles)('$file: $sentence.en', ({ sentence }) => {
  const troubles = troublesOf(modelOf(history.worldAfter(changes.length)));
  expect(troubles.map((trouble) => trouble.sentence)).toContainEqual(sentence);
});

test('a trouble has a sentence without backticks in both languages, and a key of its own', () => {
  const troubles = troublesOf(modelOf(history.worldAfter(changes.length)));
  expect(new Set(troubles.map(({ key }) => key)).size).toBe(troubles.length);
  for (const { sentence, reasoning } of troubles) {
    expect(`${sentence.en}${sentence.ko}`).not.toContain('`');
    expect(sentence.ko).toMatch(/[가-힣]/);
    expect(reasoning.en).not.toBe('');
    expect(`${reasoning.en}${reasoning.ko}`).not.toMatch(/undefined|NaN|Infinity/);
  }
});
