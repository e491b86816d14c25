import type { ResolvedCall } from '../check/checker.ts';
import { foldedFunctions } from '../library/conversions.ts';
import { patternProgram } from '../library/patterns.ts';
import type { CallExpr, Expr, IdentExpr, SelectExpr } from '../syntax/ast.ts';
import { CelError } from '../errors.ts';
import { typeValues } from '../type-names.ts';
import { fieldValue, hasField, indexValue, optionalFieldValue, optionalIndexValue } from '../value/lookup.ts';
import { CelOptional, CelTypeValue, type CelValue, Failure, type Outcome } from '../values.ts';
import { callCostOf } from './call-cost.ts';
import { planList, planMap, planStruct } from './construct.ts';
import { planFold } from './fold.ts';
import { type Frame, type Step, charge } from './frame.ts';
import { planAnd, planConditional, planNotStrictlyFalse, planOr, planOrOptional } from './logic.ts';
import { planMembership } from './membership.ts';
import { implementationOf } from './overload-match.ts';
import { type PlanContext, type Planned, constant } from './planned.ts';
import { spend } from '../../base/work.ts';

export function plan(context: PlanContext, expr: Expr): Planned {
  switch (expr.kind) {
    case 'literal':
      return constant(expr.value);
    case 'ident':
      return planIdent(context, expr);
    case 'select':
      return planSelect(context, expr);
    case 'call':
      return planCall(context, expr);
    case 'list':
      return planList(context, expr, plan);
    case 'map':
      return planMap(context, expr, plan);
    case 'struct':
      return planStruct(context, expr, plan);
    case 'comprehension':
      return planFold(context, expr, plan);
  }
}

function planIdent(context: PlanContext, expr: IdentExpr): Planned {
  const name = context.checked.names.get(expr);
  const local = name === undefined ? context.scope.local(expr.name) : undefined;
  if (local !== undefined) return readSlot(local.slot, expr.name, local.init);
  return planName(context, expr, name ?? expr.name);
}

function planName(context: PlanContext, expr: Expr, name: string): Planned {
  const type = context.isVariable(name) ? undefined : typeValues.get(name);
  if (type !== undefined) return constant(type);
  const checked = context.checked.types.get(expr);
  if (checked?.kind === 'type' && !context.isVariable(name)) return constant(new CelTypeValue(checked.of, name));
  return readSlot(context.scope.global(name), name);
}

function readSlot(slot: number, name: string, init?: Step): Planned {
  const missing = new Failure(`no such attribute(s): ${name}`);
  const bare: Step = (frame) => {
    const value = frame.slots[slot];
    if (value !== undefined) return value;
    return init === undefined ? missing : (frame.slots[slot] = init(frame));
  };
  return {
    run: (frame) => {
      charge(frame, 1);
      return bare(frame);
    },
    uncharged: bare,
  };
}

function planSelect(context: PlanContext, expr: SelectExpr): Planned {
  const name = context.checked.names.get(expr);
  if (name !== undefined) return planName(context, expr, name);
  const operand = plan(context, expr.operand);
  const { field } = expr;
  if (!expr.testOnly) return planQualifier(operand, (value) => fieldValue(value, field));
  // A presence test does not pay for the chain itself.
  const test = planQualifier(operand, (value) => hasField(value, field)).uncharged;
  const run: Step = (frame) => {
    const result = test(frame);
    return isAbsent(result) ? false : result;
  };
  return { run, uncharged: run };
}

/** Compiles access to a field or an index. An optional access that finds nothing is free, and ends the chain. */
function planQualifier(
  operand: Planned,
  read: (value: CelValue, frame: Frame) => Outcome,
  isOptional = false,
): Planned & { readonly uncharged: Step } {
  const qualify = (value: Outcome, frame: Frame): Outcome => {
    if (value instanceof Failure || isAbsent(value)) return value;
    const result = read(value, frame);
    if (!(isAbsent(result) && (isOptional || value instanceof CelOptional))) charge(frame, 1);
    return result;
  };
  const inner = operand.uncharged ?? operand.run;
  const { run: outer } = operand;
  const bare: Step = (frame) => qualify(inner(frame), frame);
  if (operand.uncharged !== undefined) return { uncharged: bare, run: (frame) => qualify(outer(frame), frame) };
  return {
    uncharged: bare,
    run: (frame) => {
      const value = qualify(outer(frame), frame);
      charge(frame, 1);
      return value;
    },
  };
}

function isAbsent(result: Outcome): boolean {
  return result instanceof CelOptional && result.value === undefined;
}

function planIndex(context: PlanContext, expr: CallExpr, optional: boolean): Planned {
  const [operand, index] = expr.args.map((argument) => plan(context, argument)) as [Planned, Planned];
  const look = optional ? optionalIndexValue : indexValue;
  if (index.constant !== undefined) {
    const { value: key } = index.constant;
    return planQualifier(operand, (value) => look(value, key), optional);
  }
  const readIndex = index.uncharged ?? index.run;
  return planQualifier(
    operand,
    (value, frame) => {
      const key = readIndex(frame);
      return key instanceof Failure ? key : look(value, key);
    },
    optional,
  );
}

