import { isDeepStrictEqual } from 'node:util';
import type { Difference, KnownDifferences } from '../oracle.ts';

interface Answer {
  readonly value: unknown;
  readonly estimate?: number;
}

const has = (pattern: RegExp) => (difference: Difference) =>
  pattern.test((difference.input as { expression: string }).expression);

/** Both compile the expression, and estimate the same cost. */
const atRunTime =
  (applies: (difference: Difference, want: Answer, got: Answer) => boolean) => (difference: Difference) => {
    const want = difference.want as Answer | null;
    const got = difference.got as Answer | null;
    return want !== null && got !== null && want.estimate === got.estimate && applies(difference, want, got);
  };

const hasSchema = (pattern: RegExp, { input }: Difference): boolean =>
  pattern.test(JSON.stringify((input as { properties?: unknown }).properties ?? {}));

export const known: KnownDifferences = {
  'the cost of an evaluation that fails': atRunTime((_, want, got) =>
    [want, got].every(({ value }) => isDeepStrictEqual(value, { error: true })),
  ),
  'map keys that are not int, uint, bool or string': atRunTime((_, __, got) =>
    isDeepStrictEqual(got.value, { error: false }),
  ),
  'hexadecimal digits and underscores in double()': has(/double\(.*"[^"]*(0x|_)/),
  'loop variables with a leading dot': has(/[(, ]\.[xy]\d/),
  'a constant index that cannot be a key': ({ label, input }) =>
    label === 'instantiation' && /\[\??(dyn\(|\[|\{|b'|null|duration|timestamp)/.test(JSON.stringify(input)),
  // The others are bugs in upstream.
  'an optional value that loses its type in ?:, optMap() or an index': atRunTime(
    has(/optMap|optFlatMap| \? .*(optional|\.\?|\[\?|first|last)|(optional\.|first|last).*\)(\[|\.\?)/),
  ),
  'lists of a schema that compare or join their items before converting them': atRunTime(
    (difference) =>
      has(/ (\+|==|!=|in) |indexOf|distinct|sets\./i)(difference) &&
      hasSchema(/"format"|"number"/, difference) &&
      hasSchema(/"array"/, difference),
  ),
  'empty lists and maps of a schema that are not zero values': atRunTime(
    (difference) => has(/ofNonZeroValue/)(difference) && hasSchema(/"array"|"object"/, difference),
  ),
  'lists and maps of a schema that fail when they are compared with another type, or formatted with a null': atRunTime(
    (difference) =>
      has(/dyn\(.* [=!]= | [=!]= .*dyn\(|\.format\(.*self/i)(difference) && hasSchema(/"array"|"object"/, difference),
  ),
};
