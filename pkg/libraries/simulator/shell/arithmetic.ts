import { CommandError } from '../command-error.ts';

/** The shell variables that an expression can read and assign. */
export interface Variables {
  get(name: string): string | undefined;
  set(name: string, value: string): void;
}

interface Parser {
  readonly tokens: readonly string[];
  readonly variables: Variables;
  at: number;
}

type Operator = (left: number, right: number) => number;

function nonZeroDivisor(divide: Operator): Operator {
  return (left, right) => {
    if (right === 0) throw new CommandError('divide by zero');
    return divide(left, right);
  };
}

/** The binary operators, from lowest to highest precedence. */
const precedence: readonly Readonly<Record<string, Operator>>[] = [
  { '||': (left, right) => Number(left !== 0 || right !== 0) },
  { '&&': (left, right) => Number(left !== 0 && right !== 0) },
  { '==': (left, right) => Number(left === right), '!=': (left, right) => Number(left !== right) },
  {
    '<': (left, right) => Number(left < right),
    '>': (left, right) => Number(left > right),
    '<=': (left, right) => Number(left <= right),
    '>=': (left, right) => Number(left >= right),
  },
  { '+': (left, right) => left + right, '-': (left, right) => left - right },
  {
    '*': (left, right) => left * right,
    '/': nonZeroDivisor((left, right) => Math.trunc(left / right)),
    '%': nonZeroDivisor((left, right) => left % right),
  },
];

/** Evaluates the expression in `$((...))`. Throws CommandError. */
export function evaluateArithmetic(text: string, variables: Variables): number {
  const tokens = text.match(/\d+|[A-Za-z_]\w*|\+\+|--|[-+*/%]=|&&|\|\||[=!<>]=|\S/g) ?? [];
  const parser: Parser = { tokens, variables, at: 0 };
  if (tokens.length === 0) return 0;
  const value = conditional(parser);
  if (parser.at < tokens.length) throw syntaxError();
  return value;
}

const syntaxError = (): Error => new CommandError('arithmetic syntax error');

function expect(parser: Parser, token: string): void {
  if (parser.tokens[parser.at++] !== token) throw syntaxError();
}

function conditional(parser: Parser): number {
  const value = binary(parser, 0);
  if (parser.tokens[parser.at] !== '?') return value;
  parser.at++;
  const ifTrue = conditional(parser);
  expect(parser, ':');
  const ifFalse = conditional(parser);
  return value === 0 ? ifFalse : ifTrue;
}

function binary(parser: Parser, depth: number): number {
  const operators = precedence[depth];
  if (operators === undefined) return unary(parser);
  let value = binary(parser, depth + 1);
  for (;;) {
    const token = parser.tokens[parser.at] ?? '';
    const apply = Object.hasOwn(operators, token) ? operators[token] : undefined;
    if (apply === undefined) return value;
    parser.at++;
    value = apply(value, binary(parser, depth + 1));
  }
}

function unary(parser: Parser): number {
  const token = parser.tokens[parser.at++];
  if (token === '(') {
    const value = conditional(parser);
    expect(parser, ')');
    return value;
  }
  if (token === '-') return -unary(parser);
  if (token === '+') return unary(parser);
  if (token === '!') return Number(unary(parser) === 0);
  if (token === '++' || token === '--') {
    const name = parser.tokens[parser.at++] ?? '';
    return assign(parser, name, numberOf(parser, name) + (token === '++' ? 1 : -1));
  }
  if (token === undefined || !/^\w/.test(token)) throw syntaxError();
  return /^\d/.test(token) ? Number(token) : variable(parser, token);
}

const numberOf = ({ variables }: Parser, name: string): number => Number(variables.get(name) ?? '0') || 0;

function assign({ variables }: Parser, name: string, value: number): number {
  variables.set(name, String(value));
  return value;
}

/** Evaluates a variable reference, with an optional increment or assignment. */
function variable(parser: Parser, name: string): number {
  const value = numberOf(parser, name);
  const next = parser.tokens[parser.at] ?? '';
  if (next === '++' || next === '--') {
    parser.at++;
    assign(parser, name, value + (next === '++' ? 1 : -1));
    return value;
  }
  if (next !== '=' && !/^[-+*/%]=$/.test(next)) return value;
  parser.at++;
  const given = conditional(parser);
  const apply = precedence.find((operators) => Object.hasOwn(operators, next.charAt(0)))?.[next.charAt(0)];
  return assign(parser, name, next === '=' || apply === undefined ? given : apply(value, given));
}
