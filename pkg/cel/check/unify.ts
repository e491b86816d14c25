import { type CelType, dynType, listOf, mapOf, optionalOf, sameType, typeOf } from '../types.ts';

/**
 * Binds the type variables of one expression. A failed attempt changes nothing.
 *
 *     assign(list(A), list(int))   binds A to int and returns true
 *     assign(A, string)            then returns false
 */
export class Unifier {
  readonly #bindings = new Map<string, CelType>();
  #trail: { readonly name: string; readonly before: CelType | undefined }[] = [];
  #fresh = 0;

  freshVariable(): CelType {
    return { kind: 'parameter', name: `_var${this.#fresh++}` };
  }

  /** Reports whether a value of type `from` can be used where `to` is expected. */
  assign(from: CelType, to: CelType): boolean {
    return this.assignAll([from], [to]);
  }

  assignAll(from: readonly CelType[], to: readonly CelType[]): boolean {
    const mark = this.#trail.length;
    if (this.#all(from, to)) return true;
    while (this.#trail.length > mark) {
      const undone = this.#trail.pop();
      if (undone?.before === undefined) this.#bindings.delete(undone?.name ?? '');
      else this.#bindings.set(undone.name, undone.before);
    }
    return false;
  }

  /** Replaces every bound variable; unbound ones become dyn when `unboundToDyn` is set. */
  substitute(type: CelType, unboundToDyn: boolean): CelType {
    switch (type.kind) {
      case 'parameter': {
        const bound = this.#bindings.get(type.name);
        if (bound !== undefined) return this.substitute(bound, unboundToDyn);
        return unboundToDyn ? dynType : type;
      }
      case 'list':
        return listOf(this.substitute(type.element, unboundToDyn), type.maxSize);
      case 'map':
        return mapOf(this.substitute(type.key, unboundToDyn), this.substitute(type.value, unboundToDyn), type.maxSize);
      case 'optional':
        return optionalOf(this.substitute(type.value, unboundToDyn));
      case 'type':
        return typeOf(this.substitute(type.of, unboundToDyn));
      default:
        return type;
    }
  }

  #bind(name: string, type: CelType): void {
    this.#trail.push({ name, before: this.#bindings.get(name) });
    this.#bindings.set(name, type);
  }

  #all(from: readonly CelType[], to: readonly CelType[]): boolean {
    return from.length === to.length && from.every((type, index) => this.#one(type, to[index] as CelType));
  }

  #one(from: CelType, to: CelType): boolean {
    if (from === to || (from.kind === 'parameter' && to.kind === 'parameter' && from.name === to.name)) return true;
    if (to.kind === 'parameter') {
      const { valid, bound } = this.#canBind(from, to.name);
      if (valid || bound) return valid;
    }
    if (from.kind === 'parameter') return this.#canBind(to, from.name).valid;
    if (isDynOrError(from) || isDynOrError(to)) return true;
    if (from.kind === 'null') return acceptsNull(to);
    if (to.kind === 'null') return acceptsNull(from);
    if (from.kind === 'nullable') return this.#one(from.of, to);
    if (to.kind === 'nullable') return this.#one(from, to.of);
    if (from.kind === 'list') return to.kind === 'list' && this.#one(from.element, to.element);
    if (from.kind === 'map') return to.kind === 'map' && this.#one(from.key, to.key) && this.#one(from.value, to.value);
    if (from.kind === 'optional') return to.kind === 'optional' && this.#one(from.value, to.value);
    if (from.kind === 'type') return to.kind === 'type';
    return sameType(from, to);
  }

  /** Binds the variable to the type if possible. When it is bound already, the more general type is kept. */
  #canBind(type: CelType, name: string): { valid: boolean; bound: boolean } {
    const bound = this.#bindings.get(name);
    if (bound !== undefined) {
      if (sameType(type, bound)) return { valid: true, bound: true };
      if (!this.#one(type, bound)) return { valid: false, bound: true };
      const general = moreGeneral(type, bound);
      if (!this.#mentions(general, name)) this.#bind(name, general);
      return { valid: true, bound: true };
    }
    if (this.#mentions(type, name)) return { valid: false, bound: false };
    this.#bind(name, type);
    return { valid: true, bound: false };
  }

  #mentions(type: CelType, name: string): boolean {
    switch (type.kind) {
      case 'parameter': {
        if (type.name === name) return true;
        const bound = this.#bindings.get(type.name);
        return bound !== undefined && this.#mentions(bound, name);
      }
      case 'list':
        return this.#mentions(type.element, name);
      case 'map':
        return this.#mentions(type.key, name) || this.#mentions(type.value, name);
      case 'optional':
        return this.#mentions(type.value, name);
      case 'type':
        return this.#mentions(type.of, name);
      default:
        return false;
    }
  }
}

export function isDynOrError(type: CelType): boolean {
  return type.kind === 'dyn' || type.kind === 'error';
}

function acceptsNull(type: CelType): boolean {
  return ['null', 'object', 'opaque', 'optional', 'timestamp', 'duration', 'nullable'].includes(type.kind);
}

/** Returns the more general one of two types that unify. */
export function moreGeneral(left: CelType, right: CelType): CelType {
  return isAsGeneral(left, right) ? left : right;
}

function isAsGeneral(left: CelType, right: CelType): boolean {
  if (left.kind === 'dyn' || left.kind === 'parameter') return true;
  if (right.kind === 'dyn' || right.kind === 'parameter' || left.kind !== right.kind) return false;
  if (left.kind === 'list' && right.kind === 'list') return isAsGeneral(left.element, right.element);
  if (left.kind === 'optional' && right.kind === 'optional') return isAsGeneral(left.value, right.value);
  if (left.kind === 'map' && right.kind === 'map')
    return isAsGeneral(left.key, right.key) && isAsGeneral(left.value, right.value);
  return left.kind === 'type' || sameType(left, right);
}
