/**
 * JSON paths of columns, scale and selectable fields: `.spec.a`, `.a['b.c']`, `.list[0]`, `.list[*].x`,
 * `.conditions[?(@.type=="Ready")].status`, `..name`. A path to an absent value finds nothing.
 */
import { isJsonObject, type JsonValue } from '../../base/json.ts';

export class JsonPathError extends Error {
  override readonly name = 'JsonPathError';
  readonly code = 'syntax';
}

type Operator = '==' | '!=' | '<' | '<=' | '>' | '>=' | 'exists';

type Step =
  | { readonly kind: 'field'; readonly name: string }
  | { readonly kind: 'index'; readonly index: number }
  | {
      readonly kind: 'slice';
      readonly from: number | undefined;
      readonly to: number | undefined;
      readonly step: number;
    }
  | { readonly kind: 'wildcard' }
  | { readonly kind: 'recursive' }
  | {
      readonly kind: 'filter';
      readonly left: JsonPath | JsonValue;
      readonly operator: Operator;
      readonly right: JsonPath | JsonValue;
    };

export class JsonPath {
  readonly #steps: readonly Step[];
  constructor(steps: readonly Step[]) {
    this.#steps = steps;
  }

  /** Returns every value that the path matches, or none if that takes more steps than the budget has left. */
  find(value: JsonValue, budget: StepBudget = { left: pathStepsMax }): readonly JsonValue[] {
    let found: readonly JsonValue[] = [value];
    for (const step of this.#steps) {
      const next: JsonValue[] = [];
      for (const one of found) {
        const values = follow(one, step, budget);
        budget.left -= 1 + values.length;
        if (budget.left < 0) return [];
        for (const item of values) next.push(item);
      }
      if (next.length === 0) return next;
      found = next;
    }
    return found;
  }
}

/** The number of values that evaluation may still visit. Repeated `..` multiplies them. */
export interface StepBudget {
  left: number;
}

export const pathStepsMax = 200_000;
/** Also bounds how deeply filters nest. */
export const pathCharsMax = 4096;
const depthMax = 1000;

/** Parses a path. Throws JsonPathError. */
export function parseJsonPath(text: string): JsonPath {
  if (text.length > pathCharsMax) throw new JsonPathError('the path is too long');
  return new JsonPath(new PathReader(text).steps());
}

class PathReader {
  readonly #text: string;
  #at = 0;
  constructor(text: string) {
    this.#text = text;
  }

