import { quoteAsGo } from '../../../api/text.ts';

export type TokenKind =
  | 'text'
  | 'left'
  | 'right'
  | 'space'
  | 'field'
  | 'variable'
  | 'identifier'
  | 'keyword'
  | 'number'
  | 'character'
  | 'string'
  | 'dot'
  | 'nil'
  | 'bool'
  | '='
  | ':='
  | '|'
  | '('
  | ')'
  | 'sign'
  | 'error'
  | 'end';

/** A token of a template. `place` is its character offset. */
export interface Token {
  readonly kind: TokenKind;
  readonly text: string;
  readonly place: number;
}

const keywords = ['block', 'break', 'continue', 'define', 'else', 'end', 'if', 'range', 'template', 'with'];

/** The characters that may directly follow an identifier. */
const terminator = /[\s.,|:()}]|$/y;

/** The token patterns inside {{ }}. The first match wins. */
const shapes: readonly (readonly [RegExp, TokenKind])[] = [
  [/\s+/y, 'space'],
  [/:=/y, ':='],
  [/=/y, '='],
  [/\|/y, '|'],
  [/\(/y, '('],
  [/\)/y, ')'],
  [/"(?:[^"\\\n]|\\[^\n])*"|`[^`]*`/y, 'string'],
  [/'(?:[^'\\\n]|\\[^\n])*'/y, 'character'],
  [/\$[\p{L}\p{Nd}_]*/uy, 'variable'],
  [/[+-]?(?:\d|\.\d)[\p{L}\p{Nd}_.]*(?:(?<=[eEpP])[+-]\d+)?/uy, 'number'],
  [/\.[\p{L}\p{Nd}_]+/uy, 'field'],
  [/\./y, 'dot'],
  [/[\p{L}\p{Nd}_]+/uy, 'identifier'],
];

const unfinished: Readonly<Record<string, string>> = {
  '"': 'unterminated quoted string',
  '`': 'unterminated raw quoted string',
  "'": 'unterminated character constant',
  ':': 'expected :=',
};

const isMatch = (shape: RegExp, text: string, at: number): string | undefined => {
  shape.lastIndex = at;
  return shape.exec(text)?.[0];
};

/** Formats a character as Go does: U+002B '+'. */
const shown = (character: string): string =>
  `U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')} '${character}'`;

/** Splits a template into tokens. The last is `end`, or an `error` whose text is the message. */
export function tokensOf(text: string): readonly Token[] {
  const tokens: Token[] = [];
  const add = (kind: TokenKind, place: number, piece: string): number => {
    tokens.push({ kind, text: piece, place });
    return place + piece.length;
  };
  let at = 0;
  let trims = false;
  while (at < text.length) {
    const open = text.indexOf('{{', at);
    const plain = text.slice(at, open < 0 ? text.length : open);
    const trimsBefore = open >= 0 && /^-\s/.test(text.slice(open + 2, open + 4));
    const kept = trims ? plain.trimStart() : plain;
    const shownText = trimsBefore ? kept.trimEnd() : kept;
    if (shownText !== '') add('text', at + plain.length - kept.length, shownText);
    if (open < 0) break;
    at = open + (trimsBefore ? 4 : 2);
    const inside = text.startsWith('/*', at) ? skipComment(text, at) : readAction(text, at, open, add);
    if (typeof inside === 'string') return [...tokens, { kind: 'error', text: inside, place: at }];
    [at, trims] = inside;
  }
  add('end', text.length, '');
  return tokens;
}

type ActionEnd = readonly [at: number, trims: boolean];

function skipComment(text: string, from: number): ActionEnd | string {
  const end = text.indexOf('*/', from);
  if (end < 0) return 'unclosed comment';
  const close = isMatch(/\s-\}\}|\}\}/y, text, end + 2);
  if (close === undefined) return 'comment ends before closing delimiter';
  return [end + 2 + close.length, close.length > 2];
}

/** Reads up to the closing }}. Returns an error message if there is none. */
function readAction(
  text: string,
  from: number,
  open: number,
  add: (kind: TokenKind, place: number, piece: string) => number,
): ActionEnd | string {
  add('left', open, '{{');
  let depth = 0;
  for (let at = from; at < text.length;) {
    const close = isMatch(/\s*\s-\}\}|\}\}/y, text, at);
    if (close !== undefined) {
      if (depth > 0) return 'unclosed left paren';
      return [add('right', at, close), close.length > 2];
    }
    const [kind, piece] = tokenAt(text, at);
    if (kind === 'error') return piece;
    at = add(kind, at, piece);
    if (kind === '(') depth++;
    if (kind === ')' && --depth < 0) return 'unexpected right paren';
  }
  return 'unclosed action';
}

function tokenAt(text: string, at: number): readonly [TokenKind, string] {
  for (const [shape, kind] of shapes) {
    const piece = isMatch(shape, text, at);
    if (piece === undefined) continue;
    if (
      kind === 'number' &&
      !/^[+-]?(?:0[xX][\da-fA-F_]+|0[bB][01_]+|0[oO]?[0-7_]*|[\d_]*\.?[\d_]*(?:[eE][+-]?\d+)?)$/.test(piece)
    )
      return ['error', `bad number syntax: ${quoteAsGo(piece)}`];
    const isName = kind === 'field' || kind === 'variable' || kind === 'identifier';
    if (isName && isMatch(terminator, text, at + piece.length) === undefined)
      return ['error', `bad character ${shown(String.fromCodePoint(text.codePointAt(at + piece.length) ?? 0))}`];
    return [kind === 'identifier' ? wordKind(piece) : kind, piece];
  }
  const character = String.fromCodePoint(text.codePointAt(at) ?? 0);
  const problem = unfinished[character];
  if (problem !== undefined) return ['error', problem];
  return /^[!-~]$/.test(character)
    ? ['sign', character]
    : ['error', `unrecognized character in action: ${shown(character)}`];
}

function wordKind(word: string): TokenKind {
  if (word === 'true' || word === 'false') return 'bool';
  if (word === 'nil') return 'nil';
  return keywords.includes(word) ? 'keyword' : 'identifier';
}
