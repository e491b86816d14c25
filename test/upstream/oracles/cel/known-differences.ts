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

export const knownDifferences: KnownDifferences = [
  {
    reason: 'the cost of an evaluation that fails',
    applies: atRunTime((_, want, got) => [want, got].every(({ value }) => isDeepStrictEqual(value, { error: true }))),
  },
  {
    reason: 'map keys that are not int, uint, bool or string',
    applies: atRunTime((_, __, got) => isDeepStrictEqual(got.value, { error: false })),
  },
  {
    reason: 'hexadecimal digits and underscores in double()',
    applies: has(/double\(.*"[^"]*(0x|_)/),
  },
  {
    reason: 'loop variables with a leading dot',
    applies: has(/[(, ]\.[xy]\d/),
  },
  {
    reason: 'a constant index that cannot be a key',
    applies: ({ label, input }) =>
      label === 'instantiation' && /\[\??(dyn\(|\[|\{|b'|null|duration|timestamp)/.test(JSON.stringify(input)),
  },
  // The others are bugs in upstream.
  {
    reason: 'a result of add() or sub() on the right of a comparison, where == fails and != is always true',
    applies: atRunTime((difference, want, got) => {
      const upstreamFails = has(/ == .*\.(add|sub)\(/)(difference) && isDeepStrictEqual(want.value, { error: true });
      const upstreamFindsUnequal = has(/ != .*\.(add|sub)\(/)(difference) && want.value === true;
      return (upstreamFails && typeof got.value === 'boolean') || (upstreamFindsUnequal && got.value === false);
    }),
  },
  {
    reason: 'an optional value that loses its type in ?:, optMap() or an index',
    applies: atRunTime(
      has(/optMap|optFlatMap| \? .*(optional|\.\?|\[\?|first|last)|(optional\.|first|last).*\)(\[|\.\?)/),
    ),
  },
  {
    reason: 'lists of a schema that compare or join their items before converting them',
    applies: atRunTime(
      (difference) =>
        has(/ (\+|==|!=|in) |indexOf|distinct|sets\./i)(difference) &&
        hasSchema(/"format"|"number"/, difference) &&
        hasSchema(/"array"/, difference),
    ),
  },
  {
    reason: 'empty lists and maps of a schema that are not zero values',
    applies: atRunTime((difference) => has(/ofNonZeroValue/)(difference) && hasSchema(/"array"|"object"/, difference)),
  },
  {
    reason: 'lists and maps of a schema that fail when they are compared with another type, or formatted with a null',
    applies: atRunTime(
      (difference) =>
        has(/dyn\(.* [=!]= | [=!]= .*dyn\(|\.format\(.*self/i)(difference) && hasSchema(/"array"|"object"/, difference),
    ),
  },
];
