import { CommandError } from '../../../../libraries/simulator/command-error.ts';
import type { Value } from './values.ts';

export type Filter =
  | { readonly kind: 'identity' }
  | { readonly kind: 'literal'; readonly value: Value }
  | { readonly kind: 'index'; readonly target: Filter; readonly key: Filter }
  | { readonly kind: 'iterate'; readonly target: Filter }
  | { readonly kind: 'array'; readonly items: Filter }
  | { readonly kind: 'object'; readonly entries: readonly (readonly [key: Filter, value: Filter])[] }
  | { readonly kind: 'binary'; readonly operator: string; readonly left: Filter; readonly right: Filter }
  | { readonly kind: 'if'; readonly condition: Filter; readonly consequent: Filter; readonly alternative: Filter }
  | { readonly kind: 'try'; readonly body: Filter; readonly handler: Filter }
  | { readonly kind: 'bind'; readonly source: Filter; readonly name: string; readonly body: Filter }
  | { readonly kind: 'reduce'; readonly source: Filter; readonly name: string; readonly args: readonly Filter[] }
  | { readonly kind: 'define'; readonly definition: Definition; readonly body: Filter }
  /** A function, a `$variable` or a `@format`. */
  | { readonly kind: 'call'; readonly name: string; readonly args: readonly Filter[] };

export interface Definition {
  readonly name: string;
  readonly params: readonly string[];
  readonly body: Filter;
}

const identity: Filter = { kind: 'identity' };
const literal = (value: Value): Filter => ({ kind: 'literal', value });
const call = (name: string, ...args: readonly Filter[]): Filter => ({ kind: 'call', name, args });
const binary = (operator: string, left: Filter, right: Filter): Filter => ({ kind: 'binary', operator, left, right });

/** Binary operators, from lowest to highest precedence. */
const precedence = [
  ['//'],
  ['=', '|=', '+=', '-=', '*=', '/=', '//='],
  ['or'],
  ['and'],
  ['==', '!=', '<', '<=', '>', '>='],
  ['+', '-'],
  ['*', '/', '%'],
];

const tokenPattern = /^(?:\.\.|[.$@]?[A-Za-z_]\w*|\d+(?:\.\d+)?(?:e[-+]?\d+)?|\/\/=?|[-+*/|=!<>]=|[^])/;
const compileErrorCode = 3;

class Parser {
  #rest: string;

  constructor(source: string) {
    this.#rest = source;
  }

  program(): Filter {
    const filter = this.#peek() === '' ? identity : this.#pipe();
    this.#expect('');
    return filter;
  }

  #peek(): string {
    this.#rest = this.#rest.replace(/^(?:\s|#.*)+/, '');
    return tokenPattern.exec(this.#rest)?.[0] ?? '';
  }

