import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { Environment } from '../environment.ts';
import { listCost, mapCost, structCost } from '../evaluate/call-cost.ts';
import type { CostEstimate } from '../program.ts';
import { type CallExpr, type ComprehensionExpr, type Expr, accumulatorName } from '../syntax/ast.ts';
import { type CelType, dynType } from '../types.ts';
import { codePointCount } from '../value/text.ts';
import { type Bounds, exactly, plus, span, times, unbounded, unknownSize } from './bounds.ts';
import type { CheckedExpr } from './checker.ts';
import { type CallNode, estimateCall } from './estimate-call.ts';

/**
 * Estimates the lowest and highest cost of an expression, given the sizes that the types of its variables allow. A run
 * costs no more, with one exception that upstream has as well: comparing numbers of a variable for equality is
 * estimated at zero and counted as one.
 */
export function estimateCost(checked: CheckedExpr, environment: Environment, version: KubernetesVersion): CostEstimate {
  return new Estimator(checked, environment, version).cost(checked.root);
}

/** The sizes of the keys and values of a map, or of the indices and elements of a list. */
interface EntrySizes {
  readonly list: boolean;
  readonly key: Bounds;
  readonly value: Bounds;
}

interface Local {
  readonly path: readonly string[];
  readonly size: Bounds | undefined;
  readonly entries: EntrySizes | undefined;
}

class Estimator {
  readonly #checked: CheckedExpr;
  readonly #environment: Environment;
  readonly #version: KubernetesVersion;
  readonly #paths = new Map<Expr, readonly string[]>();
  readonly #sizes = new Map<Expr, Bounds>();
  readonly #entries = new Map<Expr, EntrySizes>();
  readonly #locals: { readonly name: string; readonly local: Local }[] = [];

  constructor(checked: CheckedExpr, environment: Environment, version: KubernetesVersion) {
    this.#checked = checked;
    this.#environment = environment;
    this.#version = version;
  }

  cost(expr: Expr): Bounds {
    switch (expr.kind) {
      case 'literal':
        return exactly(0);
      case 'ident':
        this.#paths.set(expr, this.#local(expr.name)?.path ?? [expr.name]);
        return exactly(1);
      case 'select':
        return this.#select(expr);
      case 'call':
        return this.#call(expr);
      case 'list': {
        const cost = plus(exactly(listCost), ...expr.elements.map((element) => this.cost(element)));
        this.#entries.set(expr, { list: true, key: exactly(1), value: this.#unionSize(expr.elements) });
        return cost;
      }
      case 'map': {
        const cost = plus(
          exactly(mapCost),
          ...expr.entries.flatMap((entry) => [this.cost(entry.key), this.cost(entry.value)]),
        );
        const [keys, values] = [expr.entries.map((entry) => entry.key), expr.entries.map((entry) => entry.value)];
        this.#entries.set(expr, { list: false, key: this.#unionSize(keys), value: this.#unionSize(values) });
        return cost;
      }
      case 'struct':
        return plus(exactly(structCost), ...expr.fields.map((field) => this.cost(field.value)));
      case 'comprehension':
        return this.#isBind(expr) ? this.#bind(expr) : this.#loop(expr);
    }
  }

