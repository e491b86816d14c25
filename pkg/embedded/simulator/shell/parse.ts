import { type Cursor, readText, readWord, ShellSyntaxError } from './parse-word.ts';
import type { Command, Redirect, Step, Word } from './syntax.ts';

/** A script that is being read, with the here-documents whose texts begin after this line. */
interface Reading extends Cursor {
  readonly expected: { readonly end: string; readonly isPlain: boolean; readonly fill: (text: Word) => void }[];
}

const closing = new Set(['then', 'do', 'done', 'fi', 'elif', 'else', 'esac', '}', ')', ';;']);

/** Reads a script of the small shell. Throws SyntaxFault. */
export function parseScript(text: string): Command {
  const reading: Reading = { text, at: 0, scriptOf: parseScript, expected: [] };
  const script = readList(reading);
  skip(reading);
  if (reading.at < text.length) throw unexpected(reading);
  return script;
}

function unexpected(reading: Reading): ShellSyntaxError {
  const rest = reading.text.slice(reading.at).trimStart();
  const [next = ''] = /^(?:;;|&&|\|\||[^\s;&|()]+|.)/.exec(rest) ?? [];
  return new ShellSyntaxError(
    next === '' ? 'syntax error: unexpected end of file' : `syntax error: unexpected "${next}"`,
  );
}

/** Goes over blanks, comments and, unless the line matters, its end. */
function skip(reading: Reading, isLine = false): void {
  for (;;) {
    const letter = reading.text[reading.at];
    if (letter === '#') {
      while (reading.at < reading.text.length && reading.text[reading.at] !== '\n') reading.at++;
    } else if (letter === '\\' && reading.text[reading.at + 1] === '\n') reading.at += 2;
    else if (letter === ' ' || letter === '\t') reading.at++;
    else if (letter === '\n' && !isLine) endLine(reading);
    else return;
  }
}

function endLine(reading: Reading): void {
  reading.at++;
  for (const { end, isPlain, fill } of reading.expected.splice(0)) {
    const lines: string[] = [];
    for (let line = ''; ; lines.push(line)) {
      if (reading.at >= reading.text.length) break;
      const to = reading.text.indexOf('\n', reading.at);
      line = reading.text.slice(reading.at, to < 0 ? undefined : to);
      reading.at = to < 0 ? reading.text.length : to + 1;
      if (line === end) break;
    }
    const text = lines.map((line) => `${line}\n`).join('');
    fill(isPlain ? [{ kind: 'text', text, isQuoted: true }] : readText(text, reading.scriptOf));
  }
}

/** The word that comes next as it is written, without taking it. */
const ahead = ({ text, at }: Reading): string => /^(?:;;|[^\s;&|()<>]+|[()])/.exec(text.slice(at, at + 64))?.[0] ?? '';

function take(reading: Reading, word: string): boolean {
  skip(reading);
  if (ahead(reading) !== word) return false;
  reading.at += word.length;
  return true;
}

function need(reading: Reading, word: string): void {
  if (!take(reading, word)) throw unexpected(reading);
}

function readList(reading: Reading): Command {
  const steps: Step[] = [];
  for (;;) {
    skip(reading);
    if (reading.at >= reading.text.length || closing.has(ahead(reading))) break;
    const command = readPipe(reading);
    skip(reading, true);
    const [separator] = /^(?:&&|\|\||;(?!;)|&|\n)/.exec(reading.text.slice(reading.at, reading.at + 2)) ?? [];
    steps.push({ command, then: separator === undefined || separator === '\n' ? ';' : (separator as Step['then']) });
    if (separator === '\n') endLine(reading);
    else reading.at += separator?.length ?? 0;
    if (separator === undefined) break;
  }
  return { kind: 'list', steps };
}

function readPipe(reading: Reading): Command {
  const isNegated = take(reading, '!');
  const commands = [readCommand(reading)];
  for (;;) {
    skip(reading, true);
    if (!/^\|(?!\|)/.test(reading.text.slice(reading.at, reading.at + 2))) break;
    reading.at++;
    commands.push(readCommand(reading));
  }
  const [only] = commands;
  return commands.length === 1 && !isNegated ? (only as Command) : { kind: 'pipe', commands, isNegated };
}

function readCommand(reading: Reading): Command {
  skip(reading);
  const compound = readCompound(reading);
  if (compound === undefined) return readSimple(reading);
  const redirects = readRedirects(reading);
  return redirects.length === 0 ? compound : { kind: 'redirected', body: compound, redirects };
}

