import { type Expr, type MapEntry, type StructField, qualifiedName } from './ast.ts';
import { type Token, type TokenKind, tokenize } from './lexer.ts';
import { parseDoubleLiteral, parseIntLiteral, parseUintLiteral, unquoteBytes, unquoteString } from './literals.ts';
import { type MacroSet, expandMacro } from './macros.ts';
import { Problems } from './problems.ts';
import { reservedWords } from './reserved-words.ts';
import { SyntaxStop, TokenStream } from './token-stream.ts';
import { CelUint, type CelValue } from '../values.ts';

/** The deepest nesting of one construct, including chains of operators. */
export const recursionDepthMax = 250;
/** The longest expression, in code points. */
export const sourceSizeMax = 100_000;

const expressionStart: readonly TokenKind[] = [
  '[',
  '{',
  '(',
  '.',
  '-',
  '!',
  'true',
  'false',
  'null',
  'NUM_FLOAT',
  'NUM_INT',
  'NUM_UINT',
  'STRING',
  'BYTES',
  'IDENTIFIER',
];
const expression = new Set<TokenKind>(expressionStart);
const primaryStart = new Set<TokenKind>(expressionStart.filter((kind) => kind !== '!'));
const argumentStart = new Set<TokenKind>([...expressionStart, ')']);
const listStart = new Set<TokenKind>([...expressionStart, ']', ',', '?']);
const mapStart = new Set<TokenKind>([...expressionStart, '}', ',', '?']);
const structStart = new Set<TokenKind>(['}', ',', '?', 'IDENTIFIER', 'ESC_IDENTIFIER']);
const listEnd = new Set<TokenKind>([']', ',']);
const braceEnd = new Set<TokenKind>(['}', ',']);
const fieldName = new Set<TokenKind>(['IDENTIFIER', 'ESC_IDENTIFIER']);
const afterOperand: readonly TokenKind[] = [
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
  '.',
  '-',
  '?',
  '+',
  '*',
  '/',
  '%',
];

const relations: Readonly<Partial<Record<TokenKind, string>>> = {
  '==': '_==_',
  '!=': '_!=_',
  '<': '_<_',
  '<=': '_<=_',
  '>': '_>_',
  '>=': '_>=_',
  in: '@in',
};
const products: Readonly<Partial<Record<TokenKind, string>>> = { '*': '_*_', '/': '_/_', '%': '_%_' };
const sums: Readonly<Partial<Record<TokenKind, string>>> = { '+': '_+_', '-': '_-_' };

/** Parses an expression and expands its macros. Throws CelError `syntax`. */
export function parse(source: string, macros: MacroSet): Expr {
  const problems = new Problems(source);
  const size = [...source].length;
  if (size > sourceSizeMax)
    problems.report(undefined, `expression code point size exceeds limit: size: ${size}, limit ${sourceSizeMax}`);
  problems.throwIfAny('syntax');
  const parser = new Parser(source, problems, macros);
  const expr = parser.start();
  problems.throwIfAny('syntax');
  if (expr === undefined) throw new SyntaxStop('a problem without a report');
  return expr;
}

type Level = 'expr' | 'relation' | 'calc' | 'member';

class Parser {
  readonly #problems: Problems;
  readonly #tokens: TokenStream;
  readonly #macros: MacroSet;
  readonly #depth: Record<Level, number> = { expr: 0, relation: 0, calc: 0, member: 0 };
  /** The closing token of each open bracket, the innermost last; `EOF` is the first. */
  readonly #closers: TokenKind[] = ['EOF'];

  constructor(source: string, problems: Problems, macros: MacroSet) {
    this.#problems = problems;
    this.#tokens = new TokenStream(source, tokenize(source, problems), problems);
    this.#macros = macros;
  }

  start(): Expr | undefined {
    try {
      const expr = this.#expr();
      this.#tokens.expect('EOF');
      return expr;
    } catch (thrown) {
      if (thrown instanceof SyntaxStop) return undefined;
      throw thrown;
    }
  }

  #descend(level: Level): void {
    this.#depth[level] += 1;
    if (this.#depth[level] <= recursionDepthMax) return;
    this.#problems.report(undefined, `expression recursion limit exceeded: ${recursionDepthMax}`);
    throw new SyntaxStop('too deep');
  }

