import { assertWithinLimit } from '../../limits.ts';
import { CommandError } from '../../command-error.ts';
import { sprintf, unescape } from '../format.ts';
import { compileRegExp, translateRegExp } from '../patterns.ts';
import type { Runtime } from './runtime.ts';
import { compareAwkValues, InputText, isTrue, toNumber, awkText, uninitialized, type AwkValue } from './values.ts';

/** A compiled expression. */
export interface Expression {
  readonly get: () => AwkValue;
  /** Present if the expression can be assigned to. */
  readonly set?: (value: AwkValue) => void;
  /** Present for a regular expression literal. */
  readonly regExp?: RegExp;
  /** Present for a plain variable, which may name an array. */
  readonly name?: string;
}

const tokenPattern =
  /^(?:"(?:\\.|[^"\\])*"|(?:\d+\.?\d*|\.\d+)(?:e[-+]?\d+)?|[A-Za-z_]\w*|\+\+|--|&&|\|\||!~|[-+*/%^=!<>]=|[^])/;

function divisor(value: number): number {
  if (value === 0) throw new CommandError('division by zero');
  return value;
}

const arithmetic: Readonly<Record<string, (left: number, right: number) => number>> = {
  '+': (left, right) => left + right,
  '-': (left, right) => left - right,
  '*': (left, right) => left * right,
  '/': (left, right) => left / divisor(right),
  '%': (left, right) => left % divisor(right),
  '^': (left, right) => left ** right,
};

const calculate = (operator: string, left: AwkValue, right: AwkValue): number =>
  arithmetic[operator]?.(toNumber(left), toNumber(right)) ?? 0;

/** The signs of `compare` for which each operator is true. */
const comparisons: Readonly<Record<string, readonly number[]>> = {
  '<': [-1],
  '<=': [-1, 0],
  '==': [0],
  '!=': [-1, 1],
  '>=': [0, 1],
  '>': [1],
};

const unsupportedWords = /^(?:getline|function|return|do|RS|ARGV|ARGC)$/;
const regExpOf = ({ regExp, get }: Expression): RegExp =>
  regExp ?? compileRegExp(translateRegExp(awkText(get()), true));

/** A recursive-descent parser that compiles awk expressions into closures over a Runtime. */
export class ExpressionParser {
  protected readonly runtime: Runtime;
  /** Inside the arguments of print, `>` is a redirection and not a comparison. */
  protected isInPrint = false;
  #rest: string;

  constructor(source: string, runtime: Runtime) {
    this.#rest = source;
    this.runtime = runtime;
  }

