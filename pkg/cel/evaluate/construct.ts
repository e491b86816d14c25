import type { Expr, ListExpr, MapExpr, StructExpr } from '../syntax/ast.ts';
import { buildMap, LiteralMap } from '../value/maps.ts';
import { CelList, CelMap, CelOptional, type CelValue, Failure, type Outcome } from '../values.ts';
import { listCost, mapCost, structCost } from './call-cost.ts';
import { type Frame, type Step, charge } from './frame.ts';
import { type PlanContext, type Planned, constant } from './planned.ts';

type PlanNode = (context: PlanContext, expr: Expr) => Planned;

/** Unwraps an optional element; undefined when it is none and the entry is left out. */
function unwrap(value: CelValue, optional: boolean): Outcome | undefined {
  if (!optional) return value;
  return value instanceof CelOptional ? value.value : new Failure('no such overload');
}

/** A list or a map whose parts are all constant is built at compile time, and costs nothing. */
function planLiteral(context: PlanContext, parts: readonly Planned[], cost: number, build: Step): Planned {
  if (context.fold && parts.every((part) => part.constant !== undefined)) {
    const folded = build({ slots: [], cost: 0, limit: 0 });
    if (!(folded instanceof Failure)) return constant(folded);
  }
  return {
    run: (frame) => {
      charge(frame, cost);
      return build(frame);
    },
  };
}

export function planList(context: PlanContext, expr: ListExpr, plan: PlanNode): Planned {
  const elements = expr.elements.map((element) => plan(context, element));
  const build = (frame: Frame): Outcome => {
    const items: CelValue[] = [];
    for (const [index, element] of elements.entries()) {
      const value = element.run(frame);
      if (value instanceof Failure) return value;
      const item = unwrap(value, expr.optionals.has(index));
      if (item instanceof Failure) return item;
      if (item !== undefined) items.push(item);
    }
    return new CelList(items);
  };
  return planLiteral(context, elements, listCost, build);
}

export function planMap(context: PlanContext, expr: MapExpr, plan: PlanNode): Planned {
  const entries = expr.entries.map((entry) => ({
    key: plan(context, entry.key),
    value: plan(context, entry.value),
    optional: entry.optional,
  }));
  const build = (frame: Frame): Outcome => {
    const pairs: [CelValue, CelValue | undefined][] = [];
    for (const entry of entries) {
      const key = entry.key.run(frame);
      if (key instanceof Failure) return key;
      const value = entry.value.run(frame);
      if (value instanceof Failure) return value;
      const shown = unwrap(value, entry.optional);
      if (shown instanceof Failure) return shown;
      pairs.push([key, shown]);
    }
    return buildMap(pairs);
  };
  return planLiteral(
    context,
    entries.flatMap(({ key, value }) => [key, value]),
    mapCost,
    build,
  );
}

export function planStruct(context: PlanContext, expr: StructExpr, plan: PlanNode): Planned {
  const fields: { name: string; run: Step; optional: boolean }[] = expr.fields.map((field) => ({
    name: field.name,
    run: plan(context, field.value).run,
    optional: field.optional,
  }));
  const typeName = context.checked.names.get(expr) ?? expr.typeName;
  return {
    run: (frame) => {
      charge(frame, structCost);
      const entries = new Map<string, readonly [CelValue, CelValue]>();
      for (const field of fields) {
        const value = field.run(frame);
        if (value instanceof Failure) return value;
        const shown = unwrap(value, field.optional);
        if (shown instanceof Failure) return shown;
        if (shown !== undefined) entries.set(field.name, [field.name, shown]);
      }
      return new CelMap(new LiteralMap(entries), typeName);
    },
  };
}
