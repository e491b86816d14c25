import { clauseMismatch, expandFormat } from '../library/format-string.ts';
import type { CallExpr, Expr } from '../syntax/ast.ts';
import type { Problems } from '../syntax/problems.ts';
import { type CelType, dynType, formatType } from '../types.ts';
import { Failure } from '../values.ts';
import type { CheckedExpr } from './checker.ts';

/** The types that each clause of a format string accepts, besides dyn. */
const formatKinds: Readonly<Record<string, readonly CelType['kind'][]>> = {
  s: ['list', 'map', 'int', 'uint', 'double', 'bool', 'string', 'timestamp', 'bytes', 'duration', 'type', 'null'],
  d: ['int', 'uint'],
  f: ['double', 'string'],
  e: ['double', 'string'],
  b: ['int', 'uint', 'bool'],
  o: ['int', 'uint'],
  x: ['int', 'uint', 'string', 'bytes'],
};

function partsOf(expr: Expr): readonly Expr[] {
  if (expr.kind === 'map') return expr.entries.flatMap(({ key, value }) => [key, value]);
  return expr.kind === 'list' ? expr.elements : [];
}

/** Checks a call of `format` whose format string and list of arguments are literals. */
export function checkFormat(
  { target, args: [list], position }: CallExpr,
  checked: CheckedExpr,
  problems: Problems,
): void {
  if (target?.kind !== 'literal' || typeof target.value !== 'string' || list?.kind !== 'list') return;
  let at = position;
  const check = (verb: string, argument: Expr): Failure | undefined => {
    const type = checked.types.get(argument) ?? dynType;
    if (type.kind === 'dyn' || formatKinds[verb.toLowerCase()]?.includes(type.kind) === true)
      return partsOf(argument).reduce<Failure | undefined>((found, part) => found ?? check(verb, part), undefined);
    at = argument.position;
    return clauseMismatch(verb, formatType(type).replace(/\(.*/, ''));
  };
  const { length } = list.elements;
  const result = expandFormat(
    target.value,
    length,
    ({ verb }, index) => check(verb, list.elements[index] as Expr) ?? '',
  );
  if (result instanceof Failure) problems.report(at, result.message);
  else if (result.used < length)
    problems.report(at, `too many arguments supplied to string.format (expected ${result.used}, got ${length})`);
}
