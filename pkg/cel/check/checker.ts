import {
  type CallExpr,
  type ComprehensionExpr,
  type Expr,
  type ListExpr,
  type MapExpr,
  type SelectExpr,
  type StructExpr,
  qualifiedName,
} from '../syntax/ast.ts';
import type { Problems } from '../syntax/problems.ts';
import type { Environment } from '../environment.ts';
import type { FunctionDeclaration, Overload } from '../functions.ts';
import {
  type CelType,
  boolType,
  dynType,
  errorType,
  formatType,
  intType,
  listOf,
  mapOf,
  optionalOf,
  sameType,
} from '../types.ts';
import { literalType } from './literal-type.ts';
import { isDynOrError, moreGeneral, Unifier } from './unify.ts';

export interface ResolvedCall {
  readonly declaration: FunctionDeclaration;
  /** Every overload that the argument types allow. There are several only when some types are dyn. */
  readonly overloads: readonly Overload[];
  /** The function belongs to a namespace, as in `sets.contains(a, b)`, so its target is no operand. */
  readonly namespaced: boolean;
}

/** The result of type checking, by node. */
export interface CheckedExpr {
  readonly root: Expr;
  readonly types: ReadonlyMap<Expr, CelType>;
  readonly calls: ReadonlyMap<CallExpr, ResolvedCall>;
  /** The names of nodes that refer to a type or a dotted variable. */
  readonly names: ReadonlyMap<Expr, string>;
}

/** Determines the type of every node and the overloads of every call. Reports type errors to `problems`. */
export function check(root: Expr, environment: Environment, problems: Problems): CheckedExpr {
  const checker = new Checker(environment, problems);
  checker.visit(root);
  return checker.finish(root);
}

class Checker {
  readonly #environment: Environment;
  readonly #problems: Problems;
  readonly #unifier = new Unifier();
  readonly #types = new Map<Expr, CelType>();
  readonly #calls = new Map<CallExpr, ResolvedCall>();
  readonly #names = new Map<Expr, string>();
  readonly #scopes: Map<string, CelType>[] = [];

  constructor(environment: Environment, problems: Problems) {
    this.#environment = environment;
    this.#problems = problems;
  }

  finish(root: Expr): CheckedExpr {
    const types = new Map<Expr, CelType>();
    for (const [expr, type] of this.#types) types.set(expr, this.#unifier.substitute(type, true));
    return { root, types, calls: this.#calls, names: this.#names };
  }

  visit(expr: Expr): CelType {
    const type = this.#typeOf(expr);
    this.#types.set(expr, type);
    return type;
  }

  #typeOf(expr: Expr): CelType {
    switch (expr.kind) {
      case 'literal':
        return literalType(expr.value);
      case 'ident':
        return this.#named(expr, expr.name) ?? this.#undeclared(expr.position, expr.name);
      case 'select':
        return this.#select(expr);
      case 'call':
        return expr.function === '_?._' ? this.#optionalSelect(expr) : this.#call(expr);
      case 'list':
        return this.#list(expr);
      case 'map':
        return this.#map(expr);
      case 'struct':
        return this.#struct(expr);
      case 'comprehension':
        return this.#comprehension(expr);
    }
  }

  /** Returns the type of a local variable, a variable or a type name. */
  #named(expr: Expr, written: string): CelType | undefined {
    const name = written.startsWith('.') ? written.slice(1) : written;
    if (name === written) {
      for (let depth = this.#scopes.length - 1; depth >= 0; depth--) {
        const local = this.#scopes[depth]?.get(name);
        if (local !== undefined) return local;
      }
    }
    const type =
      this.#environment.variables.get(name) ?? this.#environment.typeNames.get(name) ?? this.#structType(name);
    if (type !== undefined) this.#names.set(expr, name);
    return type;
  }

