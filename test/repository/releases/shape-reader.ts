import ts from 'typescript';
import type { ObjectShape, Shape, Signature } from './shapes.ts';

const isPrivate = (member: ts.Symbol): boolean =>
  member.name.startsWith('#') ||
  (member.declarations ?? []).some((node) => ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Private);

/** The compiler calls a member such as `[Symbol.dispose]` `__@dispose@12`, with a number that changes. */
const memberName = ({ name, flags }: ts.Symbol): string =>
  name.replace(/^__@(\w+)@\d+$/, '[Symbol.$1]') + (flags & ts.SymbolFlags.Optional ? '?' : '');

const isExternal = (symbol: ts.Symbol | undefined): boolean =>
  symbol?.declarations?.some((node) => node.getSourceFile().fileName.includes('/node_modules/')) === true;

/** Converts the compiler's types to shapes. Types with a name are collected in `named`, so they can be recursive. */
export class ShapeReader {
  readonly named: Record<string, Shape> = {};
  readonly #checker: ts.TypeChecker;
  readonly #references = new Map<ts.Type, string>();

  constructor(checker: ts.TypeChecker) {
    this.#checker = checker;
  }

  shapeOf(type: ts.Type): Shape {
    const known = this.#references.get(type);
    if (known !== undefined) return known;
    const name = this.#nameOf(type);
    if (name === undefined) return this.#expand(type);
    let unique = name;
    for (let count = 2; Object.hasOwn(this.named, unique); count++) unique = `${name}~${count}`;
    this.#references.set(type, `#${unique}`);
    // Reserve the name, because a member can have another type of the same name.
    this.named[unique] = 'unknown';
    this.named[unique] = this.#expand(type);
    return `#${unique}`;
  }

  #nameOf(type: ts.Type): string | undefined {
    if (!(type.flags & ts.TypeFlags.StructuredType)) return undefined;
    if (type.aliasSymbol !== undefined && !isExternal(type.aliasSymbol)) return type.aliasSymbol.name;
    const symbol = type.getSymbol();
    if (symbol === undefined || isExternal(symbol)) return undefined;
    if (!(symbol.flags & (ts.SymbolFlags.Class | ts.SymbolFlags.Interface))) return undefined;
    return (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Anonymous ? `typeof ${symbol.name}` : symbol.name;
  }

  #expand(type: ts.Type): Shape {
    const checker = this.#checker;
    if (type.isUnion()) return this.#union(type.types);
    if (type.flags & ts.TypeFlags.TypeParameter) return 'T';
    if (type.isStringLiteral()) return `'${type.value}'`;
    if (!(type.flags & ts.TypeFlags.StructuredType)) return checker.typeToString(type);
    const symbol = type.getSymbol();
    const isTuple = checker.isTupleType(type);
    // Mapped types such as Record and Partial are declared by the language too, but have no name of their own.
    if (!isTuple && (symbol === undefined || symbol.name.startsWith('__') || !isExternal(symbol)))
      return this.#object(type);
    const isGeneric = (type as ts.ObjectType).objectFlags & ts.ObjectFlags.Reference;
    const typeArguments = isGeneric ? checker.getTypeArguments(type as ts.TypeReference) : [];
    return { external: symbol?.name ?? 'Tuple', arguments: typeArguments.map((each) => this.shapeOf(each)) };
  }

  #union(types: readonly ts.Type[]): Shape {
    // An optional member has a second kind of `undefined`, which its question mark already describes.
    const written = types.filter(
      (each) => !(each.flags & ts.TypeFlags.Undefined) || each === this.#checker.getUndefinedType(),
    );
    const anyOf = written.map((each) => this.shapeOf(each));
    return anyOf.length > 1 ? { anyOf } : (anyOf[0] ?? 'undefined');
  }

  #object(type: ts.Type): ObjectShape {
    const all = type.getProperties().filter(({ name }) => name !== 'prototype');
    const members = all
      .filter((member) => !isPrivate(member))
      .map((member) => {
        // What is inherited from another package is that package's promise.
        const isInherited = isExternal(member) && type.isClassOrInterface();
        return [memberName(member), isInherited ? 'any' : this.shapeOf(this.#checker.getTypeOfSymbol(member))] as const;
      });
    const values = type.getStringIndexType();
    const calls = type.getCallSignatures().map((each) => this.#signature(each));
    const constructors = type.getConstructSignatures().map((each) => this.#signature(each));
    return {
      members: Object.fromEntries(members),
      ...(values !== undefined && { values: this.shapeOf(values) }),
      ...(calls.length > 0 && { calls }),
      ...(constructors.length > 0 && { constructors }),
      ...(all.some(isPrivate) && { isNominal: true }),
    };
  }

  #signature(signature: ts.Signature): Signature {
    const isRequired = ({ valueDeclaration: node }: ts.Symbol): boolean =>
      node === undefined ||
      !ts.isParameter(node) ||
      (node.dotDotDotToken === undefined && !this.#checker.isOptionalParameter(node));
    const typeOf = (parameter: ts.Symbol): ts.Type => {
      const type = this.#checker.getTypeOfSymbol(parameter);
      const node = parameter.valueDeclaration;
      const hasDefault = node !== undefined && ts.isParameter(node) && node.initializer !== undefined;
      return hasDefault ? this.#checker.getNullableType(type, ts.TypeFlags.Undefined) : type;
    };
    return {
      parameters: signature.parameters.map((each) => this.shapeOf(typeOf(each))),
      required: signature.parameters.filter(isRequired).length,
      returns: this.shapeOf(signature.getReturnType()),
    };
  }
}
