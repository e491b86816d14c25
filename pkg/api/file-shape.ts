import { isJsonNumber, isJsonObject } from '../base/json.ts';

/**
 * The types of the fields of a configuration file: `['string']` is a list of strings, `{ '*': 'string' }` a map of
 * strings, and any other object a struct.
 */
export type FileShape =
  'string' | 'boolean' | 'integer' | 'any' | readonly [FileShape] | { readonly [field: string]: FileShape };

export interface ShapeProblem {
  /** For example `rules[0].resources[1]`. */
  readonly path: string;
  readonly message: string;
}

/**
 * Returns the first field whose value does not have the type that `shape` declares. A null field counts as absent, as
 * in Go. Parsers call this first, because silently skipping a value could make a rule match more than intended.
 */
export function shapeProblem(
  value: unknown,
  shape: FileShape,
  unknownFields: 'reject' | 'ignore',
  path = '',
): ShapeProblem | undefined {
  const wrong = (wanted: string): ShapeProblem => ({ path, message: `must be ${wanted}, not ${typeName(value)}` });
  if (shape === 'any') return undefined;
  if (shape === 'integer')
    return Number.isInteger(value) || typeof value === 'bigint' ? undefined : wrong('an integer');
  if (typeof shape === 'string') return typeof value === shape ? undefined : wrong(`a ${shape}`);
  if (Array.isArray(shape)) {
    if (!Array.isArray(value)) return wrong('a list');
    const [item] = shape as readonly [FileShape];
    return value.map((one, i) => shapeProblem(one, item, unknownFields, `${path}[${i}]`)).find(Boolean);
  }
  if (!isJsonObject(value)) return wrong('an object');
  const fields = shape as Readonly<Record<string, FileShape>>;
  for (const [name, member] of Object.entries(value)) {
    const own = Object.hasOwn(fields, name) ? fields[name] : fields['*'];
    const below = path === '' ? name : `${path}.${name}`;
    if (own === undefined && unknownFields === 'reject')
      return { path: below, message: `unknown field; known are ${Object.keys(fields).join(', ')}` };
    const problem = own === undefined || member === null ? undefined : shapeProblem(member, own, unknownFields, below);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

/** Never the value itself, which may be a secret. */
function typeName(value: unknown): string {
  if (value === null || value === undefined) return 'null';
  if (Array.isArray(value)) return 'a list';
  if (isJsonNumber(value as never)) return 'a number';
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`;
}
