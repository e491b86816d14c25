import type { Problems } from './problems.ts';

/** The token kinds, in the order in which messages list the expected ones. */
export const tokenKinds = [
  '==',
  '!=',
  'in',
  '<',
  '<=',
  '>=',
  '>',
  '&&',
  '||',
  '[',
  ']',
  '{',
  '}',
  '(',
  ')',
  '.',
  ',',
  '-',
  '!',
  '?',
  ':',
  '+',
  '*',
  '/',
  '%',
  'true',
  'false',
  'null',
  'NUM_FLOAT',
  'NUM_INT',
  'NUM_UINT',
  'STRING',
  'BYTES',
  'IDENTIFIER',
  'ESC_IDENTIFIER',
  'EOF',
] as const;

export type TokenKind = (typeof tokenKinds)[number];

export interface Token {
  readonly kind: TokenKind;
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

const keywords = new Map<string, TokenKind>([
  ['true', 'true'],
  ['false', 'false'],
  ['null', 'null'],
  ['in', 'in'],
]);
const symbols = new Set<string>(tokenKinds.filter((kind) => !/\w/.test(kind)));

/** Characters that are always a token of their own. */
const lonePunctuation = new Set<string>(['[', ']', '{', '}', '(', ')', ',', '-', '?', ':', '+', '*', '/', '%']);

// These patterns match one token at a fixed offset, in linear time: none has nested repetition.
const blank = /[\t \r\n\f]+|\/\/[^\n]*/y;
const identifier = /[A-Za-z_][A-Za-z0-9_]*/y;
const escapedIdentifier = /`[A-Za-z0-9_.\-/ ]+`/y;
const float = /[0-9]+\.[0-9]+(?:[eE][+-]?[0-9]+)?|[0-9]+[eE][+-]?[0-9]+|\.[0-9]+(?:[eE][+-]?[0-9]+)?/y;
const integer = /(?:0x[0-9a-fA-F]+|[0-9]+)[uU]?/y;

function matchAt(pattern: RegExp, source: string, at: number): string | undefined {
  pattern.lastIndex = at;
  return pattern.exec(source)?.[0];
}

/** Splits the source into tokens, the last one `EOF`. Invalid characters are reported and skipped. */
export function tokenize(source: string, problems: Problems): Token[] {
  const tokens: Token[] = [];
  let at = 0;
  while (at < source.length) {
    const space = matchAt(blank, source, at);
    if (space !== undefined) {
      at += space.length;
      continue;
    }
    const token = readToken(source, at);
    if (typeof token === 'number') {
      problems.report(at, `Syntax error: token recognition error at: '${printable(source.slice(at, token))}'`);
      at = token;
      continue;
    }
    tokens.push(token);
    at = token.end;
  }
  tokens.push({ kind: 'EOF', text: '<EOF>', start: source.length, end: source.length });
  return tokens;
}

/** Returns the token at an offset, or the offset after invalid characters. */
function readToken(source: string, at: number): Token | number {
  const make = (kind: TokenKind, text: string): Token => ({ kind, text, start: at, end: at + text.length });
  const first = source.charAt(at);
  if (lonePunctuation.has(first)) return make(first as TokenKind, first);
  const literal = readStringToken(source, at);
  if (literal !== undefined) return literal;
  const word = matchAt(identifier, source, at);
  if (word !== undefined) return make(keywords.get(word) ?? 'IDENTIFIER', word);
  const number = matchAt(float, source, at);
  if (number !== undefined) return make('NUM_FLOAT', number);
  const whole = matchAt(integer, source, at);
  if (whole !== undefined) return make(/[uU]$/.test(whole) ? 'NUM_UINT' : 'NUM_INT', whole);
  const escaped = matchAt(escapedIdentifier, source, at);
  if (escaped !== undefined) return make('ESC_IDENTIFIER', escaped);
  const two = source.slice(at, at + 2);
  if (symbols.has(two)) return make(two as TokenKind, two);
  const one = source.charAt(at);
  if (symbols.has(one)) return make(one as TokenKind, one);
  return afterUnknown(source, at);
}

/**
 * Returns the offset after an invalid character. After a single `|`, `&` or `=` the next character is skipped as well,
 * as upstream's lexer does.
 */
function afterUnknown(source: string, at: number): number {
  const first = source.codePointAt(at) ?? 0;
  const next = at + (first > 0xffff ? 2 : 1);
  if (!'|&='.includes(source.charAt(at)) || next >= source.length) return next;
  return next + ((source.codePointAt(next) ?? 0) > 0xffff ? 2 : 1);
}

function readStringToken(source: string, at: number): Token | number | undefined {
  let open = at;
  let bytes = false;
  let raw = false;
  if (/[bB]/.test(source.charAt(open))) {
    bytes = true;
    open += 1;
  }
  if (/[rR]/.test(source.charAt(open))) {
    raw = true;
    open += 1;
  }
  const quote = source.charAt(open);
  if (quote !== '"' && quote !== "'") return undefined;
  const end = stringEnd(source, open, quote, raw);
  if (end.closed) return { kind: bytes ? 'BYTES' : 'STRING', text: source.slice(at, end.at), start: at, end: end.at };
  // With a prefix such as `b`, the longest valid token here is the prefix as an identifier.
  return open > at ? undefined : end.at;
}

function stringEnd(source: string, open: number, quote: string, raw: boolean): { closed: boolean; at: number } {
  const triple = quote.repeat(3);
  if (source.startsWith(triple, open)) {
    const end = scanString(source, open + 3, triple, raw);
    if (end.closed) return end;
  }
  return scanString(source, open + 1, quote, raw);
}

function scanString(source: string, from: number, close: string, raw: boolean): { closed: boolean; at: number } {
  let at = from;
  while (at < source.length) {
    if (source.startsWith(close, at)) return { closed: true, at: at + close.length };
    const char = source.charAt(at);
    if (close.length === 1 && (char === '\n' || char === '\r')) return { closed: false, at: at + 1 };
    if (char === '\\' && !raw) {
      const escape = escapeLength(source, at);
      if (escape === 0) return { closed: false, at: Math.min(at + 2, source.length) };
      at += escape;
    } else at += 1;
  }
  return { closed: false, at: source.length };
}

const escapes = /\\(?:[abfnrtv"'\\?`]|[0-3][0-7][0-7]|[xX][0-9a-fA-F]{2}|u[0-9a-fA-F]{4}|U[0-9a-fA-F]{8})/y;

function escapeLength(source: string, at: number): number {
  return matchAt(escapes, source, at)?.length ?? 0;
}

/** Escapes line ends and tabs for messages. */
export function printable(text: string): string {
  return text.replaceAll('\n', '\\n').replaceAll('\r', '\\r').replaceAll('\t', '\\t');
}
