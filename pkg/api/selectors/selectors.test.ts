import * as fc from 'fast-check';
import { matchesFields, parseFieldSelector } from './field-selector.ts';
import {
  type Requirement,
  SelectorError,
  formatSelector,
  matchesLabels,
  requirementsOfSelector,
  selectorMatches,
} from './label-selector.ts';
import { matchesTerm } from './node-affinity.ts';
import { parseLabelSelector } from './parse-label-selector.ts';

const key = fc.constantFrom('a', 'b', 'app', 'example.com/tier', 'in', 'notin');
const value = fc.constantFrom('', '1', '2', 'x', 'in', 'y-z');
const labels = fc.dictionary(key, value);

const requirement: fc.Arbitrary<Requirement> = fc.oneof(
  fc
    .tuple(key, fc.constantFrom('in' as const, 'notin' as const), fc.uniqueArray(value, { minLength: 1 }))
    .map(([k, operator, values]) => ({ key: k, operator, values })),
  fc
    .tuple(key, fc.constantFrom('=' as const, '!=' as const), value)
    .map(([k, operator, v]) => ({ key: k, operator, values: [v] })),
  fc
    .tuple(key, fc.constantFrom('exists' as const, '!' as const))
    .map(([k, operator]) => ({ key: k, operator, values: [] })),
);

/** A simple model of one requirement. */
function plainly({ key: k, operator, values }: Requirement, own: Readonly<Record<string, string>>): boolean {
  const has = Object.keys(own).includes(k);
  const equal = has && values.includes(own[k] ?? '');
  if (operator === 'exists') return has;
  if (operator === '!') return !has;
  return operator === 'in' || operator === '=' ? equal : !equal;
}

describe('label selectors', () => {
  test('match like a simple model of their requirements', async () => {
    await fc.assert(
      fc.property(fc.array(requirement, { maxLength: 4 }), labels, (terms, own) => {
        expect(matchesLabels(terms, own)).toBe(terms.every((term) => plainly(term, own)));
      }),
    );
  });

  test('round-trip through their text', async () => {
    // A name that is also a keyword cannot stand alone after a comma in every position; upstream parses it as a name
    // there, too.
    await fc.assert(
      fc.property(fc.array(requirement, { maxLength: 4 }), labels, (terms, own) => {
        expect(matchesLabels(parseLabelSelector(formatSelector(terms)), own)).toBe(matchesLabels(terms, own));
      }),
    );
  });

  test.each([
    ['x in (', "unable to parse requirement: found '', expected: ',', ')' or identifier"],
    ['a b=c', "unable to parse requirement: found 'b', expected: in, notin, =, ==, !=, gt, lt"],
    ['app=x=y', "found '=', expected: ',' or 'end of string'"],
    ['a,,', "found ',', expected: identifier after ','"],
    ['a===b', "unable to parse requirement: found '=', expected: identifier"],
    ['app in x', "unable to parse requirement: found 'x' expected: '('"],
    ['!!', "unable to parse requirement: found '!', expected: identifier"],
    ['app in (x', "unable to parse requirement: found '', expected: ',' or ')'"],
  ])("%s is rejected with upstream's message", (text, message) => {
    expect(() => parseLabelSelector(text)).toThrow(new SelectorError('syntax', message));
  });

  test('an absent selector matches nothing, an empty one everything', () => {
    expect(selectorMatches(undefined, { a: 'b' })).toBe(false);
    expect(selectorMatches({}, undefined)).toBe(true);
    expect(requirementsOfSelector({ matchExpressions: [{ key: 'a', operator: 'Exists' }] })).toEqual([
      { key: 'a', operator: 'exists', values: [] },
    ]);
  });

  test('__proto__ is an ordinary label', () => {
    expect(matchesLabels([{ key: '__proto__', operator: 'exists', values: [] }], {})).toBe(false);
    expect(matchesLabels([{ key: 'constructor', operator: '!', values: [] }], {})).toBe(true);
  });

  test('any string parses or fails with SelectorError', async () => {
    await fc.assert(
      fc.property(
        fc.string({ unit: fc.constantFrom('a', 'in', ' ', ',', '=', '!', '(', ')', '>', '<', '/', 'notin', '1') }),
        (text) => {
          try {
            parseLabelSelector(text);
          } catch (error) {
            expect(error).toBeInstanceOf(SelectorError);
          }
        },
      ),
    );
  });
});

test('Gt and Lt of a node affinity compare 64-bit integers only', () => {
  const matches = (value: string, bound: string): boolean =>
    matchesTerm(
      { matchExpressions: [{ key: 'cores', operator: 'Gt', values: [bound] }] },
      { metadata: { name: 'n', labels: { cores: value } } },
    );
  expect([matches('8', '4'), matches('4', '8'), matches('9223372036854775807', '4')]).toEqual([true, false, true]);
  expect(matches('9223372036854775808', '4')).toBe(false);
});

describe('field selectors', () => {
  test('are parsed with escapes', () => {
    expect(parseFieldSelector('a=x,b!=y\\,z,c==')).toEqual([
      { field: 'a', operator: '=', value: 'x' },
      { field: 'b', operator: '!=', value: 'y,z' },
      { field: 'c', operator: '=', value: '' },
    ]);
    expect(() => parseFieldSelector('metadata.name=a,bogus')).toThrow(
      "invalid selector: 'metadata.name=a,bogus'; can't understand 'bogus'",
    );
    expect(matchesFields(parseFieldSelector('a!=x'), {})).toBe(true);
  });
});
