/** Names and their values, which a sum may change. */
export interface Numbers {
  get(name: string): string | undefined;
  set(name: string, value: string): void;
}

/** A sum that is being read, and how far. */
interface Sum {
  readonly tokens: readonly string[];
  readonly numbers: Numbers;
  at: number;
}

type Combine = (left: number, right: number) => number;

function divided(divide: Combine): Combine {
  return (left, right) => {
    if (right === 0) throw new Error('divide by zero');
    return divide(left, right);
  };
}

/** The operators, the weakest first. */
const levels: readonly Readonly<Record<string, Combine>>[] = [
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
    '/': divided((left, right) => Math.trunc(left / right)),
    '%': divided((left, right) => left % right),
  },
];

/** Returns the value of what stands in `$((...))`. Throws Error with the shell's words. */
export function evaluate(text: string, numbers: Numbers): number {
  const tokens = text.match(/\d+|[A-Za-z_]\w*|\+\+|--|[-+*/%]=|&&|\|\||[=!<>]=|\S/g) ?? [];
  const sum: Sum = { tokens, numbers, at: 0 };
  if (tokens.length === 0) return 0;
  const value = choice(sum);
  if (sum.at < tokens.length) throw fault();
  return value;
}

const fault = (): Error => new Error('arithmetic syntax error');

function need(sum: Sum, token: string): void {
  if (sum.tokens[sum.at++] !== token) throw fault();
}

function choice(sum: Sum): number {
  const value = level(sum, 0);
  if (sum.tokens[sum.at] !== '?') return value;
  sum.at++;
  const yes = choice(sum);
  need(sum, ':');
  const no = choice(sum);
  return value === 0 ? no : yes;
}

function level(sum: Sum, depth: number): number {
  const operators = levels[depth];
  if (operators === undefined) return single(sum);
  let value = level(sum, depth + 1);
  for (;;) {
    const token = sum.tokens[sum.at] ?? '';
    const combine = Object.hasOwn(operators, token) ? operators[token] : undefined;
    if (combine === undefined) return value;
    sum.at++;
    value = combine(value, level(sum, depth + 1));
  }
}

function single(sum: Sum): number {
  const token = sum.tokens[sum.at++];
  if (token === '(') {
    const value = choice(sum);
    need(sum, ')');
    return value;
  }
  if (token === '-') return -single(sum);
  if (token === '+') return single(sum);
  if (token === '!') return Number(single(sum) === 0);
  if (token === '++' || token === '--') {
    const name = sum.tokens[sum.at++] ?? '';
    return assign(sum, name, numberOf(sum, name) + (token === '++' ? 1 : -1));
  }
  if (token === undefined || !/^\w/.test(token)) throw fault();
  return /^\d/.test(token) ? Number(token) : named(sum, token);
}

const numberOf = ({ numbers }: Sum, name: string): number => Number(numbers.get(name) ?? '0') || 0;

function assign({ numbers }: Sum, name: string, value: number): number {
  numbers.set(name, String(value));
  return value;
}

/** A name, perhaps with `++`, `=` or `+=` and its like behind it. */
function named(sum: Sum, name: string): number {
  const value = numberOf(sum, name);
  const next = sum.tokens[sum.at] ?? '';
  if (next === '++' || next === '--') {
    sum.at++;
    assign(sum, name, value + (next === '++' ? 1 : -1));
    return value;
  }
  if (next !== '=' && !/^[-+*/%]=$/.test(next)) return value;
  sum.at++;
  const given = choice(sum);
  const combine = levels.find((operators) => Object.hasOwn(operators, next.charAt(0)))?.[next.charAt(0)];
  return assign(sum, name, next === '=' || combine === undefined ? given : combine(value, given));
}