  #local(name: string): Local | undefined {
    return this.#locals.findLast((entry) => entry.name === name)?.local;
  }

  #type(expr: Expr): CelType {
    return this.#checked.types.get(expr) ?? dynType;
  }

  #path(expr: Expr): readonly string[] {
    return (expr.kind === 'ident' ? this.#local(expr.name)?.path : undefined) ?? this.#paths.get(expr) ?? [];
  }

  #unionSize(exprs: readonly Expr[]): Bounds {
    if (exprs.length === 0) return exactly(0);
    return exprs.map((expr) => this.#sizeOf(expr)).reduce(span, { min: unbounded, max: 0 });
  }

  #select(expr: Expr & { kind: 'select' }): Bounds {
    if (this.#checked.names.has(expr)) {
      this.#paths.set(expr, [this.#checked.names.get(expr) ?? '']);
      return exactly(1);
    }
    const operand = this.cost(expr.operand);
    if (expr.testOnly) return operand;
    this.#paths.set(expr, [...this.#path(expr.operand), expr.field]);
    const kind = this.#type(expr.operand).kind;
    return kind === 'map' || kind === 'object' || kind === 'parameter' ? plus(operand, exactly(1)) : operand;
  }

  #call(expr: CallExpr): Bounds {
    const args = expr.args.map((argument) => this.cost(argument));
    if (expr.function === 'dyn') {
      this.#copySizes(expr, expr.args[0] as Expr);
      return plus(exactly(1), ...args);
    }
    if (expr.function === '_?._') return plus(exactly(1), ...args);
    const resolved = this.#checked.calls.get(expr);
    if (resolved === undefined) return exactly(0);
    const target = resolved.namespaced ? undefined : expr.target;
    const targetCost = target === undefined ? exactly(0) : this.cost(target);
    const nodes = expr.args.map((argument) => this.#node(argument));
    const targetNode = target === undefined ? undefined : this.#node(target);
    let cost: Bounds = { min: unbounded, max: 0 };
    let size: Bounds | undefined;
    for (const overload of resolved.overloads) {
      const estimate = estimateCall({
        functionName: resolved.declaration.name,
        overloadId: overload.id,
        target: targetNode,
        args: nodes,
        argCosts: args,
        version: this.#version,
      });
      cost = span(cost, estimate.cost);
      if (estimate.size !== undefined) size = size === undefined ? estimate.size : span(size, estimate.size);
      if (estimate.elementSize !== undefined)
        this.#entries.set(expr, { list: true, key: exactly(1), value: estimate.elementSize });
      size = this.#indexed(expr, overload.id) ?? size;
    }
    size ??= this.#knownSize(expr);
    if (size !== undefined) this.#sizes.set(expr, size);
    this.#joinEntries(
      expr,
      resolved.overloads.map((overload) => overload.id),
    );
    return plus(targetCost, cost);
  }

  /** Extends the path by an index. Returns the size of the elements when the container is a literal. */
  #indexed(expr: CallExpr, overloadId: string): Bounds | undefined {
    const step = overloadId === 'index_list' ? '@items' : overloadId === 'index_map' ? '@values' : undefined;
    const container = expr.args[0];
    if (step === undefined || container === undefined) return undefined;
    this.#paths.set(expr, [...this.#path(container), step]);
    return this.#entriesOf(container)?.value;
  }

  /** Gives the sum of two lists, and the result of `?:`, an element size that includes both parts. */
  #joinEntries(expr: CallExpr, overloadIds: readonly string[]): void {
    const parts = overloadIds.includes('conditional')
      ? expr.args.slice(1)
      : overloadIds.includes('add_list')
        ? expr.args
        : [];
    const [left, right] = parts.map((part) => this.#entriesOf(part));
    if (left === undefined || right === undefined) return;
    this.#entries.set(expr, { list: left.list, key: span(left.key, right.key), value: span(left.value, right.value) });
  }

  #isBind(expr: ComprehensionExpr): boolean {
    return (
      expr.range.kind === 'list' &&
      expr.range.elements.length === 0 &&
      expr.condition.kind === 'literal' &&
      expr.condition.value === false &&
      expr.accumulator !== accumulatorName
    );
  }

  #bind(expr: ComprehensionExpr): Bounds {
    const before = plus(this.cost(expr.range), this.cost(expr.init));
    this.#locals.push({ name: expr.accumulator, local: this.#localOf(expr.init) });
    const result = this.cost(expr.result);
    this.#locals.pop();
    this.#copySizes(expr, expr.result);
    return plus(before, result);
  }

  #localOf(expr: Expr): Local {
    return { path: this.#path(expr), size: this.#knownSize(expr), entries: this.#entriesOf(expr) };
  }

  #loop(expr: ComprehensionExpr): Bounds {
    const before = plus(this.cost(expr.range), this.cost(expr.init));
    this.#locals.push({ name: expr.accumulator, local: { ...this.#localOf(expr.init), path: [] } });
    const pushed = this.#pushLoopVariables(expr);
    const turn = plus(this.cost(expr.condition), this.cost(expr.step));
    for (let index = 0; index < pushed; index++) this.#locals.pop();
    const result = this.cost(expr.result);
    this.#locals.pop();
    const count = this.#sizeOf(expr.range);
    if (expr.init.kind === 'literal') this.#sizes.set(expr, exactly(1));
    if (expr.init.kind === 'list' || expr.init.kind === 'map') {
      this.#sizes.set(expr, count);
      const entries = this.#entriesOf(expr.step);
      if (entries !== undefined) this.#entries.set(expr, entries);
    }
    return plus(before, times(count, turn), result);
  }

  #pushLoopVariables(expr: ComprehensionExpr): number {
    const entries = this.#entriesOf(expr.range);
    const path = this.#path(expr.range);
    const list = entries === undefined ? this.#type(expr.range).kind === 'list' : entries.list;
    const value: Local = { path: [...path, list ? '@items' : '@values'], size: entries?.value, entries: undefined };
    const key: Local = { path: [...path, list ? '@indices' : '@keys'], size: entries?.key, entries: undefined };
    this.#locals.push({ name: expr.variable, local: expr.variable2 === undefined && list ? value : key });
    if (expr.variable2 === undefined) return 1;
    this.#locals.push({ name: expr.variable2, local: value });
    return 2;
  }

  #copySizes(to: Expr, from: Expr): void {
    const size = this.#knownSize(from);
    const entries = this.#entriesOf(from);
    if (size !== undefined) this.#sizes.set(to, size);
    if (entries !== undefined) this.#entries.set(to, entries);
  }

  #node(expr: Expr): CallNode {
    const type = this.#type(expr);
    const path = this.#path(expr);
    return {
      expr,
      type,
      size: this.#knownSize(expr),
      elementSize: type.kind === 'list' && path.length > 0 ? this.#declaredSize([...path, '@items']) : undefined,
    };
  }

  #sizeOf(expr: Expr): Bounds {
    return this.#knownSize(expr) ?? unknownSize;
  }

  #knownSize(expr: Expr): Bounds | undefined {
    const computed = this.#sizes.get(expr) ?? literalSize(expr);
    if (computed !== undefined) return computed;
    const declared = this.#declaredSize(this.#path(expr));
    if (declared !== undefined) return declared;
    if (isScalar(this.#type(expr))) return exactly(1);
    return expr.kind === 'ident' ? this.#local(expr.name)?.size : undefined;
  }

  #entriesOf(expr: Expr): EntrySizes | undefined {
    return this.#entries.get(expr) ?? (expr.kind === 'ident' ? this.#local(expr.name)?.entries : undefined);
  }

  /**
   * Returns the size that the variable's type declares for the value at a path; 0 for a type without a size, as in
   * upstream. When there is a variable `self`, upstream starts every path there, also one of a type name or of an
   * element of a literal.
   */
  #declaredSize(path: readonly string[]): Bounds | undefined {
    const [name, ...steps] = path;
    const { variables } = this.#environment;
    let type = name === undefined ? undefined : (variables.get('self') ?? variables.get(name));
    for (const step of steps) type = type === undefined ? undefined : typeBelow(type, step);
    return type === undefined
      ? undefined
      : {
          min: 0,
          max:
            'maxSize' in type
              ? (type.maxSize ?? (type.kind === 'dyn' ? unbounded : 0))
              : type.kind === 'dyn'
                ? unbounded
                : 0,
        };
  }
}

function typeBelow(type: CelType, step: string): CelType | undefined {
  if (step === '@items') return type.kind === 'list' ? type.element : undefined;
  if (step === '@values') return type.kind === 'map' ? type.value : undefined;
  if (step === '@keys') return type.kind === 'map' ? type.key : undefined;
  // All attributes of a device have the same limit. In any other map, a value that is selected by name has none.
  if (type.kind === 'map' && 'isAny' in type.value) return type.value;
  return type.kind === 'object' ? type.fields?.get(step)?.type : undefined;
}

function literalSize(expr: Expr): Bounds | undefined {
  if (expr.kind === 'list') return exactly(expr.elements.length);
  if (expr.kind === 'map') return exactly(expr.entries.length);
  if (expr.kind !== 'literal') return undefined;
  if (typeof expr.value === 'string') return exactly(codePointCount(expr.value));
  return exactly(expr.value instanceof Uint8Array ? expr.value.length : 1);
}

function isScalar(type: CelType): boolean {
  if (type.kind === 'optional') return isScalar(type.value);
  return ['bool', 'double', 'duration', 'int', 'timestamp', 'uint'].includes(type.kind);
}
