import { envFileValue } from './env-file.ts';

const text = `# for the app
  FIRST='1' # the first

SPACED= 'ignored'
export OTHER='3'
EMPTY=''
LONG='a
 # b=$HOME
c'
FIRST='2'
LAST='x=y'`;

test.each([
  ['FIRST', '1'],
  ['SPACED', ''],
  ['EMPTY', ''],
  ['LONG', 'a\n # b=$HOME\nc'],
  ['LAST', 'x=y'],
  ['export OTHER', '3'],
  ['OTHER', undefined],
  ['b', undefined],
  ['NONE', undefined],
])('%s is %j', (name, value) => {
  expect(envFileValue(text, name, '1.37')).toBe(value);
  expect(envFileValue(text.replaceAll('\n', '\r\n'), name, '1.37')).toBe(value);
});

test.each(['A', 'A=b', 'A="b"', "A ='b'", "='b'", "A='b'c", "A='b''c'", "A='b\nB=c", 'A='])('rejects %j', (line) => {
  expect(() => envFileValue(`X='1'\n${line}\nY='2'`, 'Y', '1.37')).toThrow('line 2 of the file is not of the form');
  expect(envFileValue(`X='1'\n${line}\nY='2'`, 'X', '1.37')).toBe('1');
});

test.each([
  ["A='b'#c", 'b'],
  ["A= 'b'", ''],
])('%j is %j in 1.37, and malformed in 1.38', (line, value) => {
  expect(envFileValue(line, 'A', '1.37')).toBe(value);
  expect(() => envFileValue(line, 'A', '1.38')).toThrow('line 1 of the file');
});

test.each([
  ["A='b' #c", 'b'],
  ["A='b'\t# c\r\n", 'b'],
  ["A='b' \r\n", 'b'],
  ["B='a\nb'\n\n# c\nA=''", ''],
])('%j is %j in 1.38', (line, value) => {
  expect(envFileValue(line, 'A', '1.38')).toBe(value);
});
