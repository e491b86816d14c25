import { quoteAsGo, sortedKeys } from '../../../api/text.ts';
import { isJsonObject, type JsonValue } from '../../../base/json.ts';
import { functions, isTrue, type TemplateFunction } from './functions.ts';
import { GoInt } from './go-int.ts';
import { FunctionError, printedValue, goType, type Value } from './go-text.ts';
import type { PipeStep, Node, Operand, Pipe, Templates } from './nodes.ts';
import { mainTemplate, parseGoTemplate } from './parse.ts';

/** A template execution error. `written` holds the output up to the error. */
export class TemplateError extends Error {
  override readonly name = 'TemplateError';
  readonly written: string;
  constructor(message: string, written: string) {
    super(message);
    this.written = written;
  }
}

/** The limit for nested template calls and actions together. */
const depthMax = 1000;

type Functions = Readonly<Record<string, TemplateFunction>>;

interface TemplateOptions {
  readonly allowsMissing?: boolean;
  readonly extraFunctions?: Functions;
}

/** Go's text/template with kubectl's functions, for JSON values. */
export class GoTemplate {
  readonly #text: string;
  readonly #templates: Templates;
  readonly #allowsMissing: boolean;
  readonly #functions: Functions;
  /** Throws TemplateSyntaxError. */
  constructor(text: string, { allowsMissing = true, extraFunctions }: TemplateOptions = {}) {
    this.#text = text;
    this.#functions = { ...functions, ...extraFunctions };
    this.#templates = parseGoTemplate(text, new Set(Object.keys(this.#functions)));
    this.#allowsMissing = allowsMissing;
  }

  /** Throws TemplateError. */
  fill(value: JsonValue): string {
    const run = new Run(this.#text, this.#templates, this.#allowsMissing, this.#functions);
    run.template(mainTemplate, { value, isBoxed: false });
    return run.written;
  }
}

/** A value, and whether its static Go type is `interface {}`, which affects error messages. */
interface Slot {
  readonly value: Value;
  readonly isBoxed: boolean;
}
interface Variable {
  readonly name: string;
  slot: Slot;
}
type Jump = 'break' | 'continue' | undefined;
type Positioned = Pick<Operand, 'place' | 'text'>;

class Run {
  written = '';
  readonly #text: string;
  readonly #templates: Templates;
  readonly #allowsMissing: boolean;
  readonly #functions: Functions;
  #variables: Variable[] = [];
  #template = mainTemplate;
  #depth = 0;
  /** The node that error messages refer to. */
  #node: Positioned = { place: 0, text: '' };
  constructor(text: string, templates: Templates, allowsMissing: boolean, known: Functions) {
    this.#text = text;
    this.#functions = known;
    this.#templates = templates;
    this.#allowsMissing = allowsMissing;
  }

  #error(message: string): TemplateError {
    const before = this.#text.slice(0, this.#node.place);
    const line = before.split('\n').length;
    const column = new TextEncoder().encode(before.slice(before.lastIndexOf('\n') + 1)).length;
    const where = `template: ${mainTemplate}:${line}:${column}: executing ${quoteAsGo(this.#template)}`;
    return new TemplateError(`${where} at <${this.#node.text}>: ${message}`, this.written);
  }

