import type { ValueChange, Word, WordPart } from './syntax.ts';

/** A script that is being read, and how far. */
export interface Cursor {
  readonly text: string;
  at: number;
  /** Reads the script of a `$(...)`. */
  readonly scriptOf: (text: string) => Extract<WordPart, { readonly kind: 'output' }>['script'];
}

/** The shell's answer to a script that it cannot read, without `sh: `. */
export class ShellSyntaxError extends Error {}

const ends = ' \t\n;&|<>()';

/** Reads one word; undefined if there is none here. */
export function readWord(cursor: Cursor): Word | undefined {
  const parts: WordPart[] = [];
  const from = cursor.at;
  while (cursor.at < cursor.text.length && !ends.includes(cursor.text[cursor.at] as string)) {
    const letter = cursor.text[cursor.at] as string;
    if (letter === "'") parts.push(plain(readUntil(cursor, "'"), true));
    else if (letter === '"') {
      cursor.at++;
      parts.push(...readQuoted(cursor));
    } else if (letter === '\\') {
      const next = cursor.text[cursor.at + 1] ?? '';
      if (next !== '\n') parts.push(plain(next, true));
      cursor.at += 2;
    } else if (letter === '$' || letter === '`') parts.push(readDollar(cursor, false));
    else {
      parts.push(plain(letter, false));
      cursor.at++;
    }
  }
  return cursor.at === from ? undefined : joined(parts);
}

const plain = (text: string, isQuoted: boolean): WordPart => ({ kind: 'text', text, isQuoted });

function joined(parts: readonly WordPart[]): Word {
  const all: WordPart[] = [];
  for (const part of parts) {
    const last = all.at(-1);
    if (part.kind === 'text' && last?.kind === 'text' && last.isQuoted === part.isQuoted)
      all[all.length - 1] = plain(last.text + part.text, part.isQuoted);
    else all.push(part);
  }
  return all;
}

function readUntil(cursor: Cursor, end: string): string {
  const to = cursor.text.indexOf(end, cursor.at + 1);
  if (to < 0) throw new ShellSyntaxError('syntax error: unterminated quoted string');
  const text = cursor.text.slice(cursor.at + 1, to);
  cursor.at = to + 1;
  return text;
}

/** Reads to the closing quote; what follows an opening one. */
function readQuoted(cursor: Cursor): readonly WordPart[] {
  const parts: WordPart[] = [plain('', true)];
  for (;;) {
    const letter = cursor.text[cursor.at];
    if (letter === undefined) throw new ShellSyntaxError('syntax error: unterminated quoted string');
    if (letter === '"') {
      cursor.at++;
      return parts;
    }
    if (letter === '$' || letter === '`') parts.push(readDollar(cursor, true));
    else if (letter === '\\' && '$`"\\\n'.includes(cursor.text[cursor.at + 1] ?? ' ')) {
      const next = cursor.text[cursor.at + 1] as string;
      if (next !== '\n') parts.push(plain(next, true));
      cursor.at += 2;
    } else {
      parts.push(plain(letter, true));
      cursor.at++;
    }
  }
}

/** Reads a text in which only `$` means something, such as that of a here-document. */
export function readText(text: string, scriptOf: Cursor['scriptOf']): Word {
  return readQuoted({ text: `${text.replaceAll('"', '\\"')}"`, at: 0, scriptOf });
}

function readDollar(cursor: Cursor, isQuoted: boolean): WordPart {
  if (cursor.text[cursor.at] === '`')
    return { kind: 'output', script: cursor.scriptOf(readUntil(cursor, '`')), isQuoted };
  const rest = cursor.text.slice(cursor.at + 1);
  if (rest.startsWith('((')) {
    const text = bracketed(cursor, 1, '(', ')');
    return { kind: 'sum', text: readText(text.slice(1, -1), cursor.scriptOf), isQuoted };
  }
  if (rest.startsWith('('))
    return { kind: 'output', script: cursor.scriptOf(bracketed(cursor, 1, '(', ')')), isQuoted };
  if (rest.startsWith('{')) return changed(bracketed(cursor, 1, '{', '}'), cursor, isQuoted);
  const [name] = /^(?:[A-Za-z_]\w*|[0-9@*#?$!-])/.exec(rest) ?? [];
  cursor.at += 1 + (name?.length ?? 0);
  return name === undefined ? plain('$', isQuoted) : { kind: 'variable', name, isQuoted };
}

/** Reads what is between two brackets that belong together, quotes considered, and goes behind them. */
function bracketed(cursor: Cursor, skip: number, open: string, close: string): string {
  const from = cursor.at + skip + 1;
  let [depth, quote] = [1, ''];
  for (let at = from; at < cursor.text.length; at++) {
    const letter = cursor.text[at] as string;
    if (letter === '\\') at++;
    else if (quote !== '') quote = letter === quote ? '' : quote;
    else if (letter === '"' || letter === "'") quote = letter;
    else if (letter === open) depth++;
    else if (letter === close && --depth === 0) {
      cursor.at = at + 1;
      return cursor.text.slice(from, at);
    }
  }
  throw new ShellSyntaxError(`syntax error: unexpected end of file (expecting "${close}")`);
}

function changed(text: string, { scriptOf }: Cursor, isQuoted: boolean): WordPart {
  const length = /^#([A-Za-z_]\w*|[0-9@*])$/.exec(text)?.[1];
  if (length !== undefined) {
    const change: ValueChange = { operator: 'length', withEmpty: false, word: [] };
    return { kind: 'variable', name: length, isQuoted, change };
  }
  const [whole, name = '', colon, operator, word = ''] =
    /^([A-Za-z_]\w*|[0-9]+|[@*#?$!-])(?:(:?)(##|%%|[-=+?#%])(.*))?$/s.exec(text) ?? [];
  if (whole === undefined) throw new ShellSyntaxError(`syntax error: bad substitution`);
  if (operator === undefined) return { kind: 'variable', name, isQuoted };
  return {
    kind: 'variable',
    name,
    isQuoted,
    change: { operator, withEmpty: colon === ':', word: readText(word.replace(/^(['"])(.*)\1$/s, '$2'), scriptOf) },
  };
}
