import { type Cursor, parseInterpolated, readBracketed, readWord } from './parse-word.ts';
import { type Command, type ListItem, literal, type Redirect, ShellSyntaxError, type Word } from './syntax.ts';

export interface ParseOptions {
  readonly aliases?: ReadonlyMap<string, string>;
  /** Whether more lines may follow. If so, an open here-document or a trailing backslash makes the script incomplete. */
  readonly expectsMore?: boolean;
}

interface PendingHeredoc {
  readonly delimiter: string;
  readonly isQuoted: boolean;
  readonly stripsTabs: boolean;
  readonly redirect: Redirect;
}

interface Parser extends Cursor, ParseOptions {
  /** Here-documents whose bodies start after the current line. */
  readonly heredocs: PendingHeredoc[];
  /** For each expanded alias, the length of the text after it. An alias is not expanded again inside itself. */
  readonly expandedAliases: Map<string, number>;
}

const closingWords = new Set(['then', 'do', 'done', 'fi', 'elif', 'else', 'esac', '}', ')', ';;']);
const endOfFile = (): ShellSyntaxError => new ShellSyntaxError('unexpected end of file', true);

/** Parses a POSIX shell script with common bash extensions. Throws ShellSyntaxError. */
export function parseScript(text: string, options: ParseOptions = {}): Command {
  const parser: Parser = {
    ...options,
    text,
    at: 0,
    parseScript: (inner) => parseScript(inner, { ...options, expectsMore: false }),
    heredocs: [],
    expandedAliases: new Map(),
  };
  const script = readList(parser);
  skipSpace(parser);
  if (parser.at < parser.text.length) throw unexpected(parser);
  if (options.expectsMore === true && /(?<!\\)(?:\\\\)*\\\n$/.test(text.slice(-64))) throw endOfFile();
  return script;
}

function unexpected({ text, at }: Parser): ShellSyntaxError {
  const [token] = /^(?:;;|&&|\|\||[^\s;&|()]+|.)/.exec(text.slice(at).trimStart()) ?? [];
  return token === undefined ? endOfFile() : new ShellSyntaxError(`unexpected "${token}"`);
}

/** Skips blanks, comments and, unless `withinLine` is set, newlines. */
function skipSpace(parser: Parser, withinLine = false): void {
  for (;;) {
    const char = parser.text[parser.at];
    if (char === '#') {
      while (parser.at < parser.text.length && parser.text[parser.at] !== '\n') parser.at++;
    } else if (char === '\\' && parser.text[parser.at + 1] === '\n') parser.at += 2;
    else if (char === ' ' || char === '\t') parser.at++;
    else if (char === '\n' && !withinLine) readNewline(parser);
    else return;
  }
}

function readNewline(parser: Parser): void {
  parser.at++;
  for (const heredoc of parser.heredocs.splice(0)) {
    const body = readHeredoc(parser, heredoc);
    heredoc.redirect.target = heredoc.isQuoted ? [literal(body, true)] : parseInterpolated(body, parser);
  }
}

function readHeredoc(parser: Parser, { delimiter, stripsTabs }: PendingHeredoc): string {
  let body = '';
  while (parser.at < parser.text.length) {
    const end = parser.text.indexOf('\n', parser.at);
    const raw = parser.text.slice(parser.at, end < 0 ? undefined : end);
    parser.at += raw.length + 1;
    const line = stripsTabs ? raw.replace(/^\t+/, '') : raw;
    if (line === delimiter) return body;
    body += `${line}\n`;
  }
  if (parser.expectsMore === true) throw endOfFile();
  return body;
}

/** Returns the next token without consuming it. */
const peek = ({ text, at }: Parser): string => /^(?:;;|[^\s;&|()<>]+|[()])/.exec(text.slice(at, at + 64))?.[0] ?? '';

function accept(parser: Parser, token: string): boolean {
  skipSpace(parser);
  if (peek(parser) !== token) return false;
  parser.at += token.length;
  return true;
}

function expect(parser: Parser, token: string): void {
  if (!accept(parser, token)) throw unexpected(parser);
}

const separators = ['&&', '||', ';', '&'] as const;

