import { unescape } from '../commands/format.ts';
import { type Command, literal, type Modifier, ShellSyntaxError, type Word, type WordPart } from './syntax.ts';

/** A position in a script. */
export interface Cursor {
  text: string;
  at: number;
  /** Parses the script inside a command substitution. */
  readonly parseScript: (text: string) => Command;
}

const metacharacters = ' \t\n;&|<>()';
const unterminated = (): ShellSyntaxError => new ShellSyntaxError('unterminated quoted string', true);

/** Reads one word, or returns undefined if the cursor is not at one. */
export function readWord(cursor: Cursor, isAssignedValue = false): Word | undefined {
  const { text, at: start } = cursor;
  if (text.startsWith('<(', start))
    return [{ kind: 'process', script: cursor.parseScript(readBracketed(cursor, '(', ')')), isQuoted: true }];
  const parts: WordPart[] = [];
  while (cursor.at < text.length && !metacharacters.includes(text.charAt(cursor.at))) {
    const char = text.charAt(cursor.at);
    if (char === "'") parts.push(literal(readUntil(cursor, "'"), true));
    else if (char === '"') {
      cursor.at++;
      parts.push(...readInterpolated(cursor, '"'));
    } else if (char === '\\') {
      const next = text.charAt(cursor.at + 1);
      if (next !== '\n') parts.push(literal(next, true));
      cursor.at += 2;
    } else if (char === '$' || char === '`') parts.push(readExpansion(cursor, false));
    else {
      const isHome = char === '~' && isTildePrefix(cursor, start, isAssignedValue);
      parts.push(isHome ? { kind: 'variable', name: 'HOME', isQuoted: true } : literal(char, false));
      cursor.at++;
    }
  }
  return cursor.at === start ? undefined : mergeLiterals(parts);
}

/** A tilde expands at the start of a word, and after the `=` or a `:` of an assignment. */
function isTildePrefix({ text, at }: Cursor, start: number, isAssignedValue: boolean): boolean {
  if (!`/:${metacharacters}`.includes(text.charAt(at + 1))) return false;
  const before = text.slice(start, at);
  return before === '' || (isAssignedValue ? before.endsWith(':') : /^\w+=(?:.*:)?$/.test(before));
}

function mergeLiterals(parts: readonly WordPart[]): Word {
  const merged: WordPart[] = [];
  for (const part of parts) {
    const last = merged.at(-1);
    if (part.kind === 'literal' && last?.kind === 'literal' && last.isQuoted === part.isQuoted)
      merged[merged.length - 1] = literal(last.text + part.text, part.isQuoted);
    else merged.push(part);
  }
  return merged;
}

function readUntil(cursor: Cursor, quote: string): string {
  const end = cursor.text.indexOf(quote, cursor.at + 1);
  if (end < 0) throw unterminated();
  const text = cursor.text.slice(cursor.at + 1, end);
  cursor.at = end + 1;
  return text;
}

/** Reads text in which only expansions and backslashes are special, up to a closing quote or (for '') to the end. */
function readInterpolated(cursor: Cursor, quote: '"' | ''): Word {
  const parts: WordPart[] = [literal('', true)];
  for (let char = cursor.text.charAt(cursor.at); char !== quote; char = cursor.text.charAt(cursor.at)) {
    if (char === '') throw unterminated();
    const next = cursor.text[cursor.at + 1] ?? ' ';
    if (char === '$' || char === '`') parts.push(readExpansion(cursor, true));
    else if (char === '\\' && `$\`\\\n${quote}`.includes(next)) {
      if (next !== '\n') parts.push(literal(next, true));
      cursor.at += 2;
    } else {
      parts.push(literal(char, true));
      cursor.at++;
    }
  }
  cursor.at++;
  return mergeLiterals(parts);
}

/** Parses the body of a here-document, or an operand inside `${...}` or `$((...))`. */
export const parseInterpolated = (text: string, { parseScript }: Cursor): Word =>
  readInterpolated({ text, at: 0, parseScript }, '');

