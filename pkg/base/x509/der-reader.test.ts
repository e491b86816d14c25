import { bitsOf, booleanOf, integerOf, oidOf, derPartsOf, readDer, stringValue, type DerValue } from './der-reader.ts';
import { octets, oid, sequence } from './der.ts';

const read = (hex: string): DerValue => readDer(Buffer.from(hex, 'hex'));

test.each([0, 127, 128, 255, 256, 70_000])('reads a value of %d bytes inside a list', (length) => {
  const inner = octets(Buffer.alloc(length, 7));
  const parts = derPartsOf(readDer(sequence(inner, inner)));
  expect(parts.map(({ bytes }) => bytes.equals(inner))).toEqual([true, true]);
  expect(parts.map(({ content }) => content.length)).toEqual([length, length]);
});

test.each(['0.9.2342.19200300.100.1.25', '1.2.840.113549.1.9.14', '2.5.29.37.0', '2.999.16384'])('reads %s', (name) => {
  expect(oidOf(readDer(oid(name)))).toBe(name);
});

test.each([
  ['a negative integer', integerOf, '0201ff', -1],
  ['a long integer', integerOf, '02047fffffff', 2 ** 31 - 1],
  ['false', booleanOf, '010100', false],
  ['true', booleanOf, '0101ff', true],
  ['UTF-8', stringValue, '0c02c3bc', 'ü'],
  ['a TeletexString', stringValue, '1401fc', 'ü'],
  ['a BMPString', stringValue, '1e0400fc20ac', 'ü€'],
  ['no text from another type', stringValue, '040161', undefined],
])('reads %s', (_name, decode, hex, expected) => {
  expect(decode(read(hex))).toBe(expected);
});

test.each([
  ['no bytes', derPartsOf, '', 'truncated data'],
  ['a missing length', derPartsOf, '30', 'truncated data'],
  ['short content', derPartsOf, '300205', 'truncated data'],
  ['a part that is longer than its list', derPartsOf, '3003040200', 'truncated data'],
  ['trailing data', derPartsOf, '300000', 'trailing data'],
  ['an indefinite length', derPartsOf, '30800000', 'invalid length'],
  ['a short length in the long form', derPartsOf, '30810100', 'invalid length'],
  ['a padded length', derPartsOf, `30820080${'00'.repeat(128)}`, 'invalid length'],
  ['a truncated length', derPartsOf, '308201', 'invalid length'],
  ['a length of five bytes', derPartsOf, '30850100000000', 'invalid length'],
  ['a tag of several bytes', derPartsOf, '3f810000', 'unsupported tag'],
  ['a primitive value as a list', derPartsOf, '0400', 'expected a constructed value'],
  ['an empty identifier', oidOf, '0600', 'an object identifier is missing'],
  ['a padded identifier', oidOf, '060455801d13', 'invalid object identifier'],
  ['an unfinished identifier', oidOf, '0603551d93', 'invalid object identifier'],
  ['eight unused bits', bitsOf, '03020800', 'invalid bit string'],
  ['another type as bits', bitsOf, '04020000', 'a bit string is missing'],
  ['an integer of seven bytes', integerOf, '020701000000000000', 'integer too large'],
  ['true in the form of BER', booleanOf, '010101', 'invalid boolean'],
  ['a padded integer', integerOf, '02020001', 'padded integer'],
  ['invalid UTF-8', stringValue, '0c01fc', 'invalid UTF-8 string'],
  ['half a BMP character', stringValue, '1e0100', 'invalid BMP string'],
])('rejects %s', (_name, decode, hex, reason) => {
  expect(() => decode(read(hex))).toThrow(`malformed ASN.1: ${reason}`);
});
