/** The limits of one request body and of one object. Together they bound every pass that is linear in an object. */
export const objectLimits = {
  /** Fields and list items, at all depths. A CustomResourceDefinition of 1.5 MB has 30,000 to 120,000. */
  valuesMax: 150_000,
  /** Fields of one map. */
  fieldsMax: 30_000,
  /** Characters of all keys and strings. Patches and defaults can make an object larger than any body. */
  textMax: 4 * 1024 * 1024,
  /** The sum of the depths of all values, which is the indentation of YAML and of pretty-printed JSON. */
  indentationMax: 4_000_000,
  /** Upstream's limit is 10,000, which would overflow the stack of this runtime in recursive functions. */
  depthMax: 1000,
} as const;

export interface ObjectSize {
  values: number;
  fields: number;
  text: number;
  indentation: number;
  depth: number;
}

export const noSize: Readonly<ObjectSize> = { values: 0, fields: 0, text: 0, indentation: 0, depth: 0 };

/**
 * Returns the limit that the size exceeds. A limit that `before` already exceeds is tolerated as long as the size does
 * not grow.
 */
export function sizeProblem(size: ObjectSize, before: Readonly<ObjectSize> = noSize): string | undefined {
  const exceeds = (what: keyof ObjectSize): boolean =>
    size[what] > objectLimits[`${what}Max`] && size[what] > before[what];
  if (exceeds('depth')) return `more than ${objectLimits.depthMax} levels of nesting`;
  if (exceeds('fields')) return `more than ${objectLimits.fieldsMax} fields in one map`;
  if (exceeds('values')) return `more than ${objectLimits.valuesMax} fields and list items`;
  if (exceeds('text')) return `more than ${objectLimits.textMax} characters of text`;
  return exceeds('indentation') ? 'too many deeply nested values' : undefined;
}

/** Parts of a value can be shared, so that it is far larger than the memory that it takes. */
const countedValuesMax = 8 * objectLimits.valuesMax;

/** Measures a value. Stops counting far beyond the limits. */
export function sizeOfObject(value: unknown): ObjectSize {
  const size = { ...noSize };
  if (typeof value === 'object' && value !== null) measure(value, 1, size);
  return size;
}

/**
 * Reports whether `after` has little that `before` lacks. Parts that both share by identity are not visited, so this is
 * much cheaper than `sizeOfObject` after a small change.
 */
export function isSmallChange(after: unknown, before: unknown): boolean {
  let budget = 2000;
  const visit = (value: unknown, old: unknown, depth: number): boolean => {
    if (typeof value === 'string') budget -= value.length / 16;
    if (typeof value !== 'object' || value === null) return budget >= 0;
    const fields = value as Readonly<Record<string | number, unknown>>;
    const oldFields = old as typeof fields | undefined;
    // `for...in` would convert each index of a list to a string, which is several times slower.
    for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
      if (fields[key] === oldFields?.[key]) continue;
      budget -= typeof key === 'string' ? 1 + key.length / 16 : 1;
      if (budget < 0 || depth > 32 || !visit(fields[key], oldFields?.[key], depth + 1)) return false;
    }
    return true;
  };
  return visit(after, before, 1);
}

function measure(container: object, depth: number, size: ObjectSize): void {
  if (depth > size.depth) size.depth = depth;
  if (depth > objectLimits.depthMax || size.values > countedValuesMax) return;
  const keys = Array.isArray(container) ? undefined : Object.keys(container);
  const count = (keys ?? (container as readonly unknown[])).length;
  size.values += count;
  size.indentation += count * depth;
  if (keys !== undefined && count > size.fields) size.fields = count;
  for (let index = 0; index < count; index++) {
    const key = keys?.[index];
    const member = (container as Readonly<Record<string | number, unknown>>)[key ?? index];
    size.text += key?.length ?? 0;
    if (typeof member === 'string') size.text += member.length;
    else if (typeof member === 'object' && member !== null) measure(member, depth + 1, size);
  }
}
