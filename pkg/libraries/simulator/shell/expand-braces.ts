import { LimitError } from '../limits.ts';
import { literal, type Word, type WordPart } from './syntax.ts';

const wordsMax = 10_000;

const charOf = (part: WordPart | undefined): string => (part?.kind === 'literal' && !part.isQuoted ? part.text : '');

/** Performs bash's brace expansion: `nginx{1..3}` and `{a,b}.yaml`. Other braces, as in JSONPath, are left alone. */
export function expandBraces(word: Word): readonly Word[] {
  if (!word.some((part) => charOf(part).includes('{'))) return [word];
  return expand(word.flatMap((part) => (charOf(part) === '' ? [part] : [...charOf(part)].map(unquoted))));
}

const unquoted = (text: string): WordPart => literal(text, false);

/** Expands a word whose unquoted literals have one character each. */
function expand(word: Word): readonly Word[] {
  for (let open = 0; open < word.length; open++) {
    const group = charOf(word[open]) === '{' ? readGroup(word, open) : undefined;
    if (group === undefined) continue;
    const alternatives = group.alternatives.flatMap(expand);
    const suffixes = expand(word.slice(group.close + 1));
    if (alternatives.length * suffixes.length > wordsMax) throw tooMany();
    return alternatives.flatMap((middle) => suffixes.map((suffix) => [...word.slice(0, open), ...middle, ...suffix]));
  }
  return [word];
}

const tooMany = (): LimitError => new LimitError(`brace expansion is limited to ${wordsMax} words`);

function readGroup(word: Word, open: number): { alternatives: readonly Word[]; close: number } | undefined {
  const alternatives: Word[] = [];
  let [depth, start] = [0, open + 1];
  for (let at = open; at < word.length; at++) {
    const char = charOf(word[at]);
    if (char === '{') depth++;
    else if (char === ',' && depth === 1) {
      alternatives.push(word.slice(start, at));
      start = at + 1;
    } else if (char === '}' && --depth === 0) {
      const last = word.slice(start, at);
      const found = alternatives.length > 0 ? [...alternatives, last] : sequence(last);
      return found && { alternatives: found, close: at };
    }
  }
  return undefined;
}

function sequence(word: Word): readonly Word[] | undefined {
  const text = word.map((part) => charOf(part) || '?').join('');
  const [, from, to] = /^(-?\d+)\.\.(-?\d+)$/.exec(text) ?? /^([a-z])\.\.([a-z])$/i.exec(text) ?? [];
  if (from === undefined || to === undefined) return undefined;
  const isNumeric = /\d/.test(from);
  const [first, last] = isNumeric ? [Number(from), Number(to)] : [from.charCodeAt(0), to.charCodeAt(0)];
  const length = Math.abs(last - first) + 1;
  if (length > wordsMax) throw tooMany();
  const width = /^0\d/.test(from) ? from.length : 0;
  return Array.from({ length }, (_, index) => {
    const value = first + index * Math.sign(last - first);
    return [unquoted(isNumeric ? String(value).padStart(width, '0') : String.fromCharCode(value))];
  });
}