  /** A called template cannot see the variables of its caller. */
  template(name: string, dot: Slot): void {
    const nodes = this.#templates.get(name);
    if (nodes === undefined) throw this.#error(`template ${quoteAsGo(name)} not defined`);
    const [variables, template] = [this.#variables, this.#template];
    [this.#variables, this.#template] = [[{ name: '$', slot: dot }], name];
    this.#walk(dot, nodes);
    [this.#variables, this.#template] = [variables, template];
  }

  #walk(dot: Slot, nodes: readonly Node[]): Jump {
    if (this.#depth === depthMax) throw this.#error(`exceeded maximum template depth (${depthMax})`);
    this.#depth++;
    let jump: Jump;
    for (const node of nodes) {
      jump = this.#visit(dot, node);
      if (jump !== undefined) break;
    }
    this.#depth--;
    return jump;
  }

  #visit(dot: Slot, node: Node): Jump {
    switch (node.kind) {
      case 'text':
        this.written += node.text;
        return undefined;
      case 'action': {
        const value = this.#pipe(dot, node.pipe);
        if (node.pipe.names.length === 0) this.written += value === undefined ? '<no value>' : printedValue(value);
        return undefined;
      }
      case 'template':
        this.#node = node;
        if (!this.#templates.has(node.name)) throw this.#error(`template ${quoteAsGo(node.name)} not defined`);
        this.template(node.name, {
          value: node.pipe === undefined ? undefined : this.#pipe(dot, node.pipe),
          isBoxed: false,
        });
        return undefined;
      case 'break':
      case 'continue':
        return node.kind;
      case 'if':
      case 'with':
      case 'range': {
        const known = this.#variables.length;
        const value = this.#pipe(dot, node.pipe);
        const inner = node.kind === 'with' ? { value, isBoxed: false } : dot;
        const jump =
          node.kind === 'range'
            ? this.#range(dot, value, node)
            : isTrue(value)
              ? this.#walk(inner, node.body)
              : this.#walk(dot, node.otherwise);
        this.#variables.length = known;
        return jump;
      }
    }
  }

  #range(
    dot: Slot,
    value: Value,
    { pipe, body, otherwise }: Extract<Node, { readonly pipe: Pipe; readonly body: readonly Node[] }>,
  ): Jump {
    const rows = this.#rowsOf(value);
    if (rows.length === 0) return this.#walk(dot, otherwise);
    const known = this.#variables.length;
    const [last, before] = [this.#variables.at(-1), this.#variables.at(-2)];
    for (const [key, slot] of rows) {
      if (pipe.names.length > 0 && last !== undefined) last.slot = slot;
      if (pipe.names.length > 1 && before !== undefined) before.slot = { value: key, isBoxed: false };
      const jump = this.#walk(slot, body);
      this.#variables.length = known;
      if (jump === 'break') break;
    }
    return undefined;
  }

  #rowsOf(value: Value): readonly (readonly [key: Value, slot: Slot])[] {
    if (value === undefined || value === null) return [];
    if (value instanceof GoInt)
      return Array.from({ length: Math.max(0, value.value) }, (_, index) => [
        new GoInt(index),
        { value: new GoInt(index), isBoxed: false },
      ]);
    if (Array.isArray(value))
      return (value as readonly JsonValue[]).map((item, index) => [new GoInt(index), { value: item, isBoxed: true }]);
    if (!isJsonObject(value)) throw this.#error(`range can't iterate over ${printedValue(value)}`);
    return sortedKeys(value).map((key) => [key, { value: value[key], isBoxed: true }]);
  }

  /** Declared variables stay in scope until the end of the block. */
  #pipe(dot: Slot, pipe: Pipe): Value {
    this.#node = pipe;
    let value: Value;
    for (const [at, command] of pipe.commands.entries())
      value = this.#command(dot, command, at === 0 ? [] : [value]).value ?? undefined;
    for (const name of pipe.names) {
      const slot = { value, isBoxed: false };
      const known = pipe.assigns ? this.#variables.findLast((variable) => variable.name === name) : undefined;
      if (known === undefined) this.#variables.push({ name, slot });
      else known.slot = slot;
    }
    return value;
  }

  #command(dot: Slot, command: PipeStep, last: readonly Value[]): Slot {
    const { first, rest } = command;
    if (first.kind === 'function') return this.#call(dot, first.name, command, rest, last);
    const hasArguments = rest.length > 0 || last.length > 0;
    if (first.kind === 'nil') {
      this.#node = first;
      throw this.#error('nil is not a command');
    }
    const isPath =
      first.kind === 'field' || first.kind === 'chain' || (first.kind === 'variable' && first.path.length > 0);
    if (hasArguments && !isPath) {
      this.#node = first;
      throw this.#error(`can't give argument to non-function ${first.text}`);
    }
    return this.#operand(dot, first, hasArguments);
  }

