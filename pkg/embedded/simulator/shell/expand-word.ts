import { resolvePath, type Files } from '../files.ts';
import { assertWithinLimit } from '../limits.ts';
import { evaluate } from './arithmetic.ts';
import type { Command, ValueChange, Word, WordPart } from './syntax.ts';

/** What words are expanded with. */
export interface Values {
  get(name: string): string | undefined;
  set(name: string, value: string): void;
  /** `$1` and those after it. */
  readonly positional: readonly string[];
  readonly cwd: string;
  readonly files: Files;
  /** Runs a script and returns what it printed. */
  output(script: Command): Promise<string>;
}

/** One piece of an expanded word. Only pieces without quotes are split, and only their `*` and `?` mean files. */
interface Piece {
  readonly text: string;
  readonly isQuoted: boolean;
}

/** Throws Error for `${NAME:?why}`. */
async function partText(part: WordPart, values: Values): Promise<string> {
  switch (part.kind) {
    case 'text':
      return part.text;
    case 'output':
      return (await values.output(part.script)).replace(/\n+$/, '');
    case 'sum':
      return String(evaluate(await wordText(part.text, values), values));
    case 'variable': {
      const value = part.name === '@' || part.name === '*' ? values.positional.join(' ') : values.get(part.name);
      return part.change === undefined ? (value ?? '') : changedValue(part.name, value, part.change, values);
    }
  }
}

async function changedValue(
  name: string,
  value: string | undefined,
  { operator, withEmpty, word }: ValueChange,
  values: Values,
): Promise<string> {
  const isSet = value !== undefined && !(withEmpty && value === '');
  const text = await wordText(word, values);
  switch (operator) {
    case 'length':
      return String((value ?? '').length);
    case '-':
      return isSet ? value : text;
    case '+':
      return isSet ? text : '';
    case '=':
      if (!isSet) values.set(name, text);
      return isSet ? value : text;
    case '?':
      if (!isSet) throw new Error(`${name}: ${text === '' ? 'parameter not set' : text}`);
      return value;
    default:
      return withoutEnd(value ?? '', text, operator);
  }
}

function withoutEnd(value: string, pattern: string, operator: string): string {
  const lengths = Array.from({ length: value.length + 1 }, (_, length) => length);
  if (operator.length === 2) lengths.reverse();
  const shape = patternShape(pattern);
  const isFront = operator.startsWith('#');
  const found = lengths.find((length) =>
    shape.test(isFront ? value.slice(0, length) : value.slice(value.length - length)),
  );
  if (found === undefined) return value;
  return isFront ? value.slice(found) : value.slice(0, value.length - found);
}

/** The regular expression for a pattern with `*`, `?` and `[...]`. */
export function patternShape(pattern: string): RegExp {
  const source = pattern.replace(/\[!?[^\]]+\]|[\s\S]/g, (piece) => {
    if (piece === '*') return '[^]*';
    if (piece === '?') return '[^]';
    if (piece.length > 1) return piece.replace('[!', '[^').replaceAll('\\', '\\\\');
    return piece.replace(/[.+^${}()|[\]\\/]/, '\\$&');
  });
  return new RegExp(`^${source}$`);
}

/** Returns a word as one text, as in an assignment. */
export async function wordText(word: Word, values: Values): Promise<string> {
  let text = '';
  for (const part of word) text = assertWithinLimit(text + (await partText(part, values)));
  return text;
}

/** Returns the words that a command gets. */
export async function expandWords(words: readonly Word[], values: Values): Promise<readonly string[]> {
  const all: string[] = [];
  for (const word of words) {
    const [only] = word;
    const arePositional = word.find((part) => part.kind === 'variable' && part.name === '@' && part.isQuoted);
    if (
      arePositional !== undefined &&
      word.every((part) => part === arePositional || (part.kind === 'text' && part.text === ''))
    ) {
      all.push(...values.positional);
      continue;
    }
    if (word.length === 1 && only?.kind === 'text' && only.isQuoted) {
      all.push(only.text);
      continue;
    }
    const pieces: Piece[] = [];
    for (const part of word)
      pieces.push({ text: await partText(part, values), isQuoted: part.isQuoted || part.kind === 'text' });
    const isGlob = word.some((part) => !part.isQuoted && part.kind === 'text' && /[*?[]/.test(part.text));
    for (const field of split(pieces)) all.push(...(isGlob ? matching(field, values) : [field]));
  }
  return all;
}

/** Splits at the blanks of pieces that are not quoted. */
function split(pieces: readonly Piece[]): readonly string[] {
  const fields: string[] = [];
  let open: string | undefined;
  for (const { text, isQuoted } of pieces) {
    if (isQuoted) {
      open = assertWithinLimit((open ?? '') + text);
      continue;
    }
    for (const part of text.split(/([ \t\n]+)/))
      if (/^[ \t\n]+$/.test(part)) {
        if (open !== undefined) fields.push(open);
        open = undefined;
      } else if (part !== '') open = (open ?? '') + part;
  }
  return open === undefined ? fields : [...fields, open];
}

/** The files that a pattern means; the pattern itself if there are none. */
function matching(pattern: string, { cwd, files }: Values): readonly string[] {
  const parts = pattern.split('/');
  let found = [pattern.startsWith('/') ? '/' : ''];
  for (const part of parts.filter((one) => one !== '')) {
    const shape = patternShape(part);
    found = found.flatMap((before) =>
      (files.list(resolvePath(cwd, before)) ?? [])
        .map((name) => name.replace(/\/$/, ''))
        .filter((name) => shape.test(name) && (part.startsWith('.') || !name.startsWith('.')))
        .map((name) => (before === '' || before === '/' ? before + name : `${before}/${name}`)),
    );
  }
  return found.length === 0 ? [pattern] : found;
}