function readCompound(reading: Reading): Command | undefined {
  const word = ahead(reading);
  const [, name] = /^([A-Za-z_]\w*)[ \t]*\([ \t]*\)/.exec(reading.text.slice(reading.at, reading.at + 200)) ?? [];
  if (name !== undefined) {
    reading.at = reading.text.indexOf(')', reading.at) + 1;
    return { kind: 'function', name, body: readCommand(reading) };
  }
  if (!['while', 'until', 'for', 'if', 'case', '{', '('].includes(word)) return undefined;
  reading.at += word.length;
  switch (word) {
    case 'while':
    case 'until': {
      const test = readList(reading);
      return { kind: 'loop', isUntil: word === 'until', test, body: readBody(reading) };
    }
    case 'for':
      return readFor(reading);
    case 'if':
      return readIf(reading);
    case 'case':
      return readCase(reading);
    default: {
      const body = readList(reading);
      need(reading, word === '(' ? ')' : '}');
      return word === '(' ? { kind: 'subshell', body } : body;
    }
  }
}

function readBody(reading: Reading): Command {
  need(reading, 'do');
  const body = readList(reading);
  need(reading, 'done');
  return body;
}

function readFor(reading: Reading): Command {
  skip(reading);
  const name = ahead(reading);
  reading.at += name.length;
  const words: Word[] = [];
  if (take(reading, 'in')) {
    for (;;) {
      skip(reading, true);
      const word = readWord(reading);
      if (word === undefined) break;
      words.push(word);
    }
  } else words.push([{ kind: 'variable', name: '@', isQuoted: true }]);
  skip(reading, true);
  if (reading.text[reading.at] === ';') reading.at++;
  return { kind: 'for', name, words, body: readBody(reading) };
}

function readIf(reading: Reading): Command {
  const branches: { test: Command; body: Command }[] = [];
  do {
    const test = readList(reading);
    need(reading, 'then');
    branches.push({ test, body: readList(reading) });
  } while (take(reading, 'elif'));
  const otherwise = take(reading, 'else') ? readList(reading) : undefined;
  need(reading, 'fi');
  return { kind: 'if', branches, otherwise };
}

function readCase(reading: Reading): Command {
  skip(reading);
  const word = readWord(reading) ?? [];
  need(reading, 'in');
  const arms: { patterns: Word[]; body: Command }[] = [];
  while (!take(reading, 'esac')) {
    if (reading.at >= reading.text.length) throw unexpected(reading);
    take(reading, '(');
    const patterns: Word[] = [];
    for (;;) {
      skip(reading);
      patterns.push(readWord(reading) ?? []);
      skip(reading);
      if (reading.text[reading.at] !== '|') break;
      reading.at++;
    }
    need(reading, ')');
    arms.push({ patterns, body: readList(reading) });
    take(reading, ';;');
  }
  return { kind: 'case', word, arms };
}

function readRedirects(reading: Reading): readonly Redirect[] {
  const found: Redirect[] = [];
  for (;;) {
    skip(reading, true);
    const redirect = readRedirect(reading);
    if (redirect.length === 0) return found;
    found.push(...redirect);
  }
}

function readRedirect(reading: Reading): readonly Redirect[] {
  const [whole, number, sign] =
    /^([012]?)(<<-?|>>|>&|<&|>|<)/.exec(reading.text.slice(reading.at, reading.at + 4)) ??
    /^(&)(>)/.exec(reading.text.slice(reading.at, reading.at + 2)) ??
    [];
  if (whole === undefined || sign === undefined) return [];
  reading.at += whole.length;
  skip(reading, true);
  const target = readWord(reading);
  if (target === undefined) throw unexpected(reading);
  const from = (number === '' || number === '&' ? (sign.startsWith('<') ? 0 : 1) : Number(number)) as 0 | 1 | 2;
  if (sign.startsWith('<<')) {
    const redirect: { -readonly [Key in keyof Redirect]: Redirect[Key] } = { from, kind: 'text', target };
    const end = target.map((part) => (part.kind === 'text' ? part.text : '')).join('');
    const isPlain = target.some(({ isQuoted }) => isQuoted);
    reading.expected.push({ end, isPlain, fill: (text) => void (redirect.target = text) });
    return [redirect];
  }
  const kinds = { '>': 'write', '>>': 'append', '<': 'read', '>&': 'same', '<&': 'same' } as const;
  const redirect = { from, kind: kinds[sign as keyof typeof kinds], target };
  const both: Redirect = { from: 2, kind: 'same', target: [{ kind: 'text', text: '1', isQuoted: false }] };
  return number === '&' ? [redirect, both] : [redirect];
}

function readSimple(reading: Reading): Command {
  const values: [string, Word][] = [];
  const words: Word[] = [];
  const redirects: Redirect[] = [];
  for (;;) {
    redirects.push(...readRedirects(reading));
    const [, name] = /^([A-Za-z_]\w*)=/.exec(reading.text.slice(reading.at, reading.at + 128)) ?? [];
    if (name !== undefined && words.length === 0) {
      reading.at += name.length + 1;
      values.push([name, readWord(reading) ?? []]);
      continue;
    }
    const word = readWord(reading);
    if (word === undefined) break;
    words.push(word);
  }
  if (words.length + values.length + redirects.length === 0) throw unexpected(reading);
  return { kind: 'simple', values, words, redirects };
}