  #structType(name: string): CelType | undefined {
    const found = this.#environment.resolveObject(name);
    return found === undefined ? undefined : { kind: 'type', of: found };
  }

  #undeclared(position: number, name: string): CelType {
    this.#problems.report(position, `undeclared reference to '${name}' (in container '')`);
    return errorType;
  }

  #select(expr: SelectExpr): CelType {
    const qualified = expr.testOnly ? undefined : qualifiedName(expr);
    if (qualified !== undefined && !this.#isLocal(qualified)) {
      const type = this.#named(expr, qualified);
      if (type !== undefined) return type;
    }
    const type = this.#field(expr.position, expr.operand, expr.field, false);
    return expr.testOnly ? boolType : this.#unifier.substitute(type, false);
  }

  #isLocal(qualified: string): boolean {
    const head = qualified.slice(0, qualified.indexOf('.'));
    return this.#scopes.some((scope) => scope.has(head));
  }

  #optionalSelect(expr: CallExpr): CelType {
    const [operand, field] = expr.args as [Expr, Expr];
    const name = field.kind === 'literal' && typeof field.value === 'string' ? field.value : '';
    this.#types.set(field, literalType(name));
    return this.#unifier.substitute(this.#field(expr.position, operand, name, true), false);
  }

  #field(position: number, operand: Expr, field: string, optional: boolean): CelType {
    const operandType = this.#unifier.substitute(this.visit(operand), false);
    const wrapped = operandType.kind === 'optional';
    const target = wrapped ? operandType.value : operandType;
    const result = this.#fieldOf(position, target, field);
    return wrapped || optional ? optionalOf(result) : result;
  }

  #fieldOf(position: number, target: CelType, field: string): CelType {
    switch (target.kind) {
      case 'map':
        return target.value;
      case 'object': {
        if (target.fields === undefined) return dynType;
        // A property whose name is a keyword, such as `namespace`, needs no escape.
        const found = target.fields.get(field) ?? target.fields.get(`__${field}__`);
        if (found !== undefined) return found.type;
        this.#problems.report(position, `undefined field '${field}'`);
        return errorType;
      }
      case 'opaque':
        this.#problems.report(position, `type '${formatType(target)}' does not support field selection`);
        return errorType;
      case 'parameter':
        this.#unifier.assign(dynType, target);
        return dynType;
      default:
        if (isDynOrError(target)) return dynType;
        this.#problems.report(position, `type '${formatType(target)}' does not support field selection`);
        return dynType;
    }
  }

  #call(expr: CallExpr): CelType {
    const argumentTypes = expr.args.map((argument) => this.visit(argument));
    const functions = this.#environment.functions;
    if (expr.target === undefined) {
      const name = expr.function.startsWith('.') ? expr.function.slice(1) : expr.function;
      const declaration = functions.get(name);
      if (declaration === undefined) return this.#undeclared(expr.position, expr.function);
      return this.#resolve(expr, declaration, argumentTypes, false, false);
    }
    const prefix = qualifiedName(expr.target);
    const namespaced =
      prefix === undefined ? undefined : functions.get(`${prefix.replace(/^\./, '')}.${expr.function}`);
    if (namespaced !== undefined) return this.#resolve(expr, namespaced, argumentTypes, false, true);
    const targetType = this.visit(expr.target);
    const declaration = functions.get(expr.function);
    if (declaration === undefined) return this.#undeclared(expr.position, expr.function);
    return this.#resolve(expr, declaration, [targetType, ...argumentTypes], true, false);
  }

  #resolve(
    expr: CallExpr,
    declaration: FunctionDeclaration,
    argumentTypes: readonly CelType[],
    member: boolean,
    namespaced: boolean,
  ): CelType {
    if (declaration.name === '_&&_' || declaration.name === '_||_')
      return this.#resolveLogical(expr, declaration, argumentTypes);
    const matching: Overload[] = [];
    let result: CelType | undefined;
    for (const overload of declaration.overloads) {
      if (overload.member !== member) continue;
      const { parameters, result: declared } = this.#instantiate(overload);
      if (!this.#unifier.assignAll(argumentTypes, parameters)) continue;
      matching.push(overload);
      const type = this.#unifier.substitute(declared, false);
      if (result === undefined) result = type;
      else if (result.kind !== 'dyn' && !sameType(result, type)) result = dynType;
    }
    if (result === undefined) {
      const shown = argumentTypes.map((type) => formatType(this.#unifier.substitute(type, true)));
      const signature = member ? `${shown[0] ?? ''}.(${shown.slice(1).join(', ')})` : `(${shown.join(', ')})`;
      this.#problems.report(
        expr.position,
        `found no matching overload for '${declaration.name}' applied to '${signature}'`,
      );
      return errorType;
    }
    this.#calls.set(expr, { declaration, overloads: matching, namespaced });
    return result;
  }

  #resolveLogical(expr: CallExpr, declaration: FunctionDeclaration, argumentTypes: readonly CelType[]): CelType {
    let fits = true;
    for (const [index, type] of argumentTypes.entries()) {
      if (this.#unifier.assign(type, boolType)) continue;
      fits = false;
      this.#mismatch(startOf(expr.args[index] as Expr), boolType, type);
    }
    if (!fits) return errorType;
    this.#calls.set(expr, { declaration, overloads: declaration.overloads, namespaced: false });
    return boolType;
  }

  #instantiate(overload: Overload): { parameters: readonly CelType[]; result: CelType } {
    if (!overload.parameters.some(hasVariable) && !hasVariable(overload.result)) return overload;
    const fresh = new Map<string, CelType>();
    const rename = (type: CelType): CelType =>
      renameVariables(type, (name) => {
        const known = fresh.get(name) ?? this.#unifier.freshVariable();
        fresh.set(name, known);
        return known;
      });
    return { parameters: overload.parameters.map(rename), result: rename(overload.result) };
  }

  #list(expr: ListExpr): CelType {
    let element: CelType | undefined;
    for (const [index, item] of expr.elements.entries()) {
      let type = this.visit(item);
      if (expr.optionals.has(index)) type = this.#unwrap(item, type);
      element = this.#join(element, type);
    }
    return listOf(element ?? this.#unifier.freshVariable());
  }

  #map(expr: MapExpr): CelType {
    let key: CelType | undefined;
    let value: CelType | undefined;
    for (const entry of expr.entries) {
      key = this.#join(key, this.visit(entry.key));
      let type = this.visit(entry.value);
      if (entry.optional) type = this.#unwrap(entry.value, type);
      value = this.#join(value, type);
    }
    return mapOf(key ?? this.#unifier.freshVariable(), value ?? this.#unifier.freshVariable());
  }

  #unwrap(expr: Expr, type: CelType): CelType {
    if (type.kind === 'optional') return type.value;
    if (type.kind !== 'dyn') this.#mismatch(startOf(expr), optionalOf(type), type);
    return type;
  }

  /**
   * Returns the common type of list elements, map keys or map values, else dyn. `validateLiterals` reports mixed types
   * where they are not allowed: everywhere but in the arguments of `format`.
   */
  #join(previous: CelType | undefined, current: CelType): CelType {
    if (previous === undefined) return current;
    return this.#unifier.assign(previous, current) ? moreGeneral(previous, current) : dynType;
  }

  #struct(expr: StructExpr): CelType {
    const name = expr.typeName.replace(/^\./, '');
    const known =
      this.#environment.variables.get(name) ?? this.#environment.typeNames.get(name) ?? this.#structType(name);
    if (known === undefined) return this.#undeclared(expr.position, expr.typeName);
    if (known.kind !== 'type') {
      this.#problems.report(expr.position, `'${formatType(known)}' is not a type`);
      return errorType;
    }
    if (known.of.kind !== 'object') {
      this.#problems.report(expr.position, `'${formatType(known.of)}' is not a message type`);
      return errorType;
    }
    this.#names.set(expr, name);
    for (const field of expr.fields) {
      let type = this.visit(field.value);
      const declared = this.#fieldOf(field.position, known.of, field.name);
      if (field.optional) type = this.#unwrap(field.value, type);
      if (this.#unifier.assign(declared, type)) continue;
      const wanted = formatType(this.#unifier.substitute(declared, false));
      const given = formatType(this.#unifier.substitute(type, false));
      this.#problems.report(
        field.position,
        `expected type of field '${field.name}' is '${wanted}' but provided type is '${given}'`,
      );
    }
    return known.of;
  }

  #comprehension(expr: ComprehensionExpr): CelType {
    const range = this.#unifier.substitute(this.visit(expr.range), false);
    const accumulated = this.visit(expr.init);
    const [first, second] = this.#elementTypes(expr, range);
    this.#scopes.push(new Map([[expr.accumulator, accumulated]]));
    const loop = new Map([[expr.variable, first]]);
    if (expr.variable2 !== undefined) loop.set(expr.variable2, second);
    this.#scopes.push(loop);
    this.#require(expr.condition, this.visit(expr.condition), boolType);
    this.#require(expr.step, this.visit(expr.step), accumulated);
    this.#scopes.pop();
    const result = this.visit(expr.result);
    this.#scopes.pop();
    return this.#unifier.substitute(result, false);
  }

  /** Returns the types of the one or two loop variables. */
  #elementTypes(expr: ComprehensionExpr, range: CelType): [CelType, CelType] {
    const two = expr.variable2 !== undefined;
    switch (range.kind) {
      case 'list':
        return two ? [intType, range.element] : [range.element, range.element];
      case 'map':
        return [range.key, range.value];
      case 'dyn':
      case 'error':
      case 'parameter':
        this.#unifier.assign(dynType, range);
        return [dynType, dynType];
      default: {
        const shown = formatType(range);
        this.#problems.report(
          startOf(expr.range),
          `expression of type '${shown}' cannot be range of a comprehension (must be list, map, or dynamic)`,
        );
        return [errorType, errorType];
      }
    }
  }

  #require(expr: Expr, type: CelType, wanted: CelType): void {
    if (!this.#unifier.assign(wanted, type)) this.#mismatch(startOf(expr), wanted, type);
  }

  #mismatch(position: number, expected: CelType, actual: CelType): void {
    const wanted = formatType(this.#unifier.substitute(expected, false));
    const found = formatType(this.#unifier.substitute(actual, false));
    this.#problems.report(position, `expected type '${wanted}' but found '${found}'`);
  }
}

function startOf(expr: Expr): number {
  return expr.position;
}

function hasVariable(type: CelType): boolean {
  switch (type.kind) {
    case 'parameter':
      return true;
    case 'list':
      return hasVariable(type.element);
    case 'map':
      return hasVariable(type.key) || hasVariable(type.value);
    case 'optional':
      return hasVariable(type.value);
    case 'type':
      return hasVariable(type.of);
    default:
      return false;
  }
}

function renameVariables(type: CelType, rename: (name: string) => CelType): CelType {
  switch (type.kind) {
    case 'parameter':
      return rename(type.name);
    case 'list':
      return listOf(renameVariables(type.element, rename));
    case 'map':
      return mapOf(renameVariables(type.key, rename), renameVariables(type.value, rename));
    case 'optional':
      return optionalOf(renameVariables(type.value, rename));
    case 'type':
      return { kind: 'type', of: renameVariables(type.of, rename) };
    default:
      return type;
  }
}
