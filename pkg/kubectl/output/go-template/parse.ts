import { quoteAsGo } from '../../../api/text.ts';
import { GoInt } from './go-int.ts';
import type { PipeStep, Node, Operand, Pipe, Templates } from './nodes.ts';
import { type Token, type TokenKind, tokensOf } from './tokens.ts';

/** The name that kubectl gives to the template of --output. */
export const mainTemplate = 'output';

export class TemplateSyntaxError extends Error {
  override readonly name = 'TemplateSyntaxError';
}

type End = 'end' | 'else';
type Control = 'if' | 'with' | 'range';
const operands: readonly TokenKind[] = [
  'bool',
  'character',
  'dot',
  'field',
  'identifier',
  'number',
  'nil',
  'string',
  'variable',
  '(',
];

/** Parses a template and its nested definitions. Throws TemplateSyntaxError with the message of Go's text/template. */
export function parseGoTemplate(text: string, functions: ReadonlySet<string>): Templates {
  const parser = new Parser(text, functions);
  parser.main();
  return parser.templates;
}

/** How deeply actions and parentheses may nest. */
const nestingMax = 200;

class Parser {
  readonly templates = new Map<string, readonly Node[]>();
  readonly #text: string;
  readonly #functions: ReadonlySet<string>;
  readonly #tokens: readonly Token[];
  #at = 0;
  #variables: string[] = ['$'];
  #ranges = 0;
  #depth = 0;
  constructor(text: string, functions: ReadonlySet<string>) {
    this.#text = text;
    this.#functions = functions;
    this.#tokens = tokensOf(text);
  }

  main(): void {
    const nodes: Node[] = [];
    while (this.#peek().kind !== 'end') {
      const node = this.#textOrAction(true);
      if (node === 'end' || node === 'else') throw this.#error(`unexpected {{${node}}}`);
      if (node !== undefined) nodes.push(node);
    }
    this.#define(mainTemplate, nodes);
  }