function readList(parser: Parser): Command {
  const items: ListItem[] = [];
  for (;;) {
    skipSpace(parser);
    if (parser.at >= parser.text.length || closingWords.has(peek(parser))) break;
    const start = parser.at;
    const command = readPipeline(parser);
    const source = parser.text.slice(start, parser.at).trim();
    skipSpace(parser, true);
    const separator = separators.find((token) => parser.text.startsWith(token, parser.at) && peek(parser) !== ';;');
    items.push({ command, source, separator: separator ?? ';' });
    if (separator !== undefined) parser.at += separator.length;
    else if (parser.text[parser.at] !== '\n') break;
  }
  if (items.at(-1)?.separator.length === 2) throw unexpected(parser);
  return { kind: 'list', items };
}

function readPipeline(parser: Parser): Command {
  const isNegated = accept(parser, '!');
  const first = readCommand(parser);
  const commands = [first];
  for (;;) {
    skipSpace(parser, true);
    if (!/^\|(?!\|)/.test(parser.text.slice(parser.at, parser.at + 2))) break;
    parser.at++;
    commands.push(readCommand(parser));
  }
  return commands.length === 1 && !isNegated ? first : { kind: 'pipeline', commands, isNegated };
}

/** Replaces an alias with its text, which may contain any shell syntax. */
function expandAliases(parser: Parser): void {
  for (;;) {
    skipSpace(parser);
    const name = peek(parser);
    const replacement = parser.aliases?.get(name);
    const remaining = parser.text.length - parser.at;
    if (replacement === undefined || remaining > (parser.expandedAliases.get(name) ?? Infinity)) return;
    parser.expandedAliases.set(name, remaining - name.length);
    parser.text = parser.text.slice(0, parser.at) + replacement + parser.text.slice(parser.at + name.length);
  }
}

function readCommand(parser: Parser): Command {
  expandAliases(parser);
  const body = readCompound(parser);
  if (body === undefined) return readSimple(parser);
  const redirects = readRedirects(parser);
  return redirects.length === 0 ? body : { kind: 'redirected', body, redirects };
}

const functionHeader = /^(?:function[ \t]+([\w-]+)(?:[ \t]*\(\))?|([A-Za-z_][\w-]*)[ \t]*\([ \t]*\))/;

function readCompound(parser: Parser): Command | undefined {
  const [header, keywordName, name = keywordName] =
    functionHeader.exec(parser.text.slice(parser.at, parser.at + 200)) ?? [];
  if (header !== undefined && name !== undefined) {
    parser.at += header.length;
    return { kind: 'function', name, body: readCommand(parser) };
  }
  const token = peek(parser);
  if (!['while', 'until', 'for', 'if', 'case', '[[', '{', '('].includes(token)) return undefined;
  parser.at += token.length;
  switch (token) {
    case 'while':
    case 'until':
      return { kind: 'loop', isUntil: token === 'until', test: readList(parser), body: readLoopBody(parser) };
    case 'for':
      return readFor(parser);
    case 'if':
      return readIf(parser);
    case 'case':
      return readCase(parser);
    case '[[':
      return readConditional(parser);
    default: {
      const body = readList(parser);
      expect(parser, token === '(' ? ')' : '}');
      return token === '(' ? { kind: 'subshell', body } : body;
    }
  }
}

function readLoopBody(parser: Parser): Command {
  expect(parser, 'do');
  const body = readList(parser);
  expect(parser, 'done');
  return body;
}

function readFor(parser: Parser): Command {
  skipSpace(parser);
  const name = peek(parser);
  if (!/^[A-Za-z_]\w*$/.test(name)) throw unexpected(parser);
  parser.at += name.length;
  const words: Word[] = [];
  if (accept(parser, 'in')) {
    for (;;) {
      skipSpace(parser, true);
      const word = readWord(parser);
      if (word === undefined) break;
      words.push(word);
    }
  } else words.push([{ kind: 'variable', name: '@', isQuoted: true }]);
  skipSpace(parser, true);
  if (parser.text[parser.at] === ';') parser.at++;
  return { kind: 'for', name, words, body: readLoopBody(parser) };
}

function readIf(parser: Parser): Command {
  const branches: { test: Command; body: Command }[] = [];
  do {
    const test = readList(parser);
    expect(parser, 'then');
    branches.push({ test, body: readList(parser) });
  } while (accept(parser, 'elif'));
  const otherwise = accept(parser, 'else') ? readList(parser) : undefined;
  expect(parser, 'fi');
  return { kind: 'if', branches, otherwise };
}

