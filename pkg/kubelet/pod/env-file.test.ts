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
  expect(envFileValue(text, name)).toBe(value);
  expect(envFileValue(text.replaceAll('\n', '\r\n'), name)).toBe(value);
});

test.each(['A', 'A=b', 'A="b"', "A ='b'", "='b'", "A='b'c", "A='b''c'", "A='b\nB=c", 'A='])('rejects %j', (line) => {
  expect(() => envFileValue(`X='1'\n${line}\nY='2'`, 'Y')).toThrow('line 2 of the file is not of the form');
  expect(envFileValue(`X='1'\n${line}\nY='2'`, 'X')).toBe('1');
});
