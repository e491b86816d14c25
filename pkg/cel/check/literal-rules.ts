import { patternProgram } from '../library/patterns.ts';
import type { CallExpr, Expr } from '../syntax/ast.ts';
import type { Problems } from '../syntax/problems.ts';
import { type CelType, formatType, sameType } from '../types.ts';
import { toDuration, toTimestamp } from '../value/conversions.ts';
import { Failure } from '../values.ts';
import type { CheckedExpr } from './checker.ts';
import { checkFormat } from './format-call.ts';

/**
 * Reports literals that would fail at run time: durations, timestamps, patterns, format strings, and lists and maps
 * with mixed types.
 */
export function validateLiterals(checked: CheckedExpr, problems: Problems): void {
  visit(checked.root, false);

  function visit(expr: Expr, inFormat: boolean): void {
    switch (expr.kind) {
      case 'select':
        visit(expr.operand, inFormat);
        break;
      case 'call':
        checkCall(expr);
        if (expr.function === 'format') checkFormat(expr, checked, problems);
        for (const operand of expr.target === undefined ? expr.args : [expr.target, ...expr.args])
          visit(operand, inFormat || expr.function === 'format');
        break;
      case 'list':
        if (!inFormat) checkSame(expr.elements.map((element, index) => [element, expr.optionals.has(index)]));
        for (const element of expr.elements) visit(element, inFormat);
        break;
      case 'map':
        if (!inFormat) {
          checkSame(expr.entries.map((entry) => [entry.key, false]));
          checkSame(expr.entries.map((entry) => [entry.value, entry.optional]));
        }
        for (const entry of expr.entries) {
          visit(entry.key, inFormat);
          visit(entry.value, inFormat);
        }
        break;
      case 'struct':
        for (const field of expr.fields) visit(field.value, inFormat);
        break;
      case 'comprehension':
        for (const part of [expr.range, expr.init, expr.condition, expr.step, expr.result]) visit(part, inFormat);
        break;
      default:
        break;
    }
  }

  function checkCall(expr: CallExpr): void {
    const [argument] = expr.args;
    if (argument?.kind !== 'literal') return;
    const { value } = argument;
    const invalid =
      (expr.function === 'duration' && toDuration(value) instanceof Failure) ||
      (expr.function === 'timestamp' && toTimestamp(value) instanceof Failure) ||
      (expr.function === 'matches' && typeof value === 'string' && patternProgram(value) instanceof Failure);
    if (invalid && checked.calls.has(expr)) problems.report(argument.position, `invalid ${expr.function} argument`);
  }

  function checkSame(items: readonly (readonly [Expr, boolean])[]): void {
    let first: CelType | undefined;
    for (const [item, optional] of items) {
      const declared = checked.types.get(item);
      const type = optional && declared?.kind === 'optional' ? declared.value : declared;
      if (type === undefined) continue;
      first ??= type;
      if (sameType(first, type)) continue;
      problems.report(item.position, `expected type '${formatType(first)}' but found '${formatType(type)}'`);
      return;
    }
  }
}
