import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { sweepSize } from '../base/testing/sweep-size.ts';
import { compile, perCallCostLimit } from './compile.ts';
import { declareEnvironment } from './environment.ts';
import { CelError } from './errors.ts';
import { toCel } from './schema/to-cel.ts';
import { toJson } from './schema/to-json.ts';
import { dynType, intType, listOf, stringType } from './types.ts';

const environment = declareEnvironment({
  variables: { s: stringType, x: dynType, l: listOf(intType), a: intType, b: intType },
  libraries: ['bindings'],
});

function rejection(source: string): string {
  try {
    compile(source, environment);
    return 'compiled';
  } catch (thrown) {
    if (thrown instanceof CelError) return thrown.message;
    throw thrown;
  }
}

describe('malicious expressions', () => {
  const tooDeep = 'ERROR: <input>:-1:0: expression recursion limit exceeded: 250';
  test.each([
    ['parentheses', '('.repeat(5000) + '1' + ')'.repeat(5000)],
    ['lists', '['.repeat(5000) + ']'.repeat(5000)],
    ['maps', '{1:'.repeat(5000) + '1' + '}'.repeat(5000)],
    ['fields', `x${'.a'.repeat(20_000)}`],
    ['indices', `x${'[0]'.repeat(20_000)}`],
    ['sums', `1${'+1'.repeat(20_000)}`],
    ['comparisons', `1${'==1'.repeat(20_000)}`],
    ['ternaries', `${'true?1:'.repeat(5000)}1`],
    ['calls', `${'size('.repeat(5000)}x${')'.repeat(5000)}`],
  ])('%s nested without end are rejected', (_, source) => expect(rejection(source)).toBe(tooDeep));

  test('a type variable is never bound to itself', () => expect(rejection('[].filter(x, x)')).toBe('compiled'));

  test('a long chain of || is balanced, not nested', () => {
    expect(compile(`false${' || false'.repeat(5000)} || true`, environment).evaluate({})).toBe(true);
  });

  test('repeated signs are counted, not nested', () => {
    expect(compile(`${'!'.repeat(20_000)}true`, environment).evaluate({})).toBe(true);
    expect(compile(`${'-'.repeat(20_001)}(1)`, environment).evaluate({})).toBe(-1n);
  });

  test('more than 100000 code points are rejected before parsing', () => {
    expect(rejection(`'${'a'.repeat(100_000)}'`)).toBe(
      'ERROR: <input>:-1:0: expression code point size exceeds limit: size: 100002, limit 100000',
    );
  });

  test('unclosed quotes and stray characters are syntax errors', () => {
    for (const source of ["'abc", '"""abc', "r'abc", 'a\u0000b', '\\', '#', "'\\q'", 'b"', '`a`', 'x.`a b`', '\ud800'])
      expect(rejection(source)).toMatch(/^ERROR: <input>:/);
  });

  test('names of Object.prototype are ordinary names', () => {
    for (const name of ['constructor', '__proto__', 'toString', 'hasOwnProperty']) {
      expect(rejection(name)).toContain(`undeclared reference to '${name}'`);
      expect(rejection(`s.${name}()`)).toContain(`undeclared reference to '${name}'`);
      expect(compile(`has(x.${name})`, environment).evaluate({ x: toCel({}) })).toBe(false);
      expect(compile(`x.${name} == 1`, environment).evaluate({ x: toCel(JSON.parse(`{"${name}": 1}`)) })).toBe(true);
    }
    const made = toJson(compile("{'__proto__': {'polluted': true}}", environment).evaluate({})) as object;
    expect(Object.getOwnPropertyNames(made)).toEqual(['__proto__']);
    expect(({} as { polluted?: boolean }).polluted).toBeUndefined();
  });
});