function readExpansion(cursor: Cursor, isQuoted: boolean): WordPart {
  if (cursor.text[cursor.at] === '`')
    return { kind: 'command', script: cursor.parseScript(readUntil(cursor, '`')), isQuoted };
  const rest = cursor.text.slice(cursor.at + 1);
  if (rest.startsWith('((')) {
    const expression = parseInterpolated(readBracketed(cursor, '(', ')').slice(1, -1), cursor);
    return { kind: 'arithmetic', expression, isQuoted };
  }
  if (rest.startsWith('('))
    return { kind: 'command', script: cursor.parseScript(readBracketed(cursor, '(', ')')), isQuoted };
  if (rest.startsWith('{')) return parseParameter(readBracketed(cursor, '{', '}'), cursor, isQuoted);
  if (rest.startsWith("'") && !isQuoted) {
    const [quoted, body = ''] = /^'((?:[^'\\]|\\.)*)'/s.exec(rest) ?? [];
    if (quoted === undefined) throw unterminated();
    cursor.at += 1 + quoted.length;
    return literal(unescape(body.replaceAll("\\'", "'")), true);
  }
  const [name] = /^(?:[A-Za-z_]\w*|[0-9@*#?$!-])/.exec(rest) ?? [];
  cursor.at += 1 + (name?.length ?? 0);
  return name === undefined ? literal('$', isQuoted) : { kind: 'variable', name, isQuoted };
}

/** Reads the text between matching brackets. The cursor must be one character before the opening bracket. */
export function readBracketed(cursor: Cursor, open: string, close: string): string {
  const start = cursor.at + 2;
  let [depth, quote] = [1, ''];
  for (let at = start; at < cursor.text.length; at++) {
    const char = cursor.text.charAt(at);
    if (char === '\\' && quote !== "'") at++;
    else if (quote !== '') quote = char === quote ? '' : quote;
    else if (char === '"' || char === "'") quote = char;
    else if (char === open) depth++;
    else if (char === close && --depth === 0) {
      cursor.at = at + 1;
      return cursor.text.slice(start, at);
    }
  }
  throw new ShellSyntaxError(`unexpected end of file (expecting "${close}")`, true);
}

function parseParameter(text: string, cursor: Cursor, isQuoted: boolean): WordPart {
  const [, measured] = /^#([A-Za-z_]\w*|[0-9@*])$/.exec(text) ?? [];
  if (measured !== undefined)
    return { kind: 'variable', name: measured, isQuoted, modifier: { operator: 'length', hasColon: false, word: [] } };
  const [, name, rest = ''] = /^([A-Za-z_]\w*|[0-9]+|[@*#?$!-])(.*)$/s.exec(text) ?? [];
  if (name !== undefined && rest === '') return { kind: 'variable', name, isQuoted };
  const modifier = parseModifier(rest, cursor);
  if (name === undefined || modifier === undefined)
    return { kind: 'invalid', message: `\${${text}}: bad substitution`, isQuoted: true };
  return { kind: 'variable', name, isQuoted, modifier };
}

function parseModifier(text: string, cursor: Cursor): Modifier | undefined {
  const operand = (source = ''): Word => parseInterpolated(source.replace(/^(['"])(.*)\1$/s, '$2'), cursor);
  const [, colon, operator, word] = /^(:?)(##|%%|[-=+?#%])(.*)$/s.exec(text) ?? [];
  if (operator !== undefined) return { operator, hasColon: colon === ':', word: operand(word) };
  const [, slashes, pattern, replacement] = /^(\/\/?)((?:[^/\\]|\\.)+)(?:\/(.*))?$/s.exec(text) ?? [];
  if (slashes !== undefined)
    return {
      operator: slashes,
      hasColon: false,
      word: operand(pattern?.replaceAll('\\/', '/')),
      second: operand(replacement),
    };
  const [, offset, length] = /^:([^:]*)(?::(.+))?$/.exec(text) ?? [];
  if (offset === undefined) return undefined;
  const slice = { operator: 'slice', hasColon: true, word: operand(offset) };
  return length === undefined ? slice : { ...slice, second: operand(length) };
}
