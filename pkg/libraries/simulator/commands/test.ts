import { resolvePath } from '../files.ts';
import { CommandError } from '../command-error.ts';
import type { Executable, Process } from '../process.ts';
import { compileRegExp, globRegExp, translateRegExp } from './patterns.ts';

function integer(text: string): number {
  if (!/^\s*[-+]?\d+\s*$/.test(text)) throw new CommandError(`${text}: bad number`, 2);
  return Number(text);
}

type Comparisons = ReadonlyMap<string, (left: string, right: string) => boolean>;

const comparisons: Comparisons = new Map([
  ['=', (left, right) => left === right],
  ['==', (left, right) => left === right],
  ['!=', (left, right) => left !== right],
  ['-eq', (left, right) => integer(left) === integer(right)],
  ['-ne', (left, right) => integer(left) !== integer(right)],
  ['-lt', (left, right) => integer(left) < integer(right)],
  ['-le', (left, right) => integer(left) <= integer(right)],
  ['-gt', (left, right) => integer(left) > integer(right)],
  ['-ge', (left, right) => integer(left) >= integer(right)],
]);

/** In `[[ ... ]]`, the right operand of these is a pattern. */
const patternComparisons: Comparisons = new Map([
  ['=', (left, right) => left === right || globRegExp(right).test(left)],
  ['==', (left, right) => left === right || globRegExp(right).test(left)],
  ['!=', (left, right) => left !== right && !globRegExp(right).test(left)],
  ['=~', (left, right) => compileRegExp(translateRegExp(right, true)).test(left)],
]);

/** Evaluates the arguments of `test`, or of `[[` if `matchesPatterns` is set. Throws CommandError. */
export function evaluateTest(
  args: readonly string[],
  process: Pick<Process, 'cwd' | 'system'>,
  matchesPatterns = false,
): boolean {
  const evaluate = (part: readonly string[]): boolean => evaluateTest(part, process, matchesPatterns);
  for (const operator of args.length > 3 ? ['-o', '-a'] : []) {
    const at = args.indexOf(operator, 1);
    if (at < 0) continue;
    const left = evaluate(args.slice(0, at));
    return left === (operator === '-o') ? left : evaluate(args.slice(at + 1));
  }
  const [first = '', second, third, extra] = args;
  if (first === '!' && args.length > 1) return !evaluate(args.slice(1));
  if (second === undefined) return first !== '';
  if (third === undefined) return evaluateUnary(first, second, process);
  const compare = (matchesPatterns ? patternComparisons.get(second) : undefined) ?? comparisons.get(second);
  if (compare === undefined || extra !== undefined) throw new CommandError(`${extra ?? second}: unknown operand`, 2);
  return compare(first, third);
}

function evaluateUnary(operator: string, operand: string, { cwd, system }: Pick<Process, 'cwd' | 'system'>): boolean {
  const path = resolvePath(cwd, operand);
  const text = system.files.read(path);
  switch (operator) {
    case '-z':
      return operand === '';
    case '-n':
      return operand !== '';
    case '-f':
      return text !== undefined;
    case '-s':
      return (text ?? '') !== '';
    case '-d':
      return text === undefined && system.files.isDirectory(path);
    case '-e':
    case '-r':
    case '-w':
    case '-x':
      return text !== undefined || system.files.isDirectory(path);
    default:
      throw new CommandError(`${operator}: unknown operand`, 2);
  }
}

export const test: Executable = (process) => {
  const args = process.argv.slice(1);
  if (process.argv[0] === '[' && args.pop() !== ']') throw new CommandError('missing ]', 2);
  return evaluateTest(args, process) ? 0 : 1;
};
