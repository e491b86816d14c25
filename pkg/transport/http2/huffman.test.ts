import { decodeHuffman } from './huffman.ts';

const examples: Readonly<Record<string, string>> = {
  'www.example.com': 'f1e3c2e5f23a6ba0ab90f4ff',
  'no-cache': 'a8eb10649cbf',
  'custom-key': '25a849e95ba97d7f',
  'custom-value': '25a849e95bb8e8b4bf',
  'Mon, 21 Oct 2013 20:13:21 GMT': 'd07abe941054d444a8200595040b8166e082a62d1bff',
  'https://www.example.com': '9d29ad171863c78f0b97c8e9ae82ae43d3',
  'foo=ASDJKHQKBZXOQWEOPIUAXQWEOIU; max-age=3600; version=1':
    '94e7821dd7f2e6c7b335dfdfcd5b3960d5af27087f3672c1ab270fb5291f9587316065c003ed4ee5b1063d5007',
  '': '',
};

test.each(Object.entries(examples))('RFC 7541, appendix C: %s', (text, code) => {
  expect(decodeHuffman(Buffer.from(code, 'hex'))).toBe(text);
});

test('rejects malformed codes', () => {
  const padding = ['00', 'ff', 'ffffffff', 'f1e3c2e5f23a6ba0ab90f400'];
  expect(padding.map((code) => decodeHuffman(Buffer.from(code, 'hex')))).toEqual(Array(padding.length).fill(undefined));
});
