import * as fc from 'fast-check';
import { FieldReader, varintBytes, wideVarint, wideVarintBytes, writeVarint } from './varints.ts';

const int64 = fc.oneof(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 64n - 1n }), fc.bigInt({ min: 0n, max: 300n }));

test.each([
  [0n, '00'],
  [300n, 'ac02'],
  [2n ** 63n, '80808080808080808001'],
  [-1n, 'ffffffffffffffffff01'],
])('the varint of %s is that of the protobuf encoding guide', (value, hex) => {
  expect(wideVarint(value).toString('hex')).toBe(hex);
});

test('a 64-bit number round-trips', async () => {
  await fc.assert(
    fc.property(int64, (value) => {
      const bytes = wideVarint(value);
      expect(wideVarintBytes(value)).toBe(bytes.length);
      expect(new FieldReader(bytes, 0, bytes.length).wide()).toBe(String(BigInt.asUintN(64, value)));
    }),
  );
});

test('a number below 2^49 has the same encoding as a bigint, and round-trips', async () => {
  await fc.assert(
    fc.property(fc.maxSafeNat(), (large) => {
      const value = large % 2 ** 49;
      const out = Buffer.alloc(varintBytes(value));
      expect(writeVarint(out, 0, value)).toBe(out.length);
      expect(out.equals(wideVarint(BigInt(value)))).toBe(true);
      expect(new FieldReader(out, 0, out.length).number()).toBe(value);
    }),
  );
});

test.each([
  ['a varint that does not end', [0x80]],
  ['a length beyond the end', [5, 1, 2]],
])('%s sets `failed`', (_, bytes) => {
  const reader = new FieldReader(Buffer.from(bytes), 0, bytes.length);
  reader.slice();
  expect(reader.failed).toBe(true);
  expect(reader.more).toBe(false);
});