  #next(): string {
    const token = this.#peek();
    this.#rest = this.#rest.slice(token.length);
    return token;
  }

  #accept(token: string): boolean {
    return this.#peek() === token && this.#next() === token;
  }

  #expect(token: string): void {
    if (!this.#accept(token)) throw this.#unexpected();
  }

  #unexpected(): CommandError {
    const where = this.#rest === '' ? 'end of filter' : JSON.stringify(this.#rest.slice(0, 20));
    return new CommandError(`error: syntax error, unexpected ${where}`, compileErrorCode);
  }

  #until(token: string): Filter {
    const filter = this.#pipe();
    this.#expect(token);
    return filter;
  }

  #variable(): string {
    if (!/^\$\w/.test(this.#peek())) throw this.#unexpected();
    return this.#next();
  }

  /** Parses `(a; b)`, if present. */
  #arguments<T>(parse: () => T): readonly T[] {
    if (!this.#accept('(')) return [];
    const items = [parse()];
    while (this.#accept(';')) items.push(parse());
    this.#expect(')');
    return items;
  }

  /** The values in an object construction cannot contain a bare comma. */
  #pipe(allowsComma = true): Filter {
    if (this.#accept('def')) {
      const [name, params] = [this.#next(), this.#arguments(() => this.#next())];
      this.#expect(':');
      return { kind: 'define', definition: { name, params, body: this.#until(';') }, body: this.#pipe() };
    }
    let left = this.#binary(0);
    while (allowsComma && this.#accept(',')) left = binary(',', left, this.#binary(0));
    return this.#accept('|') ? binary('|', left, this.#pipe(allowsComma)) : left;
  }

  #binary(level: number): Filter {
    const operators = precedence[level];
    if (operators === undefined) return this.#term();
    let left = this.#binary(level + 1);
    while (operators.includes(this.#peek())) left = binary(this.#next(), left, this.#binary(level + 1));
    return left;
  }

  #term(): Filter {
    if (this.#accept('-')) return binary('-', literal(0), this.#term());
    const source = this.#postfix();
    if (!this.#accept('as')) return source;
    const name = this.#variable();
    this.#expect('|');
    return { kind: 'bind', source, name, body: this.#pipe() };
  }

  #postfix(): Filter {
    let target = /^\.[A-Za-z_"]/.test(this.#peek() && this.#rest) ? identity : this.#primary();
    for (;;) {
      if (/^\.[A-Za-z_]/.test(this.#peek())) target = { kind: 'index', target, key: literal(this.#next().slice(1)) };
      else if (/^\.["[]/.test(this.#rest)) {
        this.#next();
        if (this.#accept('"')) target = { kind: 'index', target, key: this.#string('@text') };
      } else if (this.#accept('[')) target = this.#subscript(target);
      else if (this.#accept('?')) target = optional(target);
      else return target;
    }
  }

  #subscript(target: Filter): Filter {
    if (this.#accept(']')) return { kind: 'iterate', target };
    const start = this.#peek() === ':' ? literal(null) : this.#pipe();
    if (this.#accept(']')) return { kind: 'index', target, key: start };
    this.#expect(':');
    const end = this.#accept(']') ? literal(null) : this.#until(']');
    const entries = [[literal('start'), start] as const, [literal('end'), end] as const];
    return { kind: 'index', target, key: { kind: 'object', entries } };
  }

  #primary(): Filter {
    if (!/^(?:[\w.("[{]|[$@]\w)/.test(this.#peek())) throw this.#unexpected();
    const token = this.#next();
    switch (token) {
      case '.':
        return identity;
      case '..':
        return call('recurse');
      case '(':
        return this.#until(')');
      case '"':
        return this.#string('@text');
      case '[':
        return { kind: 'array', items: this.#accept(']') ? call('empty') : this.#until(']') };
      case '{':
        return this.#object();
      case 'if':
        return this.#conditional();
      case 'try':
        return { kind: 'try', body: this.#postfix(), handler: this.#accept('catch') ? this.#postfix() : call('empty') };
      case 'reduce': {
        const source = this.#postfix();
        this.#expect('as');
        return { kind: 'reduce', source, name: this.#variable(), args: this.#arguments(() => this.#pipe()) };
      }
      default:
        if (/^(?:\d|true$|false$|null$)/.test(token)) return literal(JSON.parse(token) as Value);
        if (token.startsWith('@') && this.#accept('"')) return this.#string(token);
        return call(token, ...(/^[$@]/.test(token) ? [] : this.#arguments(() => this.#pipe())));
    }
  }

  #conditional(): Filter {
    const [condition, consequent] = [this.#until('then'), this.#pipe()];
    if (this.#accept('elif')) return { kind: 'if', condition, consequent, alternative: this.#conditional() };
    const alternative = this.#accept('else') ? this.#pipe() : identity;
    this.#expect('end');
    return { kind: 'if', condition, consequent, alternative };
  }

  /** Parses the rest of a string literal. Interpolated values pass through `format`. */
  #string(format: string): Filter {
    const [text = ''] = /^(?:\\(?:["\\/bfnrt]|u[\da-fA-F]{4})|[^"\\])*/.exec(this.#rest) ?? [];
    this.#rest = this.#rest.slice(text.length);
    const head = literal(JSON.parse(`"${text.replace(/[^ -\uffff]/g, (char) => JSON.stringify(char).slice(1, -1))}"`));
    if (!this.#rest.startsWith('\\(')) {
      this.#expect('"');
      return head;
    }
    this.#rest = this.#rest.slice(2);
    const interpolated = binary('|', this.#until(')'), call(format));
    return binary('+', binary('+', head, interpolated), this.#string(format));
  }

  #object(): Filter {
    const entries: (readonly [Filter, Filter])[] = [];
    while (!this.#accept('}')) {
      if (!/^[\w$"(]/.test(this.#peek())) throw this.#unexpected();
      const token = this.#next();
      const name = literal(token.replace('$', ''));
      const key = token === '"' ? this.#string('@text') : token === '(' ? this.#until(')') : name;
      const shorthand: Filter = token.startsWith('$') ? call(token) : { kind: 'index', target: identity, key };
      if (!this.#accept(':')) entries.push([key, shorthand]);
      else entries.push([token.startsWith('$') ? shorthand : key, this.#pipe(false)]);
      if (this.#peek() !== '}') this.#expect(',');
    }
    return { kind: 'object', entries };
  }
}

/** In `.items[].env[]?`, the question mark covers only the last step, so an error does not end the outer iteration. */
function optional(filter: Filter): Filter {
  const guard = (body: Filter): Filter => ({ kind: 'try', body, handler: call('empty') });
  const isStep = filter.kind === 'iterate' || (filter.kind === 'index' && filter.key.kind === 'literal');
  return isStep ? binary('|', filter.target, guard({ ...filter, target: identity })) : guard(filter);
}

/** Parses a jq filter. Throws CommandError. */
export const parseFilter = (source: string): Filter => new Parser(source).program();