describe('expensive evaluations', () => {
  const limit = { costLimit: perCallCostLimit };

  test('nested loops end at the cost limit', () => {
    const program = compile('l.all(a, l.all(b, l.all(c, l.all(d, a + b + c + d >= 0))))', environment);
    expect(
      program.tryEvaluate(
        {
          l: toCel(
            Array.from({ length: 1000 }, (_, index) => index),
            listOf(intType),
          ),
        },
        limit,
      ),
    ).toMatchObject({ code: 'cost' });
  });

  test('loops in which every step fails end at the limit, too', () => {
    const program = compile('l.exists(a, l.exists(b, l.exists(c, 1 / 0 == c)))', environment);
    expect(
      program.tryEvaluate(
        {
          l: toCel(
            Array.from({ length: 500 }, (_, index) => index),
            listOf(intType),
          ),
        },
        limit,
      ),
    ).toMatchObject({ code: 'cost' });
  });

  test('appending to a long list takes constant time per element', () => {
    const program = compile('l.map(i, i + 1).map(i, i + 1).size()', environment);
    expect(
      program.tryEvaluate(
        {
          l: toCel(
            Array.from({ length: 30_000 }, (_, index) => index),
            listOf(intType),
          ),
        },
        limit,
      ),
    ).toMatchObject({ kind: 'value', value: 30_000n });
  });

  test('repeated doubling of a string is stopped by cost or by size', () => {
    const doubled = Array.from(
      { length: 12 },
      (_, index) =>
        `cel.bind(t${index + 1}, t${index} + t${index} + t${index} + t${index} + t${index} + t${index} + t${index} + t${index}`,
    ).join(', ');
    const program = compile(`cel.bind(t0, s, ${doubled}, t12.size()${')'.repeat(13)}`, environment);
    expect(program.tryEvaluate({ s: 'x'.repeat(100) }, limit)).toMatchObject({ kind: 'error' });
    expect(
      compile("s.replace('', s).size()", environment).tryEvaluate({ s: 'x'.repeat(100_000) }, limit),
    ).toMatchObject({ kind: 'error', message: 'result would be longer than 67108864 characters' });
  });

  test('patterns that backtrack exponentially elsewhere are linear here', () => {
    const text = `${'a'.repeat(20_000)}!`;
    for (const pattern of ['^(a+)+$', '^(a|aa)+$', '^(a|a?)+$', '^(.*a){20}$'])
      expect(compile(`s.matches('${pattern}')`, environment).evaluate({ s: text })).toBe(false);
    expect(
      compile('format.dns1123Subdomain().validate(s).hasValue()', environment).evaluate({
        s: `${'a.'.repeat(20_000)}!`,
      }),
    ).toBe(true);
  });

  test('a value that is nested too deeply for the call stack is a runtime error', () => {
    let deep: unknown = 1;
    for (let level = 0; level < 100_000; level++) deep = [deep];
    const outcome = compile('x == x', environment).tryEvaluate({ x: toCel(deep) });
    expect(outcome.kind === 'error' ? outcome.code : 'value').toBe('runtime');
  });

  test('lists.range rejects lists that do not fit into memory', () => {
    expect(compile('lists.range(9223372036854775807).size()', environment).tryEvaluate({})).toMatchObject({
      kind: 'error',
    });
  });
});