  protected peek(): string {
    this.#rest = this.#rest.replace(/^(?:[ \t\r]|\\\n|#.*)+/, '');
    return tokenPattern.exec(this.#rest)?.[0] ?? '';
  }

  protected next(): string {
    const token = this.peek();
    this.#rest = this.#rest.slice(token.length);
    return token;
  }

  protected lookingAt(pattern: RegExp): boolean {
    return pattern.test(this.#rest);
  }

  protected accept(...tokens: readonly string[]): string | undefined {
    return tokens.includes(this.peek()) ? this.next() : undefined;
  }

  protected expect(token: string): void {
    if (this.accept(token) === undefined) throw this.unexpected();
  }

  protected skipNewlines(): void {
    while (this.accept('\n') !== undefined);
  }

  protected unexpected(): CommandError {
    return new CommandError(`syntax error at ${JSON.stringify(this.#rest.slice(0, 20) || 'end of program')}`, 2);
  }

  protected list(): Expression[] {
    const items = [this.expression()];
    while (this.accept(',') !== undefined) {
      this.skipNewlines();
      items.push(this.expression());
    }
    return items;
  }

  /** Parses a list up to a closing bracket. */
  protected bracketed(close: string): readonly Expression[] {
    const { isInPrint } = this;
    this.isInPrint = false;
    const items = this.peek() === close ? [] : this.list();
    this.expect(close);
    this.isInPrint = isInPrint;
    return items;
  }

  protected subscript(): () => string {
    const keys = this.bracketed(']');
    return () => keys.map(({ get }) => awkText(get())).join('\x1c');
  }

  protected expression(): Expression {
    const left = this.#logical('||');
    if (this.accept('?') !== undefined) {
      const ifTrue = this.expression();
      this.expect(':');
      const ifFalse = this.expression();
      return { get: () => (isTrue(left.get()) ? ifTrue : ifFalse).get() };
    }
    const operator = this.accept('=', '+=', '-=', '*=', '/=', '%=', '^=');
    if (operator === undefined) return left;
    const [set, right] = [this.#setter(left), this.expression()];
    return {
      get: () => {
        const value = operator === '=' ? right.get() : calculate(operator.charAt(0), left.get(), right.get());
        set(value);
        return value;
      },
    };
  }

  #setter({ set }: Expression): (value: AwkValue) => void {
    if (set === undefined) throw this.unexpected();
    return set;
  }

  #logical(operator: '||' | '&&'): Expression {
    const left = operator === '||' ? this.#logical('&&') : this.#relation();
    if (this.accept(operator) === undefined) return left;
    this.skipNewlines();
    const right = this.#logical(operator);
    return { get: () => Number(isTrue(left.get()) === (operator === '||') ? operator === '||' : isTrue(right.get())) };
  }

  #relation(): Expression {
    const left = this.#concatenation();
    if (this.isInPrint && this.peek() === '>') return left;
    const operator = this.accept('~', '!~', 'in', ...Object.keys(comparisons));
    if (operator === undefined) return left;
    if (operator === 'in') {
      const array = this.runtime.array(this.next());
      return { get: () => Number(array.has(awkText(left.get()))) };
    }
    const right = this.#concatenation();
    const signs = comparisons[operator];
    if (signs !== undefined)
      return { get: () => Number(signs.includes(Math.sign(compareAwkValues(left.get(), right.get())))) };
    return { get: () => Number(regExpOf(right).test(awkText(left.get())) === (operator === '~')) };
  }

  #concatenation(): Expression {
    const left = this.#binary(['+', '-']);
    if (!/^["\w.$(]/.test(this.peek()) || ['in', 'else'].includes(this.peek())) return left;
    const right = this.#concatenation();
    return { get: () => assertWithinLimit(awkText(left.get()) + awkText(right.get())) };
  }

  #binary(operators: readonly string[]): Expression {
    const operand = (): Expression => (operators.includes('+') ? this.#binary(['*', '/', '%']) : this.#unary());
    let result = operand();
    for (;;) {
      const operator = this.accept(...operators);
      if (operator === undefined) return result;
      const [left, right] = [result, operand()];
      result = { get: () => calculate(operator, left.get(), right.get()) };
    }
  }

  #unary(): Expression {
    const operator = this.accept('!', '-', '+');
    if (operator !== undefined) {
      const { get } = this.#unary();
      return { get: () => (operator === '!' ? Number(!isTrue(get())) : calculate(operator, 0, get())) };
    }
    const base = this.#increment();
    if (this.accept('^') === undefined) return base;
    const exponent = this.#unary();
    return { get: () => calculate('^', base.get(), exponent.get()) };
  }

