import { bits, derInteger, numbered, octets, oid, sequence, derText, time } from './der.ts';

test.each([
  ['a short length', octets(Buffer.alloc(2)), '04020000'],
  ['a length of one byte', octets(Buffer.alloc(200)).subarray(0, 3), '0481c8'],
  ['a length of two bytes', octets(Buffer.alloc(300)).subarray(0, 4), '0482012c'],
  ['an identifier with large numbers', oid('1.2.840.113549'), '06062a864886f70d'],
  ['an identifier of the joint branch', oid('2.5.29.15'), '0603551d0f'],
  ['bits that do not fill a byte', bits(Buffer.of(0xa0), 5), '030205a0'],
  ['a list', sequence(derInteger(Buffer.of(2)), numbered(2, Buffer.from('a'))), '3006020102820161'],
  ['plain text', derText('ab'), '13026162'],
  ['other text', derText('ü'), '0c02c3bc'],
  [
    'a year before 2050',
    time(Date.UTC(2049, 11, 31, 23, 59, 59, 999)),
    `170d${Buffer.from('491231235959Z').toString('hex')}`,
  ],
  ['a later year', time(Date.UTC(2050, 0, 1)), `180f${Buffer.from('20500101000000Z').toString('hex')}`],
])('%s', (_name, der, hex) => {
  expect(der.toString('hex')).toBe(hex);
});
