import * as fc from 'fast-check';
import {
  addQuantities,
  canonicalQuantity,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  QuantityError,
  quantityToInteger,
  quantityToMilli,
  roundUpToMilli,
  subtractQuantities,
} from './quantity.ts';

describe('quantity', () => {
  test.each([
    ['0', '0'],
    ['1', '1'],
    ['0.5', '500m'],
    ['1000m', '1'],
    ['1500m', '1500m'],
    ['100m', '100m'],
    ['0.1', '100m'],
    ['1024Mi', '1Gi'],
    ['1.5Gi', '1536Mi'],
    ['512', '512'],
    ['1Ki', '1Ki'],
    ['0.5Ki', '512'],
    ['1e3', '1e3'],
    ['1000', '1k'],
    ['1E', '1E'],
    ['-1', '-1'],
    ['+2', '+2'],
    ['+2.0', '2'],
    ['0.0000000001', '1n'],
    ['100k', '100k'],
    ['1000Ki', '1000Ki'],
    ['1024Ki', '1Mi'],
    ['0Mi', '0'],
    ['12e6', '12e6'],
    ['5.', '5.'],
    ['.', '0'],
  ])('%s is written %s', (text, canonical) => {
    expect(canonicalQuantity(text)).toBe(canonical);
  });

  test.each([
    ['', 'format'],
    ['abc', 'format'],
    ['1x', 'format'],
    ['1 ', 'format'],
    ['1km', 'suffix'],
    ['1Kii', 'suffix'],
    ['--1', 'suffix'],
    ['1.2.3', 'format'],
  ] as const)('%j is rejected as %s', (text, code) => {
    expect(() => parseQuantity(text)).toThrow(
      expect.objectContaining({ name: 'QuantityError', code }) as QuantityError,
    );
  });

  test('rounds away from zero to whole units or thousandths', () => {
    expect(quantityToInteger('100m')).toBe(1n);
    expect(quantityToInteger('-100m')).toBe(-1n);
    expect(quantityToMilli('1u')).toBe(1n);
    expect(roundUpToMilli('0.0001')).toBe('1m');
  });

  test.each([
    ['16Ei', 2n ** 63n - 1n, -1000n],
    ['8Pi', 8n * 2n ** 50n, 8_000n * 2n ** 50n],
    ['1Ei', 2n ** 60n, -(2n ** 63n)],
    ['10E', 0n, 0n],
    ['-0.5', -1n, -500n],
  ])('%s is counted in 64 bits, as upstream', (text, whole, milli) => {
    expect([quantityToInteger(text), quantityToMilli(text)]).toEqual([whole, milli]);
  });

  const quantity = fc
    .tuple(fc.bigInt({ min: -(10n ** 9n), max: 10n ** 9n }), fc.constantFrom('', 'm', 'k', 'Ki', 'Mi', 'G', 'u', 'n'))
    .map(([value, suffix]) => `${String(value)}${suffix}`);

  test('formatting canonical text returns the same string, and keeps the value', async () => {
    await fc.assert(
      fc.property(quantity, (text) => {
        const canonical = canonicalQuantity(text);
        expect(canonicalQuantity(canonical)).toBe(canonical);
        expect(compareQuantities(text, canonical)).toBe(0);
      }),
    );
  });

  test('subtraction reverses addition, and the order is that of the numbers', async () => {
    await fc.assert(
      fc.property(quantity, quantity, (left, right) => {
        expect(compareQuantities(subtractQuantities(addQuantities(left, right), right), left)).toBe(0);
        const [a, b] = [parseQuantity(left).nano, parseQuantity(right).nano];
        expect(Math.sign(compareQuantities(left, right))).toBe(a < b ? -1 : a > b ? 1 : 0);
      }),
    );
  });

  test('any string either parses or fails with QuantityError', async () => {
    await fc.assert(
      fc.property(fc.string(), (text) => {
        try {
          formatQuantity(parseQuantity(text));
        } catch (error) {
          expect(error).toBeInstanceOf(QuantityError);
        }
      }),
    );
  });
});