  #increment(): Expression {
    const prefix = this.accept('++', '--');
    const operand = this.#primary();
    const operator = prefix ?? (operand.set && this.accept('++', '--'));
    if (operator === undefined) return operand;
    const set = this.#setter(operand);
    return {
      get: () => {
        const before = toNumber(operand.get());
        const after = calculate(operator.charAt(0), before, 1);
        set(after);
        return prefix === undefined ? before : after;
      },
    };
  }

  #primary(): Expression {
    const { runtime } = this;
    if (!/^(?:[\w/$(]|[".].)/.test(this.peek())) throw this.unexpected();
    const [literal, source] = /^\/((?:\\.|\[[^\]]*\]|[^/\\])*)\//.exec(this.#rest) ?? [];
    if (literal !== undefined) {
      this.#rest = this.#rest.slice(literal.length);
      const regExp = compileRegExp(translateRegExp(source ?? '', true));
      return { regExp, get: () => Number(regExp.test(awkText(runtime.field(0)))) };
    }
    const token = this.next();
    if (/^[A-Za-z_]/.test(token)) return this.#identifier(token);
    if (token === '$') {
      const index = this.#primary();
      return {
        get: () => runtime.field(toNumber(index.get())),
        set: (value) => runtime.setField(toNumber(index.get()), awkText(value)),
      };
    }
    if (token === '(') {
      const [inner, extra] = this.bracketed(')');
      if (inner === undefined || extra !== undefined) throw this.unexpected();
      return { get: inner.get };
    }
    if (token.startsWith('/')) throw this.unexpected();
    const value = token.startsWith('"') ? unescape(token.slice(1, -1).replace(/\\(["/])/g, '$1')) : Number(token);
    return { get: () => value };
  }

  #identifier(name: string): Expression {
    const { runtime } = this;
    if (unsupportedWords.test(name)) throw new CommandError(`${name} is not supported`, 2);
    const isCall = this.lookingAt(/^\(/);
    if (isCall || name === 'length') return this.#call(name, isCall && this.next() ? this.bracketed(')') : []);
    if (this.accept('[') === undefined)
      return { name, get: () => runtime.get(name), set: (value) => runtime.set(name, value) };
    const [array, key] = [runtime.array(name), this.subscript()];
    return { get: () => array.get(key()) ?? uninitialized, set: (value) => void array.set(key(), value) };
  }

  #call(name: string, args: readonly Expression[]): Expression {
    const { runtime } = this;
    const record = { get: () => runtime.field(0), set: (value: AwkValue) => runtime.setField(0, awkText(value)) };
    const arg = (index: number): Expression => args[index] ?? record;
    const text = (index: number): string => awkText(arg(index).get());
    const number = (index: number): number => toNumber(arg(index).get());
    const substitute = (flags: string): number => {
      let count = 0;
      const replaced = text(2).replace(new RegExp(regExpOf(arg(0)), flags), (match) => {
        count++;
        return text(1).replace(/\\&|&/g, (token) => (token === '&' ? match : '&'));
      });
      if (count > 0) this.#setter(arg(2))(assertWithinLimit(replaced));
      return count;
    };
    const functions: Readonly<Record<string, () => AwkValue>> = {
      gsub: () => substitute('g'),
      index: () => text(0).indexOf(text(1)) + 1,
      int: () => Math.trunc(number(0)),
      length: () => runtime.arrays.get(arg(0).name ?? '')?.size ?? text(0).length,
      match: () => {
        const match = regExpOf(arg(1)).exec(text(0));
        runtime.set('RSTART', (match?.index ?? -1) + 1);
        runtime.set('RLENGTH', match?.[0].length ?? -1);
        return runtime.get('RSTART');
      },
      split: () => {
        const fields = runtime.split(text(0), args[2] && (args[2].regExp ?? text(2)));
        const array = runtime.array(arg(1).name ?? '');
        array.clear();
        for (const [index, field] of fields.entries()) array.set(String(index + 1), new InputText(field));
        return fields.length;
      },
      sprintf: () => format(args),
      sub: () => substitute(''),
      substr: () => text(0).slice(Math.max(0, number(1) - 1), args[2] && Math.max(0, number(1) - 1 + number(2))),
      tolower: () => text(0).toLowerCase(),
      toupper: () => text(0).toUpperCase(),
    };
    const get = Object.hasOwn(functions, name) ? functions[name] : undefined;
    if (get === undefined)
      throw new CommandError(`unsupported function: ${name} (supported: ${Object.keys(functions).join(' ')})`, 2);
    return { get };
  }
}

/** Evaluates the arguments of printf and sprintf. */
export function format(args: readonly Expression[]): string {
  const [template = '', ...values] = args
    .map(({ get }) => get())
    .map((value) => (typeof value === 'number' ? String(value) : awkText(value)));
  return sprintf(template, values);
}
