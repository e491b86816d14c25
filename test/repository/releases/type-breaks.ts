import type { ExternalShape, ObjectShape, PublicTypes, Shape, Signature } from './shapes.ts';

/** An `input` comes from a program, an `output` goes to one, and `json` is an output that no compiler sees. */
type Direction = 'input' | 'output' | 'json';

interface Position {
  /** Starts at the nearest type with a name, such as `Finding.severity`. */
  readonly path: string;
  readonly direction: Direction;
}

const referenceOf = (shape: Shape): string | undefined =>
  typeof shape === 'string' && shape.startsWith('#') ? shape.slice(1) : undefined;

function resolve(shape: Shape, { named }: PublicTypes): Shape {
  return named[referenceOf(shape) ?? ''] ?? shape;
}

function alternativesOf(shape: Shape): readonly Shape[] {
  return typeof shape !== 'string' && 'anyOf' in shape ? shape.anyOf : [shape];
}

/** Returns `string` for `'a'`, and `number` for `1`. */
function primitiveOf(shape: Shape): string | undefined {
  if (typeof shape !== 'string') return undefined;
  if (/^['`]/.test(shape)) return 'string';
  return /^-?\d/.test(shape) ? 'number' : undefined;
}

function describe(shape: Shape): string {
  if (typeof shape === 'string') return referenceOf(shape) ?? shape;
  if ('anyOf' in shape) return shape.anyOf.map(describe).join(' | ');
  if ('external' in shape) return shape.external;
  return shape.calls === undefined ? 'an object' : 'a function';
}

function memberOf({ members }: ObjectShape, key: string): { shape: Shape; isOptional: boolean } | undefined {
  const name = key.replace(/\?$/, '');
  const found = Object.entries(members).find(([other]) => other === name || other === `${name}?`);
  return found && { shape: found[1], isOptional: found[0] !== name };
}

const orUndefined = (shape: Shape): Shape => ({ anyOf: [...alternativesOf(shape), 'undefined'] });

/** Finds the changes of types that break a program which was written for a release. */
class Comparison {
  /** The names of the released types that programs pass to Coxswain. */
  readonly inputs = new Set<string>();
  readonly #released: PublicTypes;
  readonly #current: PublicTypes;
  readonly #results = new Map<string, readonly string[]>();

  constructor(released: PublicTypes, current: PublicTypes) {
    this.#released = released;
    this.#current = current;
  }

  breaks(was: Shape, is: Shape, at: Position): readonly string[] {
    const name = referenceOf(was);
    if (name === undefined) return this.#ofResolved(was, resolve(is, this.#current), at);
    if (at.direction === 'input') this.inputs.add(name);
    const key = JSON.stringify([name, is, at.direction]);
    if (!this.#results.has(key)) {
      // A recursive type is compatible unless one of its other members differs.
      this.#results.set(key, []);
      const start = { ...at, path: name.replace(/~\d+$/, '') };
      this.#results.set(key, this.#ofResolved(resolve(was, this.#released), resolve(is, this.#current), start));
    }
    return this.#results.get(key) ?? [];
  }

  #ofResolved(was: Shape, is: Shape, at: Position): readonly string[] {
    const receiver = at.direction === 'input' ? is : was;
    if (was === 'any' || receiver === 'any' || receiver === 'unknown' || receiver === 'void') return [];
    if (alternativesOf(was).length > 1 || alternativesOf(is).length > 1) return this.#ofUnions(was, is, at);
    const changed = [`${at.path} was ${describe(was)}, and is ${describe(is)}`];
    if (typeof was === 'string' || typeof is === 'string') {
      const isWidened = primitiveOf(was) === is && at.direction !== 'output';
      const isNarrowed = primitiveOf(is) === was && at.direction !== 'input';
      return was === is || isWidened || isNarrowed ? [] : changed;
    }
    if ('members' in was && 'members' in is) return this.#ofObjects(was, is, at);
    return 'external' in was && 'external' in is ? (this.#ofExternals(was, is, at) ?? changed) : changed;
  }

  #ofUnions(was: Shape, is: Shape, at: Position): readonly string[] {
    const before = alternativesOf(was);
    const now = alternativesOf(is);
    const closest = (results: readonly (readonly string[])[], fallback: string): readonly string[] => {
      if (results.some((breaks) => breaks.length === 0)) return [];
      // A break inside the only alternative that has the same form says more than the union's own.
      const inner = results.filter((breaks) => !breaks.some((text) => /^\S+ was .*, and is /.test(text)));
      return inner.length === 1 ? inner.flat() : [fallback];
    };
    const lost = (old: Shape): readonly string[] =>
      closest(
        now.map((each) => this.breaks(old, each, at)),
        `${at.path} can no longer be ${describe(old)}`,
      );
    if (at.direction === 'input') return before.flatMap(lost);
    const gained = (added: Shape): readonly string[] =>
      closest(
        before.map((each) => this.breaks(each, added, at)),
        `${at.path} can now be ${describe(added)}`,
      );
    // A list of values, such as error codes, may grow. Programs compare with the values that it had.
    const values = before.filter((each) => primitiveOf(each) !== undefined);
    const isNewValue = (added: Shape): boolean => values.some((each) => primitiveOf(each) === primitiveOf(added));
    return [...values.flatMap(lost), ...now.filter((each) => !isNewValue(each)).flatMap(gained)];
  }

  #ofExternals(was: ExternalShape, is: ExternalShape, at: Position): readonly string[] | undefined {
    const isSafe = {
      input: is.external === `Readonly${was.external}`,
      output: was.external === `Readonly${is.external}`,
      json: was.external.endsWith('Array') && is.external.endsWith('Array'),
    }[at.direction];
    if ((was.external !== is.external && !isSafe) || was.arguments.length !== is.arguments.length) return undefined;
    const path = was.external.endsWith('Array') ? `${at.path}[]` : at.path;
    return was.arguments.flatMap((each, index) => this.breaks(each, is.arguments[index] ?? 'never', { ...at, path }));
  }

  #ofObjects(was: ObjectShape, is: ObjectShape, outer: Position): readonly string[] {
    const at: Position = was.isNominal && outer.direction === 'input' ? { ...outer, direction: 'output' } : outer;
    const isInput = at.direction === 'input';
    const ofMembers = Object.entries(was.members).flatMap(([key, shape]) => {
      const path = `${at.path}.${key.replace(/\?$/, '')}`;
      const member = memberOf(is, key);
      const wasOptional = key.endsWith('?');
      if (member === undefined) return [`${path} is gone`];
      if (isInput && wasOptional && !member.isOptional) return [`${path} is now required`];
      if (!isInput && !wasOptional && member.isOptional) return [`${path} can now be absent`];
      const expected = wasOptional && !isInput ? orUndefined(resolve(shape, this.#released)) : shape;
      return this.breaks(expected, member.shape, { ...at, path });
    });
    const required = Object.keys(is.members).filter((key) => !key.endsWith('?') && memberOf(was, key) === undefined);
    return [
      ...ofMembers,
      ...(isInput ? required.map((key) => `${at.path}.${key} is new and required`) : []),
      ...(isInput && is.isNominal ? [`${at.path} must now be an instance of a class`] : []),
      ...(was.values ? this.breaks(was.values, is.values ?? 'never', { ...at, path: `${at.path}[]` }) : []),
      ...this.#ofOverloads(was.calls, is.calls, at),
      ...this.#ofOverloads(was.constructors, is.constructors, at),
    ];
  }

  #ofOverloads(was: readonly Signature[] = [], is: readonly Signature[] = [], at: Position): readonly string[] {
    return was.flatMap((old) => {
      const results = is.map((signature) => this.#ofSignatures(old, signature, at));
      return results.sort((a, b) => a.length - b.length)[0] ?? [`${at.path} can no longer be called`];
    });
  }

  #ofSignatures(was: Signature, is: Signature, at: Position): readonly string[] {
    const isCallback = at.direction === 'input';
    const ofParameters = was.parameters.flatMap((shape, index) => {
      const path = `${at.path}(${index + 1})`;
      const parameter = is.parameters[index];
      if (parameter === undefined) return [`${path} is gone`];
      return this.breaks(shape, parameter, { path, direction: isCallback ? 'output' : 'input' });
    });
    return [
      ...ofParameters,
      ...(!isCallback && is.required > was.required ? [`${at.path}(${is.required}) is now required`] : []),
      ...this.breaks(was.returns, is.returns, { ...at, path: `${at.path}()` }),
    ];
  }
}

/** Returns one line for each change since a release that breaks a program, or a script that reads JSON. */
export function typeBreaks(released: PublicTypes, current: PublicTypes): readonly string[] {
  const comparison = new Comparison(released, current);
  const compare = (group: 'values' | 'types' | 'json', directionOf: (shape: Shape) => Direction): readonly string[] =>
    Object.entries(released[group]).flatMap(([name, was]) => {
      const is = current[group][name];
      if (is === undefined) return [`${name} is gone`];
      const prefix = group === 'json' ? `${name}: ` : '';
      const path = group === 'json' ? 'output' : (name.split(' ').at(-1) ?? name);
      return comparison.breaks(was, is, { path, direction: directionOf(was) }).map((text) => prefix + text);
    });
  // The values come first, because their signatures show which types are inputs.
  const breaks = [
    ...compare('values', () => 'output'),
    ...compare('types', (shape) => (comparison.inputs.has(referenceOf(shape) ?? '') ? 'input' : 'output')),
    ...compare('json', () => 'json'),
  ];
  return [...new Set(breaks)];
}