  steps(): readonly Step[] {
    const steps: Step[] = [];
    while (this.#at < this.#text.length) {
      const character = this.#text[this.#at] as string;
      if (character === '.') steps.push(...this.#afterDot());
      else if (character === '[') steps.push(this.#bracket());
      else if (character === '@' || character === '$') this.#at++;
      else if (steps.length === 0 && /[\w]/.test(character))
        throw new JsonPathError(`unrecognized identifier ${/^[\w.]+/.exec(this.#text)?.[0] ?? character}`);
      else
        throw new JsonPathError(
          `unrecognized character in action: U+${(character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0')} '${character}'`,
        );
      if (steps.length > depthMax) throw new JsonPathError('the path is too long');
    }
    return steps;
  }

  #afterDot(): readonly Step[] {
    this.#at++;
    if (this.#text[this.#at] === '.') {
      this.#at++;
      const below = this.#name();
      return below === '' ? [{ kind: 'recursive' }] : [{ kind: 'recursive' }, named(below)];
    }
    const name = this.#name();
    return name === '' ? [] : [named(name)];
  }

  #name(): string {
    let name = '';
    for (; this.#at < this.#text.length; this.#at++) {
      const character = this.#text[this.#at] as string;
      if (character === '\\') {
        this.#at++;
        name += this.#text[this.#at] ?? '';
      } else if (/[\s.,[\](){}'"@$?]/.test(character)) break;
      else name += character;
    }
    return name;
  }

  #bracket(): Step {
    const end = this.#closing();
    const inner = this.#text.slice(this.#at + 1, end).trim();
    this.#at = end + 1;
    if (inner === '*') return { kind: 'wildcard' };
    const quoted = /^(['"])(.*)\1$/s.exec(inner);
    if (quoted !== null) return { kind: 'field', name: (quoted[2] ?? '').replace(/\\(.)/gs, '$1') };
    if (inner.startsWith('?(') && inner.endsWith(')')) return filterOf(inner.slice(2, -1).trim());
    const slice = /^(-?\d*)(?::(-?\d*))?(?::(-?\d*))?$/.exec(inner);
    if (slice === null || inner === '') throw new JsonPathError(`invalid array index ${inner}`);
    if (!inner.includes(':')) return { kind: 'index', index: Number(inner) };
    const number = (part: string | undefined): number | undefined =>
      part === undefined || part === '' ? undefined : Number(part);
    return { kind: 'slice', from: number(slice[1]), to: number(slice[2]), step: number(slice[3]) ?? 1 };
  }

  /** Returns the index of the matching closing bracket; brackets in quotes are skipped. */
  #closing(): number {
    let depth = 0;
    let quote = '';
    for (let index = this.#at; index < this.#text.length; index++) {
      const character = this.#text[index] as string;
      if (quote !== '') {
        if (character === '\\') index++;
        else if (character === quote) quote = '';
      } else if (character === '"' || character === "'") quote = character;
      else if (character === '[') depth++;
      else if (character === ']' && --depth === 0) return index;
    }
    throw new JsonPathError(quote === '' ? 'unterminated array' : 'unterminated quoted string');
  }
}

function named(name: string): Step {
  return name === '*' ? { kind: 'wildcard' } : { kind: 'field', name };
}

function filterOf(text: string): Step {
  const match = /^(.*?)(==|!=|<=|>=|<|>)(.*)$/s.exec(text);
  if (match === null) return { kind: 'filter', left: parseJsonPath(text), operator: 'exists', right: null };
  return {
    kind: 'filter',
    left: operandOf((match[1] ?? '').trim()),
    operator: match[2] as Operator,
    right: operandOf((match[3] ?? '').trim()),
  };
}

function operandOf(text: string): JsonPath | JsonValue {
  const quoted = /^(['"])(.*)\1$/s.exec(text);
  if (quoted !== null) return quoted[2] ?? '';
  if (text === 'true' || text === 'false') return text === 'true';
  if (/^-?\d+(?:\.\d+)?$/.test(text)) return Number(text);
  if (text.startsWith('@')) return parseJsonPath(text);
  throw new JsonPathError(`unrecognized operand ${text}`);
}

function follow(value: JsonValue, step: Step, budget: StepBudget): readonly JsonValue[] {
  switch (step.kind) {
    case 'field': {
      const member = isJsonObject(value) && Object.hasOwn(value, step.name) ? value[step.name] : undefined;
      return member === undefined ? [] : [member];
    }
    case 'index': {
      const item = Array.isArray(value) ? (value as readonly JsonValue[]).at(step.index) : undefined;
      return item === undefined ? [] : [item];
    }
    case 'slice': {
      if (!Array.isArray(value) || step.step <= 0) return [];
      return (value as readonly JsonValue[])
        .slice(step.from ?? 0, step.to)
        .filter((_, index) => index % step.step === 0);
    }
    case 'wildcard':
      return childrenOf(value);
    case 'recursive':
      return withDescendants(value);
    case 'filter':
      return Array.isArray(value)
        ? (value as readonly JsonValue[]).filter((item) => budget.left-- > 0 && passes(item, step, budget))
        : [];
  }
}

function childrenOf(value: JsonValue): readonly JsonValue[] {
  if (Array.isArray(value)) return value as readonly JsonValue[];
  return isJsonObject(value) ? Object.values(value).filter((member): member is JsonValue => member !== undefined) : [];
}

function withDescendants(value: JsonValue): readonly JsonValue[] {
  const found: JsonValue[] = [];
  const visit = (one: JsonValue): void => {
    found.push(one);
    childrenOf(one).forEach(visit);
  };
  visit(value);
  return found;
}

function passes(
  item: JsonValue,
  { left, operator, right }: Extract<Step, { readonly kind: 'filter' }>,
  budget: StepBudget,
): boolean {
  if (operator === 'exists') return left instanceof JsonPath && left.find(item, budget).length > 0;
  const [a, b] = [left, right].map((side) => (side instanceof JsonPath ? side.find(item, budget)[0] : side));
  if (a === undefined || b === undefined) return false;
  switch (operator) {
    case '==':
      return a === b;
    case '!=':
      return a !== b;
    case '<':
      return a !== null && b !== null && a < b;
    case '<=':
      return a !== null && b !== null && a <= b;
    case '>':
      return a !== null && b !== null && a > b;
    case '>=':
      return a !== null && b !== null && a >= b;
  }
}