  #define(name: string, nodes: readonly Node[]): void {
    const isEmpty = (list: readonly Node[]): boolean =>
      list.every((node) => node.kind === 'text' && node.text.trim() === '');
    const earlier = this.templates.get(name);
    if (earlier !== undefined && !isEmpty(earlier)) {
      if (!isEmpty(nodes)) throw this.#error(`template: multiple definition of template ${quoteAsGo(name)}`);
      return;
    }
    this.templates.set(name, nodes);
  }

  #peek(): Token {
    return this.#tokens[Math.min(this.#at, this.#tokens.length - 1)] ?? { kind: 'end', text: '', place: 0 };
  }
  #next(): Token {
    const token = this.#peek();
    this.#at++;
    return token;
  }
  #peekWord(): Token {
    while (this.#peek().kind === 'space') this.#at++;
    return this.#peek();
  }
  #nextWord(): Token {
    this.#peekWord();
    return this.#next();
  }

  #error(message: string): TemplateSyntaxError {
    const { place } = this.#tokens[Math.min(this.#at, this.#tokens.length) - 1] ?? this.#peek();
    const line = this.#text.slice(0, place).split('\n').length;
    return new TemplateSyntaxError(`template: ${mainTemplate}:${line}: ${message}`);
  }
  #unexpected(token: Token, context: string): TemplateSyntaxError {
    return this.#error(token.kind === 'error' ? token.text : `unexpected ${shown(token)} in ${context}`);
  }
  #expect(kind: TokenKind, context: string): Token {
    const token = this.#nextWord();
    if (token.kind !== kind) throw this.#unexpected(token, context);
    return token;
  }

  /** Returns undefined for a definition, which produces no output in place. */
  #textOrAction(onTop = false): Node | End | undefined {
    const token = this.#nextWord();
    if (token.kind === 'text') return { kind: 'text', text: token.text };
    if (token.kind !== 'left') throw this.#unexpected(token, 'input');
    const { kind, text } = this.#peekWord();
    if (kind !== 'keyword') return { kind: 'action', pipe: this.#pipe('command') };
    this.#next();
    switch (text) {
      case 'if':
      case 'with':
      case 'range':
        return this.#nested(() => this.#control(text));
      case 'end':
        this.#expect('right', 'end');
        return 'end';
      case 'else':
        // In {{else if .a}}, the remaining tokens are left for the nested control structure.
        if (!['if', 'with'].includes(this.#peekWord().text)) this.#expect('right', 'else');
        return 'else';
      case 'break':
      case 'continue':
        if (this.#ranges === 0) throw this.#error(`{{${text}}} outside {{range}}`);
        this.#expect('right', `{{${text}}}`);
        return { kind: text };
      case 'template':
        return this.#template();
      case 'block':
        return this.#nested(() => this.#block());
      default:
        if (!onTop) throw this.#error('unexpected {{define}}');
        this.#definition(this.#name('define clause'), 'define clause', true);
        return undefined;
    }
  }

  #list(): readonly [nodes: readonly Node[], end: End] {
    const nodes: Node[] = [];
    while (this.#peekWord().kind !== 'end') {
      const node = this.#textOrAction();
      if (node === 'end' || node === 'else') return [nodes, node];
      if (node !== undefined) nodes.push(node);
    }
    this.#next();
    throw this.#error('unexpected EOF');
  }

  #nested<T>(parse: () => T): T {
    if (++this.#depth > nestingMax) throw this.#error('max expression depth exceeded');
    const parsed = parse();
    this.#depth--;
    return parsed;
  }

  #control(kind: Control): Node {
    const known = this.#variables.length;
    const pipe = this.#pipe(kind);
    if (kind === 'range') this.#ranges++;
    const [body, end] = this.#list();
    if (kind === 'range') this.#ranges--;
    let otherwise: readonly Node[] = [];
    if (end === 'else') {
      const next = this.#peekWord();
      if (next.kind === 'keyword' && next.text === kind && kind !== 'range') {
        this.#next();
        // One {{end}} closes both.
        otherwise = [this.#nested(() => this.#control(kind))];
      } else if (next.kind === 'keyword') throw this.#unexpected(this.#next(), 'else');
      else {
        const [nodes, last] = this.#list();
        if (last !== 'end') throw this.#error('expected end; found {{else}}');
        otherwise = nodes;
      }
    }
    this.#variables.length = known;
    return { kind, pipe, body, otherwise };
  }

  #name(context: string): string {
    const token = this.#nextWord();
    if (token.kind !== 'string') throw this.#unexpected(token, context);
    return this.#unquoted(token.text);
  }

  #template(): Node {
    const { place } = this.#peekWord();
    const name = this.#name('template clause');
    const isBare = this.#peekWord().kind === 'right';
    if (isBare) this.#next();
    const pipe = isBare ? undefined : this.#pipe('template clause');
    const text = `{{template ${quoteAsGo(name)}${pipe === undefined ? '' : ` ${pipe.text}`}}}`;
    return { kind: 'template', name, pipe, place, text };
  }

  #block(): Node {
    const { place } = this.#peekWord();
    const name = this.#name('block clause');
    const pipe = this.#pipe('block clause');
    this.#definition(name, 'block clause', false);
    return { kind: 'template', name, pipe, place, text: `{{template ${quoteAsGo(name)} ${pipe.text}}}` };
  }

  /** A definition has its own variable scope. */
  #definition(name: string, context: string, closes: boolean): void {
    if (closes) this.#expect('right', context);
    const [variables, ranges] = [this.#variables, this.#ranges];
    [this.#variables, this.#ranges] = [['$'], 0];
    const [nodes, end] = this.#list();
    if (end !== 'end') throw this.#error(`unexpected {{else}} in ${context}`);
    [this.#variables, this.#ranges] = [variables, ranges];
    this.#define(name, nodes);
  }

  /** Consumes the closing }}, but not a closing parenthesis. */
  #pipe(context: string): Pipe {
    const { place } = this.#peekWord();
    const [names, assigns] = this.#declarations(context);
    const commands: PipeStep[] = [];
    for (;;) {
      const token = this.#peekWord();
      if (token.kind === 'right' || token.kind === ')') {
        if (token.kind === 'right') this.#next();
        if (commands.length === 0) throw this.#error(`missing value for ${context}`);
        const fixed = commands.findIndex(
          ({ first }, index) => index > 0 && ['constant', 'dot', 'nil'].includes(first.kind),
        );
        if (fixed > 0) throw this.#error(`non executable command in pipeline stage ${fixed + 1}`);
        const declared = names.length === 0 ? '' : `${names.join(', ')} ${assigns ? '=' : ':='} `;
        const text = declared + commands.map((command) => command.text).join(' | ');
        return { kind: 'pipe', place, text, names, assigns, commands };
      }
      if (!operands.includes(token.kind)) throw this.#unexpected(this.#next(), context);
      commands.push(this.#command());
    }
  }

  #declarations(context: string): readonly [names: readonly string[], assigns: boolean] {
    const names: string[] = [];
    while (this.#peekWord().kind === 'variable') {
      const start = this.#at;
      const { text } = this.#next();
      const { kind, text: behind } = this.#peekWord();
      if (kind !== ':=' && kind !== '=' && behind !== ',') {
        this.#at = start;
        break;
      }
      this.#next();
      names.push(text);
      this.#variables.push(text);
      if (behind !== ',') return [names, kind === '='];
      if (context !== 'range' || names.length > 1) throw this.#error(`too many declarations in ${context}`);
      if (!['variable', 'right', ')'].includes(this.#peekWord().kind))
        throw this.#error('range can only initialize variables');
    }
    return [names, false];
  }

  #command(): PipeStep {
    const { place } = this.#peekWord();
    const found: Operand[] = [];
    for (;;) {
      this.#peekWord();
      const operand = this.#operand();
      if (operand !== undefined) found.push(operand);
      const token = this.#next();
      if (token.kind === 'space') continue;
      if (token.kind === 'error') throw this.#error(token.text);
      if (token.kind === 'right' || token.kind === ')') this.#at--;
      else if (token.kind !== '|') throw this.#error(`unexpected ${shown(token)} in operand`);
      break;
    }
    const [first, ...rest] = found;
    if (first === undefined) throw this.#error('empty command');
    return { place, text: found.map(operandText).join(' '), first, rest };
  }

  #operand(): Operand | undefined {
    const from = this.#term();
    if (from === undefined || this.#peek().kind !== 'field') return from;
    const { place } = this.#peek();
    const more: string[] = [];
    while (this.#peek().kind === 'field') more.push(this.#next().text.slice(1));
    const text = [operandText(from), ...more].join('.');
    if (from.kind === 'field' || from.kind === 'variable')
      return { ...from, place, text, path: [...from.path, ...more] };
    if (from.kind === 'constant' || from.kind === 'nil' || from.kind === 'dot')
      throw this.#error(`unexpected . after term ${quoteAsGo(from.text)}`);
    return { kind: 'chain', place, text, from, path: more };
  }

  #term(): Operand | undefined {
    const token = this.#nextWord();
    const { text, place, kind } = token;
    switch (kind) {
      case 'error':
        throw this.#error(text);
      case 'identifier':
        if (!this.#functions.has(text)) throw this.#error(`function ${quoteAsGo(text)} not defined`);
        return { kind: 'function', place, text, name: text };
      case 'dot':
      case 'nil':
        return { kind, place, text };
      case 'variable':
        if (!this.#variables.includes(text)) throw this.#error(`undefined variable ${quoteAsGo(text)}`);
        return { kind, place, text, name: text, path: [] };
      case 'field':
        return { kind, place, text, path: [text.slice(1)] };
      case 'bool':
        return { kind: 'constant', place, text, value: text === 'true' };
      case 'number':
        return { kind: 'constant', place, text, value: this.#number(text) };
      case 'character':
        return { kind: 'constant', place, text, value: new GoInt(this.#unquoted(text).codePointAt(0) ?? 0) };
      case 'string':
        return { kind: 'constant', place, text, value: this.#unquoted(text) };
      case '(': {
        const pipe = this.#nested(() => this.#pipe('parenthesized pipeline'));
        const end = this.#next();
        if (end.kind !== ')') throw this.#error(`unclosed right paren: unexpected ${shown(end)}`);
        return pipe;
      }
      default:
        this.#at--;
        return undefined;
    }
  }

  #number(text: string): number | GoInt {
    const digits = text.replaceAll('_', '').replace(/^([+-]?)0(?=[0-7]+$)/, '$10o');
    const sign = digits.startsWith('-') ? -1 : 1;
    const value = sign * Number(digits.replace(/^[+-]/, ''));
    if (Number.isNaN(value)) throw this.#error(`illegal number syntax: ${quoteAsGo(text)}`);
    if (/[.eEpP]/.test(text) && !/^[+-]?0[xX]/.test(text)) return value;
    if (!Number.isSafeInteger(value)) throw this.#error(`integer overflow: ${quoteAsGo(text)}`);
    return new GoInt(value);
  }

  #unquoted(text: string): string {
    const inner = text.slice(1, -1);
    if (text.startsWith('`')) return inner.replaceAll('\r', '');
    return inner.replace(/\\(x[\da-f]{2}|u[\da-f]{4}|U[\da-f]{8}|[0-7]{3}|[^])/gi, (_, code: string) => {
      const plain = escapes[code];
      if (plain !== undefined) return plain;
      if (code.length === 1) throw this.#error('invalid syntax');
      return String.fromCodePoint(/^\d/.test(code) ? Number.parseInt(code, 8) : Number.parseInt(code.slice(1), 16));
    });
  }
}

const escapes: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '\\': '\\',
  "'": "'",
  '"': '"',
};

function operandText(operand: Operand): string {
  return operand.kind === 'pipe' ? `(${operand.text})` : operand.text;
}

/** Formats a token as Go does in error messages. */
function shown({ kind, text }: Token): string {
  if (kind === 'end') return 'EOF';
  if (kind === 'error') return text;
  if (kind === 'keyword') return `<${text}>`;
  return text.length > 10 ? `${quoteAsGo(text.slice(0, 10))}...` : quoteAsGo(text);
}
