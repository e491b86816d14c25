import { isDeepStrictEqual } from 'node:util';
import type { Difference, KnownDifferences } from '../oracle.ts';
import { hasCheckedType, hasDuplicates, isError, isUnconverted, valueKind } from './answer-checks.ts';
import type { Input } from './input.ts';

interface Answer {
  readonly value?: unknown;
  readonly estimate?: number;
}

type Check = (difference: Difference) => boolean;

function allOf(...checks: readonly Check[]): Check {
  return (difference) => checks.every((check) => check(difference));
}

function anyOf(...checks: readonly Check[]): Check {
  return (difference) => checks.some((check) => check(difference));
}

function has(pattern: RegExp): Check {
  return ({ input }) => pattern.test((input as Input).expression);
}

function hasSchema(pattern: RegExp): Check {
  return ({ input }) => pattern.test(JSON.stringify((input as Input).properties ?? {}));
}

/** Both compile the expression and estimate the same cost, and `explains` accepts their values. */
function values(explains: (upstream: unknown, coxswain: unknown, difference: Difference) => boolean): Check {
  return (difference) => {
    const want = difference.want as Answer | null;
    const got = difference.got as Answer | null;
    if (want?.value === undefined || got?.value === undefined) return false;
    return want.estimate === got.estimate && explains(want.value, got.value, difference);
  };
}

function onlyUpstreamFails(message: RegExp): Check {
  return values(
    (upstream, coxswain, difference) =>
      isError(upstream) && message.test(difference.error ?? '') && hasCheckedType(coxswain, difference),
  );
}

const onlyCoxswainFails = values((upstream, coxswain) => !isError(upstream) && isError(coxswain));
const onlyCoxswainRejects: Check = ({ want, got }) => (want as Answer | null)?.value !== undefined && got === null;
const areOpposite = values((upstream, coxswain) => typeof upstream === 'boolean' && coxswain === !upstream);
const typeError = /no such overload|unsupported (type )?conversion|type conversion error|unexpected type/;

function onlyUpstreamRejects(label: RegExp): Check {
  return (difference) => {
    const value = (difference.got as Answer | null)?.value;
    if (difference.want !== null || value === undefined || !label.test(difference.label)) return false;
    // Coxswain fails at run time instead, unless it skips that part of the expression.
    const canSkip = has(/\|\||&&|\?|\.or|\(\.?[xy]\d,/)(difference);
    return valueKind(value) === 'error' || (canSkip && hasCheckedType(value, difference));
  };
}

export const knownDifferences: KnownDifferences = [
  {
    reason: 'the cost of an evaluation that fails',
    applies: values((upstream, coxswain) => isError(upstream) && isError(coxswain)),
  },
  {
    reason: 'map keys that are not int, uint, bool or string',
    applies: values((_, coxswain) => isDeepStrictEqual(coxswain, { error: false })),
  },
  {
    reason: 'hexadecimal digits and underscores in double()',
    applies: allOf(has(/double\(.*"[^"]*(0x|_)/), anyOf(onlyCoxswainFails, onlyCoxswainRejects)),
  },
  {
    reason: 'loop variables with a leading dot',
    applies: allOf(has(/[(, ]\.[xy]\d/), anyOf(onlyCoxswainRejects, onlyUpstreamRejects(/undeclared reference/))),
  },
  {
    reason: 'a constant index that cannot be a key',
    applies: allOf(has(/\[\??(dyn\(|\[|\{|b'|null|duration|timestamp)/), onlyUpstreamRejects(/^instantiation$/)),
  },
  // The others are bugs in upstream.
  {
    reason: 'an optional value that loses its type in ?:, optMap() or an index',
    applies: allOf(
      has(/optMap|optFlatMap| \? .*(optional|\.\?|\[\?|first|last)|(optional\.|first|last).*\)(\[|\.\?)/),
      anyOf(onlyUpstreamFails(typeError), values(isUnconverted)),
    ),
  },
  {
    reason: 'lists of a schema that compare or join their items before converting them',
    applies: allOf(
      has(/ (\+|==|!=|in) |indexOf|distinct|sets\./i),
      hasSchema(/"format"|"number"/),
      hasSchema(/"array"/),
      anyOf(
        onlyUpstreamFails(/invalid data/),
        // sort() hides the conversion error of a joined list's first item behind its own.
        allOf(has(/ \+ .*\)\.sort\(\)/), onlyUpstreamFails(/list elements must be comparable/)),
        areOpposite,
        values(isUnconverted),
        values(hasDuplicates),
      ),
    ),
  },
  {
    reason: 'empty lists and maps of a schema that are not zero values',
    applies: allOf(
      has(/ofNonZeroValue/),
      hasSchema(/"array"|"object"/),
      anyOf(
        areOpposite,
        values(
          (upstream, coxswain) => valueKind(upstream) === 'optional' && isDeepStrictEqual(coxswain, { optional: [] }),
        ),
        // Only upstream has a list or map, so only upstream evaluates the index.
        allOf(
          has(/ofNonZeroValue\((self|oldSelf)[\w.]*\)\[/),
          onlyUpstreamFails(/no such key/),
          values((_, coxswain) => isDeepStrictEqual(coxswain, { optional: [] })),
        ),
      ),
    ),
  },
  {
    reason: 'lists and maps of a schema that fail when they are compared with another type, or formatted with a null',
    applies: allOf(
      has(/dyn\(.* [=!]= | [=!]= .*dyn\(|\.format\(.*self/i),
      hasSchema(/"array"|"object"/),
      onlyUpstreamFails(/no such overload|error during formatting/),
    ),
  },
];
