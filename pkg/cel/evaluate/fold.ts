import type { ComprehensionExpr, Expr } from '../syntax/ast.ts';
import { runtimeTypeName } from '../type-names.ts';
import { CelList, CelMap, type CelValue, Failure, type Outcome } from '../values.ts';
import type { Frame, Step } from './frame.ts';
import type { Planned, PlanContext } from './planned.ts';
import { spend } from '../../base/work.ts';

interface Loop {
  readonly variable: number;
  readonly variable2: number | undefined;
  readonly accumulator: number;
  readonly condition: Step;
  readonly step: Step;
}

export function planFold(
  context: PlanContext,
  expr: ComprehensionExpr,
  plan: (context: PlanContext, expr: Expr) => Planned,
): Planned {
  const { scope } = context;
  const { run: range } = plan(context, expr.range);
  const { run: init } = plan(context, expr.init);
  const accumulator = scope.push(expr.accumulator, init);
  const variable = scope.push(expr.variable);
  const variable2 = expr.variable2 === undefined ? undefined : scope.push(expr.variable2);
  const { run: condition } = plan(context, expr.condition);
  const { run: step } = plan(context, expr.step);
  if (variable2 !== undefined) scope.pop();
  scope.pop();
  const { run: result } = plan(context, expr.result);
  scope.pop();
  const loop: Loop = { variable, variable2, accumulator, condition, step };
  return {
    run: (frame) => {
      const over = range(frame);
      if (over instanceof Failure) return over;
      // As in upstream, the initial value costs nothing unless it is read: cel.bind() and optMap() may not need theirs.
      frame.slots[accumulator] = undefined;
      const failure =
        over instanceof CelList
          ? overList(frame, loop, over)
          : over instanceof CelMap
            ? overMap(frame, loop, over)
            : notIterable(over);
      return failure ?? result(frame);
    },
  };
}

function overList(frame: Frame, loop: Loop, list: CelList): Failure | undefined {
  for (let index = 0; index < list.size; index++) {
    if (
      !runIteration(
        frame,
        loop,
        loop.variable2 === undefined ? list.at(index) : BigInt(index),
        loop.variable2 === undefined ? undefined : list.at(index),
      )
    )
      break;
  }
  return undefined;
}

function overMap(frame: Frame, loop: Loop, map: CelMap): Failure | undefined {
  for (const key of map.source.keys()) {
    if (!runIteration(frame, loop, key, loop.variable2 === undefined ? undefined : map.source.get(key))) break;
  }
  return undefined;
}

/** Runs the loop body once; false when the condition ends the loop. */
function runIteration(frame: Frame, loop: Loop, first: Outcome, second: Outcome | undefined): boolean {
  spend(3);
  frame.slots[loop.variable] = first;
  if (loop.variable2 !== undefined) frame.slots[loop.variable2] = second;
  if (loop.condition(frame) === false) return false;
  frame.slots[loop.accumulator] = loop.step(frame);
  return true;
}

const goNames: Readonly<Record<string, string>> = {
  null_type: 'types.Null',
  'google.protobuf.Timestamp': 'types.Timestamp',
  'google.protobuf.Duration': 'types.Duration',
};

function notIterable(value: CelValue): Failure {
  const name = runtimeTypeName(value);
  return new Failure(
    `got '${goNames[name] ?? `types.${name.charAt(0).toUpperCase()}${name.slice(1)}`}', expected iterable type`,
  );
}