function readCase(parser: Parser): Command {
  skipSpace(parser);
  const word = readWord(parser) ?? [];
  expect(parser, 'in');
  const arms: { patterns: Word[]; body: Command }[] = [];
  while (!accept(parser, 'esac')) {
    if (parser.at >= parser.text.length) throw endOfFile();
    accept(parser, '(');
    const patterns: Word[] = [];
    for (;;) {
      skipSpace(parser);
      patterns.push(readWord(parser) ?? []);
      skipSpace(parser);
      if (parser.text[parser.at] !== '|') break;
      parser.at++;
    }
    expect(parser, ')');
    arms.push({ patterns, body: readList(parser) });
    accept(parser, ';;');
  }
  return { kind: 'case', word, arms };
}

/** Parses `[[ ... ]]` into a call of the `[[` builtin, whose operands are neither split nor globbed. */
function readConditional(parser: Parser): Command {
  const words: Word[] = [[literal('[[', true)]];
  while (!accept(parser, ']]')) {
    const [operator] = /^(?:&&|\|\|)/.exec(parser.text.slice(parser.at, parser.at + 2)) ?? [];
    parser.at += operator?.length ?? 0;
    const word = operator === undefined ? readWord(parser) : [literal(operator === '&&' ? '-a' : '-o', true)];
    if (word === undefined) throw unexpected(parser);
    words.push(word.map((part) => ({ ...part, isQuoted: true })));
  }
  return { kind: 'simple', assignments: [], words, redirects: [] };
}

function readRedirects(parser: Parser): readonly Redirect[] {
  const redirects: Redirect[] = [];
  for (;;) {
    skipSpace(parser, true);
    const next = readRedirect(parser);
    if (next.length === 0) return redirects;
    redirects.push(...next);
  }
}

const redirectKinds: Readonly<Record<string, Redirect['kind']>> = {
  '>': 'write',
  '>>': 'append',
  '<': 'read',
  '>&': 'duplicate',
};

function readRedirect(parser: Parser): readonly Redirect[] {
  const ahead = parser.text.slice(parser.at, parser.at + 4);
  const [token, prefix, operator] = /^([012]?)(<<[-<]?|>>|>&|>|<(?!\())/.exec(ahead) ?? /^(&)(>>?)/.exec(ahead) ?? [];
  if (token === undefined || operator === undefined) return [];
  parser.at += token.length;
  skipSpace(parser, true);
  const target = readWord(parser);
  if (target === undefined) throw new ShellSyntaxError(`missing file name after "${token}"`);
  if (operator === '<<<') return [{ descriptor: 0, kind: 'heredoc', target: [...target, literal('\n', true)] }];
  if (operator.startsWith('<<')) {
    const redirect: Redirect = { descriptor: 0, kind: 'heredoc', target: [] };
    const delimiter = target.map((part) => (part.kind === 'literal' ? part.text : '')).join('');
    const isQuoted = target.some((part) => part.isQuoted);
    parser.heredocs.push({ delimiter, isQuoted, stripsTabs: operator === '<<-', redirect });
    return [redirect];
  }
  const descriptor = operator === '<' ? 0 : prefix === '2' ? 2 : 1;
  const redirect: Redirect = { descriptor, kind: redirectKinds[operator] ?? 'write', target };
  return prefix === '&' ? [redirect, { descriptor: 2, kind: 'duplicate', target: [literal('1', false)] }] : [redirect];
}

function readAssignedValue(parser: Parser): Word {
  if (parser.text[parser.at] !== '(') return readWord(parser, true) ?? [];
  parser.at--;
  readBracketed(parser, '(', ')');
  return [{ kind: 'invalid', message: 'arrays are not supported', isQuoted: true }];
}

function readSimple(parser: Parser): Command {
  const assignments: [string, Word][] = [];
  const words: Word[] = [];
  const redirects: Redirect[] = [];
  for (;;) {
    redirects.push(...readRedirects(parser));
    const [, name] = /^([A-Za-z_]\w*)=/.exec(parser.text.slice(parser.at, parser.at + 128)) ?? [];
    if (name !== undefined && words.length === 0) {
      parser.at += name.length + 1;
      assignments.push([name, readAssignedValue(parser)]);
      continue;
    }
    if (words.length === 0 && assignments.length > 0 && parser.text[parser.at] !== '\n') expandAliases(parser);
    const word = readWord(parser);
    if (word === undefined) break;
    words.push(word);
  }
  if (words.length + assignments.length + redirects.length === 0) throw unexpected(parser);
  return { kind: 'simple', assignments, words, redirects };
}