  #operand(dot: Slot, operand: Operand, hasArguments = false): Slot {
    this.#node = operand;
    switch (operand.kind) {
      case 'dot':
        return dot;
      case 'nil':
        return { value: null, isBoxed: true };
      case 'constant':
        return { value: operand.value, isBoxed: false };
      case 'field':
        return this.#fields(dot, operand.path, hasArguments);
      case 'variable':
        return this.#fields(
          this.#variables.findLast(({ name }) => name === operand.name)?.slot ?? { value: undefined, isBoxed: false },
          operand.path,
          hasArguments,
        );
      case 'chain':
        return this.#fields(this.#operand(dot, operand.from), operand.path, hasArguments);
      case 'function':
        return this.#call(dot, operand.name, operand, [], []);
      case 'pipe':
        return { value: this.#pipe(dot, operand), isBoxed: false };
    }
  }

  #fields(from: Slot, path: readonly string[], hasArguments: boolean): Slot {
    return path.reduce<Slot>((slot, name, at) => this.#field(slot, name, hasArguments && at === path.length - 1), from);
  }

  #field({ value, isBoxed }: Slot, name: string, hasArguments: boolean): Slot {
    if (value === undefined) {
      if (!this.#allowsMissing) throw this.#error(`nil data; no entry for key ${quoteAsGo(name)}`);
      return { value, isBoxed };
    }
    if (value === null) throw this.#error(`nil pointer evaluating interface {}.${name}`);
    if (!isJsonObject(value) || value instanceof GoInt)
      throw this.#error(`can't evaluate field ${name} in type ${isBoxed ? 'interface {}' : goType(value)}`);
    if (hasArguments) throw this.#error(`${name} is not a method but has arguments`);
    const member = Object.hasOwn(value, name) ? value[name] : undefined;
    if (member === undefined && !this.#allowsMissing) throw this.#error(`map has no entry for key ${quoteAsGo(name)}`);
    return { value: member, isBoxed: true };
  }

  #call(dot: Slot, name: string, node: Positioned, args: readonly Operand[], last: readonly Value[]): Slot {
    this.#node = { place: node.place, text: name };
    const called = this.#functions[name];
    if (called === undefined) throw this.#error(`${quoteAsGo(name)} is not a defined function`);
    const { minArgs, takesMore = false, takesText = false, call } = called;
    const count = args.length + last.length;
    if (takesMore ? count < minArgs : count !== minArgs)
      throw this.#error(
        `wrong number of args for ${name}: want ${takesMore ? 'at least ' : ''}${minArgs} got ${takesMore ? args.length : count}`,
      );
    const values: Value[] = [];
    // `and` and `or` short-circuit.
    const decides = (value: Value): boolean => (name === 'and' ? !isTrue(value) : name === 'or' && isTrue(value));
    for (const arg of args) {
      const { value } = this.#operand(dot, arg);
      values.push(value);
      if (decides(value)) return { value, isBoxed: true };
    }
    values.push(...last);
    const [first] = values;
    if (takesText && typeof first !== 'string') throw this.#error(wrongText(first, args[0]));
    try {
      return { value: call(values), isBoxed: false };
    } catch (err) {
      if (!(err instanceof FunctionError)) throw err;
      this.#node = node;
      throw this.#error(`error calling ${name}: ${err.message}`);
    }
  }
}

function wrongText(value: Value, operand: Operand | undefined): string {
  if (operand?.kind === 'constant') return `expected string; found ${operand.text}`;
  if (operand?.kind === 'nil') return 'cannot assign nil to string';
  return value === undefined || value === null
    ? 'invalid value; expected string'
    : `wrong type for value; expected string; got ${goType(value)}`;
}