describe('properties', () => {
  const int64 = fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n });
  const value = (source: string, bindings: Record<string, bigint | string>): unknown => {
    const outcome = compile(source, environment).tryEvaluate(bindings);
    return outcome.kind === 'value' ? toJsonExact(outcome.value) : outcome.message;
  };
  const toJsonExact = (result: unknown): unknown => (typeof result === 'bigint' ? result : toJson(result as never));
  const fit = (result: bigint): bigint | string => (BigInt.asIntN(64, result) === result ? result : 'integer overflow');

  test('integers have 64 bits', async () => {
    await fc.assert(
      fc.property(int64, int64, (a, b) => {
        expect(value('a + b', { a, b })).toBe(fit(a + b));
        expect(value('a - b', { a, b })).toBe(fit(a - b));
        expect(value('a * b', { a, b })).toBe(fit(a * b));
        expect(value('a / b', { a, b })).toBe(b === 0n ? 'division by zero' : fit(a / b));
        expect(value('a % b', { a, b })).toBe(b === 0n ? 'modulus by zero' : fit(a % b));
        expect(value('a < b', { a, b })).toBe(a < b);
        expect(value('double(a) < b', { a, b })).toBe(Number(a) < Number(b));
        expect(value('int(string(a)) == a', { a, b })).toBe(true);
      }),
      { numRuns: 100 },
    );
  });

  test('strings are sequences of code points', async () => {
    const text = fc.string({ unit: fc.constantFrom('a', 'b', 'é', '👑', 'e\u0301'), maxLength: 8 });
    const part = fc.string({ unit: fc.constantFrom('a', 'b', '👑'), maxLength: 2 });
    const source = declareEnvironment({ variables: { s: stringType, p: stringType, i: intType } });
    const evaluateWith = (expression: string, s: string, p: string, i: number): unknown => {
      const outcome = compile(expression, source).tryEvaluate({ s, p, i: BigInt(i) });
      return outcome.kind === 'value' ? toJson(outcome.value) : undefined;
    };
    await fc.assert(
      fc.property(text, part, fc.nat(8), (s, p, i) => {
        const points = [...s];
        const needle = [...p];
        const naive = points.findIndex((_, at) => needle.every((char, offset) => points[at + offset] === char));
        expect(evaluateWith('size(s)', s, p, i)).toBe(points.length);
        expect(evaluateWith('s.indexOf(p)', s, p, i)).toBe(p === '' ? 0 : naive);
        expect(evaluateWith('s.contains(p)', s, p, i)).toBe(p === '' || naive >= 0);
        expect(evaluateWith('s.substring(i)', s, p, i)).toBe(i <= points.length ? points.slice(i).join('') : undefined);
        expect(evaluateWith('s.charAt(i)', s, p, i)).toBe(
          i < points.length ? points[i] : i === points.length ? '' : undefined,
        );
        expect(evaluateWith("s.split('').join('') == s", s, p, i)).toBe(true);
        expect(evaluateWith('s.replace(p, p) == s', s, p, i)).toBe(true);
        expect(evaluateWith('s < p', s, p, i)).toBe(Buffer.compare(Buffer.from(s), Buffer.from(p)) < 0);
      }),
      { numRuns: 200 },
    );
  });

  test('JSON round-trips unchanged', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), (json) => {
        const whole = JSON.parse(JSON.stringify(json)) as unknown;
        expect(toJson(compile('x', environment).evaluate({ x: toCel(whole) }))).toEqual(whole);
        expect(compile('x == x', environment).evaluate({ x: toCel(whole) })).toBe(true);
      }),
      { numRuns: 200 },
    );
  });

  test('the compiler throws only CelErrors, for any string', async () => {
    const piece = fc.constantFrom(
      'x',
      's',
      '1',
      '1.5',
      "'a'",
      '(',
      ')',
      '[',
      ']',
      '{',
      '}',
      '.',
      ',',
      ':',
      '?',
      '!',
      '-',
      '+',
      '&&',
      '||',
      '==',
      'in',
      'has',
      'all',
      'map',
      ' ',
      '\n',
      '"',
      '`',
      'null',
      'true',
      '👑',
      '|',
      '=',
      '\\',
    );
    await fc.assert(
      fc.property(fc.array(piece, { maxLength: 20 }), (pieces) => {
        expect(typeof rejection(pieces.join(''))).toBe('string');
      }),
      { numRuns: sweepSize({ quick: 500, full: 2000 }) },
    );
  });

  test('the estimate is never below the cost at run time', async () => {
    const rules = [
      'l.all(i, i > 0)',
      'l.exists(i, i > 5)',
      'l.map(i, i * 2).sum() > 0',
      "s.contains('ab')",
      "s.matches('a+b')",
      "s + s == ''",
      "s.split('a').size() > 1",
      'l.filter(i, i % 2 == 0).size() == 0',
      's.upperAscii() == s',
      'l == l',
      'l.isSorted()',
    ];
    const bounded = declareEnvironment({
      variables: { s: { kind: 'string', maxSize: 30 }, l: { kind: 'list', element: intType, maxSize: 8 } },
    });
    const programs = rules.map((rule) => compile(rule, bounded));
    await fc.assert(
      fc.property(fc.string({ maxLength: 30 }), fc.array(fc.integer(), { maxLength: 8 }), (s, l) => {
        for (const program of programs)
          expect(program.tryEvaluate({ s, l: toCel(l, listOf(intType)) }).cost).toBeLessThanOrEqual(
            program.estimateCost().max,
          );
      }),
      { numRuns: 100 },
    );
  });
});
