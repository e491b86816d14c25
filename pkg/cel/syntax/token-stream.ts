import { type Token, type TokenKind, printable, tokenKinds } from './lexer.ts';
import type { Problems } from './problems.ts';

/** Thrown to stop the parser after an unrecoverable error. Caught within this package. */
export class SyntaxStop extends Error {}

const order = new Map<TokenKind, number>(tokenKinds.map((kind, index) => [kind, index]));

/**
 * A stream of tokens with the two simplest error recoveries of upstream's parser: one extra token and one missing
 * token.
 */
export class TokenStream {
  readonly #source: string;
  readonly #tokens: readonly Token[];
  readonly #problems: Problems;
  #next = 0;

  constructor(source: string, tokens: readonly Token[], problems: Problems) {
    this.#source = source;
    this.#tokens = tokens;
    this.#problems = problems;
  }

  get current(): Token {
    return this.peek(0);
  }

  peek(ahead: number): Token {
    const token = this.#tokens[Math.min(this.#next + ahead, this.#tokens.length - 1)];
    if (token === undefined) throw new SyntaxStop('no tokens');
    return token;
  }

  is(kind: TokenKind): boolean {
    return this.current.kind === kind;
  }

  take(): Token {
    const token = this.current;
    if (token.kind !== 'EOF') this.#next += 1;
    return token;
  }

  accept(kind: TokenKind): Token | undefined {
    return this.is(kind) ? this.take() : undefined;
  }

  /** Checks that the current token is expected. Skips it when only the next one is. */
  sync(expected: ReadonlySet<TokenKind>): void {
    if (expected.has(this.current.kind)) return;
    if (this.current.kind !== 'EOF' && expected.has(this.peek(1).kind)) {
      this.#extraneous(expected);
      return;
    }
    this.#mismatched(expected);
  }

  /**
   * Takes a token of this kind. When it is missing and one of `follow` comes instead, reports the error and continues
   * as if it were there.
   */
  expect(kind: TokenKind, follow?: ReadonlySet<TokenKind>): Token {
    if (this.is(kind)) return this.take();
    const expected = new Set([kind]);
    if (this.current.kind !== 'EOF' && this.peek(1).kind === kind) {
      this.#extraneous(expected);
      return this.take();
    }
    if (follow?.has(this.current.kind) === true) {
      this.#problems.report(this.current.start, `Syntax error: missing ${names(expected)} at ${quoted(this.current)}`);
      return { kind, text: kind, start: this.current.start, end: this.current.start };
    }
    return this.#mismatched(expected);
  }

  /** Reports that the text from `from` to the current token matches no rule. */
  noAlternative(from: Token): never {
    const text = from.kind === 'EOF' ? '<EOF>' : this.#source.slice(from.start, this.current.end);
    this.#problems.report(this.current.start, `Syntax error: no viable alternative at input '${printable(text)}'`);
    throw new SyntaxStop(text);
  }

  #extraneous(expected: ReadonlySet<TokenKind>): void {
    this.#problems.report(
      this.current.start,
      `Syntax error: extraneous input ${quoted(this.current)} expecting ${names(expected)}`,
    );
    this.#next += 1;
  }

  #mismatched(expected: ReadonlySet<TokenKind>): never {
    this.#problems.report(
      this.current.start,
      `Syntax error: mismatched input ${quoted(this.current)} expecting ${names(expected)}`,
    );
    throw new SyntaxStop(this.current.text);
  }
}

function quoted(token: Token): string {
  return `'${printable(token.text)}'`;
}

function names(kinds: ReadonlySet<TokenKind>): string {
  const sorted = [...kinds].sort((left, right) => (order.get(left) ?? 0) - (order.get(right) ?? 0)).map(kindName);
  return sorted.length === 1 ? (sorted[0] ?? '') : `{${sorted.join(', ')}}`;
}

function kindName(kind: TokenKind): string {
  if (kind === 'EOF') return '<EOF>';
  if (kind === '?') return "'\\u003F'";
  return /^[A-Z]/.test(kind) ? kind : `'${kind}'`;
}