  #expr(): Expr {
    const outer = this.#depth.expr;
    this.#descend('expr');
    const condition = this.#logical('||', '_||_', () => this.#logical('&&', '_&&_', () => this.#relation()));
    const question = this.#tokens.accept('?');
    let result = condition;
    if (question !== undefined) {
      this.#closers.push(':');
      const yes = this.#logical('||', '_||_', () => this.#logical('&&', '_&&_', () => this.#relation()));
      this.#closers.pop();
      this.#tokens.expect(':', expression);
      result = this.#global(question.start, '_?_:_', [condition, yes, this.#expr()]);
    }
    this.#depth.expr = outer;
    return result;
  }

  /** Parses chains of `||` and `&&` to balanced trees, so that long chains do not exhaust the stack. */
  #logical(kind: '||' | '&&', name: string, operand: () => Expr): Expr {
    const terms = [operand()];
    const operators: Token[] = [];
    while (this.#tokens.is(kind)) {
      operators.push(this.#tokens.take());
      terms.push(operand());
    }
    const balance = (low: number, high: number): Expr => {
      const middle = Math.floor((low + high + 1) / 2);
      const left = middle === low ? terms[middle] : balance(low, middle - 1);
      const right = middle === high ? terms[middle + 1] : balance(middle + 1, high);
      if (left === undefined || right === undefined) throw new SyntaxStop('unbalanced');
      return this.#global(operators[middle]?.start ?? 0, name, [left, right]);
    };
    return operators.length === 0 ? (terms[0] as Expr) : balance(0, operators.length - 1);
  }

  #relation(): Expr {
    return this.#chain('relation', relations, () => this.#sum());
  }

  #sum(): Expr {
    return this.#chain('calc', sums, () => this.#chain('calc', products, () => this.#unary()));
  }

  #chain(level: Level, names: Readonly<Partial<Record<TokenKind, string>>>, operand: () => Expr): Expr {
    const outer = this.#depth[level];
    this.#descend(level);
    let result = operand();
    for (let name = names[this.#tokens.current.kind]; name !== undefined; name = names[this.#tokens.current.kind]) {
      const operator = this.#tokens.take();
      this.#descend(level);
      result = this.#global(operator.start, name, [result, operand()]);
    }
    this.#depth[level] = outer;
    return result;
  }

  #unary(): Expr {
    this.#tokens.sync(expression);
    const first = this.#tokens.current;
    if (first.kind !== '!' && first.kind !== '-') return this.#member();
    if (first.kind === '-' && isNumber(this.#tokens.peek(1))) return this.#member();
    let count = 0;
    while (this.#tokens.is(first.kind)) {
      this.#tokens.take();
      count += 1;
    }
    const operand = this.#member();
    return count % 2 === 0 ? operand : this.#global(first.start, first.kind === '!' ? '!_' : '-_', [operand]);
  }

  #member(): Expr {
    const outer = this.#depth.member;
    this.#descend('member');
    let result = this.#primary();
    for (;;) {
      if (this.#tokens.is('.')) result = this.#selection(result);
      else if (this.#tokens.is('[')) result = this.#index(result);
      else break;
      this.#descend('member');
    }
    this.#depth.member = outer;
    return result;
  }

  #selection(operand: Expr): Expr {
    const dot = this.#tokens.take();
    if (this.#tokens.accept('?') !== undefined) {
      this.#tokens.sync(fieldName);
      const field = this.#fieldName();
      return this.#global(dot.start, '_?._', [operand, { kind: 'literal', position: field.start, value: field.text }]);
    }
    if (!fieldName.has(this.#tokens.current.kind)) this.#tokens.noAlternative(dot);
    if (this.#tokens.is('IDENTIFIER') && this.#tokens.peek(1).kind === '(') {
      const name = this.#tokens.take();
      const open = this.#tokens.take();
      return this.#call(open.start, name.text, operand, this.#arguments());
    }
    return { kind: 'select', position: dot.start, operand, field: this.#fieldName().text, testOnly: false };
  }

  #fieldName(): Token {
    const token = this.#tokens.take();
    if (token.kind === 'ESC_IDENTIFIER') this.#problems.report(token.start, "unsupported syntax: '`'");
    return token;
  }

  #index(operand: Expr): Expr {
    const open = this.#tokens.take();
    const optional = this.#tokens.accept('?') !== undefined;
    const index = this.#inside(']', () => this.#expr());
    this.#close(']');
    return this.#global(open.start, optional ? '_[?_]' : '_[_]', [operand, index]);
  }

  #arguments(): Expr[] {
    const args: Expr[] = [];
    this.#tokens.sync(argumentStart);
    this.#inside(')', () => {
      if (this.#tokens.is(')')) return;
      do args.push(this.#expr());
      while (this.#tokens.accept(',') !== undefined);
    });
    this.#close(')');
    return args;
  }

  #inside<T>(closer: TokenKind, read: () => T): T {
    this.#closers.push(closer);
    const result = read();
    this.#closers.pop();
    return result;
  }

  #close(kind: TokenKind): void {
    const outer = this.#closers.at(-1) ?? 'EOF';
    const follow = new Set<TokenKind>([...afterOperand, outer]);
    if (outer === ')' || outer === ']' || outer === '}') follow.add(',');
    this.#tokens.expect(kind, follow);
  }

  #primary(): Expr {
    this.#tokens.sync(primaryStart);
    const token = this.#tokens.current;
    switch (token.kind) {
      case '(': {
        this.#tokens.take();
        const inner = this.#inside(')', () => this.#expr());
        this.#close(')');
        return inner;
      }
      case '[':
        return this.#list();
      case '{':
        return this.#map();
      case '.':
      case 'IDENTIFIER':
        return this.#name();
      default:
        return this.#literal();
    }
  }

  #name(): Expr {
    const first = this.#tokens.current;
    const dot = this.#tokens.accept('.');
    if (dot !== undefined && !this.#tokens.is('IDENTIFIER')) this.#tokens.noAlternative(dot);
    const message = this.#messageName();
    if (message !== undefined) return this.#struct(message);
    const name = this.#tokens.take();
    if (reservedWords.has(name.text)) this.#problems.report(first.start, `reserved identifier: ${name.text}`);
    const text = (dot === undefined ? '' : '.') + name.text;
    if (!this.#tokens.is('(')) return { kind: 'ident', position: name.start, name: text };
    const open = this.#tokens.take();
    return this.#call(open.start, text, undefined, this.#arguments());
  }

  /** Reads `a.b.c` when a brace follows: the type name of a message literal. */
  #messageName(): string | undefined {
    let ahead = 1;
    let name = this.#tokens.current.text;
    while (this.#tokens.peek(ahead).kind === '.' && this.#tokens.peek(ahead + 1).kind === 'IDENTIFIER') {
      name += `.${this.#tokens.peek(ahead + 1).text}`;
      ahead += 2;
    }
    if (this.#tokens.peek(ahead).kind !== '{') return undefined;
    for (let taken = 0; taken < ahead; taken++) this.#tokens.take();
    return name;
  }

  #list(): Expr {
    const open = this.#tokens.take();
    const elements: Expr[] = [];
    const optionals = new Set<number>();
    this.#tokens.sync(listStart);
    this.#inside(']', () => {
      while (!this.#tokens.is(']') && !this.#tokens.is(',')) {
        if (this.#tokens.accept('?') !== undefined) optionals.add(elements.length);
        elements.push(this.#expr());
        this.#tokens.sync(listEnd);
        if (this.#tokens.accept(',') === undefined || this.#tokens.is(']')) return;
      }
      this.#tokens.accept(',');
    });
    this.#close(']');
    return { kind: 'list', position: open.start, elements, optionals };
  }

  #map(): Expr {
    const open = this.#tokens.take();
    const entries: MapEntry[] = [];
    this.#tokens.sync(mapStart);
    this.#inside('}', () => {
      while (!this.#tokens.is('}') && !this.#tokens.is(',')) {
        const optional = this.#tokens.accept('?') !== undefined;
        const key = this.#expr();
        this.#tokens.expect(':', expression);
        entries.push({ key, value: this.#expr(), optional });
        this.#tokens.sync(braceEnd);
        if (this.#tokens.accept(',') === undefined || this.#tokens.is('}')) return;
      }
      this.#tokens.accept(',');
    });
    this.#close('}');
    return { kind: 'map', position: open.start, entries };
  }

  #struct(typeName: string): Expr {
    const open = this.#tokens.take();
    const fields: StructField[] = [];
    this.#tokens.sync(structStart);
    this.#inside('}', () => {
      while (!this.#tokens.is('}') && !this.#tokens.is(',')) {
        const optional = this.#tokens.accept('?') !== undefined;
        this.#tokens.sync(fieldName);
        const name = this.#fieldName().text;
        const colon = this.#tokens.expect(':', expression);
        fields.push({ position: colon.start, name, value: this.#expr(), optional });
        this.#tokens.sync(braceEnd);
        if (this.#tokens.accept(',') === undefined || this.#tokens.is('}')) return;
      }
      this.#tokens.accept(',');
    });
    this.#close('}');
    return { kind: 'struct', position: open.start, typeName, fields };
  }

  #literal(): Expr {
    const minus = this.#tokens.accept('-');
    const token = this.#tokens.take();
    const value = literalValue(token, minus !== undefined);
    if (typeof value === 'object' && value !== null && 'problem' in value) {
      this.#problems.report(token.start, value.problem);
      return { kind: 'literal', position: token.start, value: null };
    }
    return { kind: 'literal', position: (minus ?? token).start, value };
  }

  #global(position: number, name: string, args: readonly Expr[]): Expr {
    return { kind: 'call', position, function: name, target: undefined, args };
  }

  #call(position: number, name: string, target: Expr | undefined, args: readonly Expr[]): Expr {
    const call: Expr = { kind: 'call', position, function: name, target, args };
    return (
      expandMacro(call, this.#macros, target === undefined ? undefined : qualifiedName(target), this.#problems) ?? call
    );
  }
}

function isNumber(token: Token): boolean {
  return token.kind === 'NUM_INT' || token.kind === 'NUM_FLOAT';
}

function literalValue(token: Token, negative: boolean): CelValue | { readonly problem: string } {
  switch (token.kind) {
    case 'NUM_INT':
      return parseIntLiteral(token.text, negative) ?? { problem: 'invalid int literal' };
    case 'NUM_UINT': {
      const value = parseUintLiteral(token.text);
      return value === undefined ? { problem: 'invalid uint literal' } : new CelUint(value);
    }
    case 'NUM_FLOAT': {
      const value = parseDoubleLiteral(token.text);
      return value === undefined ? { problem: 'invalid double literal' } : negative ? -value : value;
    }
    case 'STRING':
      return unquoteString(token.text) ?? { problem: 'invalid string literal' };
    case 'BYTES':
      return unquoteBytes(token.text) ?? { problem: 'invalid bytes literal' };
    case 'true':
      return true;
    case 'false':
      return false;
    default:
      return null;
  }
}