function planCall(context: PlanContext, expr: CallExpr): Planned {
  switch (expr.function) {
    case '_&&_':
      return planAnd(...pair(context, expr.args));
    case '_||_':
      return planOr(...pair(context, expr.args));
    case '_?_:_':
      return planConditional(...(expr.args.map((argument) => plan(context, argument)) as [Planned, Planned, Planned]));
    case '@not_strictly_false':
      return planNotStrictlyFalse(plan(context, expr.args[0] as Expr));
    case '_[_]':
      return planIndex(context, expr, false);
    case '_[?_]':
      return planIndex(context, expr, true);
    case '_?._': {
      const field = expr.args[1]?.kind === 'literal' ? (expr.args[1].value as string) : '';
      return planQualifier(plan(context, expr.args[0] as Expr), (value) => optionalFieldValue(value, field), true);
    }
    default:
      return planFunction(context, expr);
  }
}

function pair(context: PlanContext, args: readonly Expr[]): [Planned, Planned] {
  return [plan(context, args[0] as Expr), plan(context, args[1] as Expr)];
}

function planFunction(context: PlanContext, expr: CallExpr): Planned {
  const resolved = context.checked.calls.get(expr);
  if (resolved === undefined) throw new Error(`call of ${expr.function} was not checked`);
  const target = expr.target === undefined || resolved.namespaced ? [] : [expr.target];
  const args = [...target, ...expr.args].map((argument) => plan(context, argument));
  if (
    (expr.function === 'or' || expr.function === 'orValue') &&
    resolved.overloads.some((overload) => overload.id.startsWith('optional_or'))
  ) {
    return planOrOptional(args as [Planned, Planned], expr.function === 'orValue');
  }
  if (context.fold && resolved.overloads[0]?.id === 'in_list' && resolved.overloads.length === 1) {
    const membership = planMembership(args as [Planned, Planned]);
    if (membership !== undefined) return membership;
  }
  return planPlainCall(context, resolved, args);
}

function planPlainCall(context: PlanContext, resolved: ResolvedCall, args: readonly Planned[]): Planned {
  const run = implementationOf(resolved.declaration, resolved.overloads);
  const cost = callCostOf(
    resolved.declaration.name,
    resolved.overloads.length === 1 ? (resolved.overloads[0]?.id ?? '') : '',
  );
  const [first, second] = args;
  const isFolded = context.fold && foldedFunctions.has(resolved.declaration.name);
  if (isFolded && args.length === 1 && first?.constant !== undefined) {
    const value = run(first.constant.value);
    if (value instanceof Failure) throw notInstantiated(value);
    return constant(value);
  }
  if (first === undefined) {
    return {
      run: (frame) => {
        const result = run();
        charge(frame, cost(undefined, undefined, result));
        return result;
      },
    };
  }
  if (args.length === 1) return unaryCall(first.run, run as (value: CelValue) => Outcome, cost);
  const patternFirst = takesPattern.has(resolved.declaration.name) && second?.constant !== undefined;
  const pattern = patternFirst ? second.constant.value : undefined;
  const program = typeof pattern === 'string' ? patternProgram(pattern) : undefined;
  if (program instanceof Failure) throw notInstantiated(program);
  if (args.length === 2 && second !== undefined && !patternFirst)
    return binaryCall(first.run, second.run, run as (left: CelValue, right: CelValue) => Outcome, cost);
  return variadicCall(
    args.map((argument) => argument.run),
    run,
    cost,
  );
}

const notInstantiated = ({ message }: Failure): CelError =>
  new CelError('instantiation', `program instantiation failed: ${message}`);

/** With a constant pattern these are compiled to functions of the text, which cost nothing if that fails. */
const takesPattern: ReadonlySet<string> = new Set(['matches', 'find', 'findAll']);

type Cost = ReturnType<typeof callCostOf>;

/** Most functions read their text arguments, whatever they cost. */
const stepsOf = (value: Outcome): number => (typeof value === 'string' ? 0.5 + value.length / 64 : 0.5);

function unaryCall(argument: Step, run: (value: CelValue) => Outcome, cost: Cost): Planned {
  return {
    run: (frame) => {
      const value = argument(frame);
      spend(stepsOf(value));
      const result = value instanceof Failure ? value : run(value);
      charge(frame, cost(value, undefined, result));
      return result;
    },
  };
}

function binaryCall(
  leftStep: Step,
  rightStep: Step,
  run: (left: CelValue, right: CelValue) => Outcome,
  cost: Cost,
): Planned {
  return {
    run: (frame) => {
      const left = leftStep(frame);
      const right = rightStep(frame);
      spend(stepsOf(left) + stepsOf(right));
      const result = left instanceof Failure ? left : right instanceof Failure ? right : run(left, right);
      charge(frame, cost(left, right, result));
      return result;
    },
  };
}

function variadicCall(steps: readonly Step[], run: (...args: CelValue[]) => Outcome, cost: Cost): Planned {
  return {
    run: (frame) => {
      const values: CelValue[] = [];
      for (const step of steps) {
        const value = step(frame);
        if (value instanceof Failure) {
          // Upstream counts a call whose last argument fails.
          if (values.length === steps.length - 1) charge(frame, cost(values[0], values[1], value));
          return value;
        }
        spend(stepsOf(value));
        values.push(value);
      }
      const result = run(...values);
      charge(frame, cost(values[0], values[1], result));
      return result;
    },
  };
}
