/** What known-differences.ts requires of the two answers. */
import { parseAllDocuments, visit } from 'yaml';
import type { Difference } from '../oracle.ts';

/** Returns the strings among the values of an answer. */
function stringsIn(answer: unknown): readonly string[] {
  if (typeof answer === 'string') return [answer];
  if (typeof answer !== 'object' || answer === null || 'bigint' in answer) return [];
  return Object.values(answer).flatMap(stringsIn);
}

/** Returns a text's words, both as they are written and with escapes and base64 decoded. */
function wordsOfText(text: string): string {
  const scalars = [text];
  for (const document of parseAllDocuments(text, { schema: 'failsafe' })) {
    visit(document, {
      Scalar: (_, { source = '', tag }) => {
        scalars.push(tag?.endsWith('binary') ? String(Buffer.from(source, 'base64')) : source);
      },
    });
  }
  return scalars.join(' ');
}

/** If only one side accepts a text, its answer has nothing to be compared with, but must not invent a word. */
function isReadFromText(answer: unknown, { input }: Difference): boolean {
  if (typeof answer !== 'object' || answer === null) return false;
  const words = wordsOfText((input as { text: string }).text);
  const answerWords = stringsIn(answer).flatMap((text) => text.match(/\w+/g) ?? []);
  return answerWords.every((word) => words.includes(word));
}

export const onlyCoxswainAccepts = (difference: Difference): boolean =>
  difference.want === null && isReadFromText(difference.got, difference);

export const onlyGoAccepts = ({ want, got }: Difference): boolean =>
  got === null && typeof want === 'object' && want !== null;

/** Reports whether one side rejects the text, or both read the same letters and digits from it. */
export function differsOnlyInSyntax(difference: Difference): boolean {
  const { want, got } = difference;
  if (want === null || got === null) return onlyCoxswainAccepts(difference) || onlyGoAccepts(difference);
  const letters = (answer: unknown): string => [...JSON.stringify(answer).replace(/\\.|null|\W/g, '')].sort().join('');
  return letters(want) === letters(got);
}

/** Reports whether Coxswain's answer has every string of Go's, and otherwise only words of the text. */
export function readsMore(difference: Difference): boolean {
  const ours = stringsIn(difference.got);
  return stringsIn(difference.want).every((text) => ours.includes(text)) && isReadFromText(difference.got, difference);
}
