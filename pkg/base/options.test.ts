import { parseOptions, type OptionRow, type Options } from './options.ts';

const rows: readonly OptionRow[] = [{ name: 'verbose', short: 'i', type: 'bool', description: '' }];
const parse = (line: string, argumentsMax = 0): Options =>
  parseOptions({ name: 'tool', version: '', description: '', rows, argumentsMax }, line.split(' '));

test.each(['--verbose false', '-i false', '--verbose False file'])('"%s" does not turn the flag on', (line) => {
  expect(() => parse(line, 2)).toThrow('write --verbose=false');
});

test('an argument that the command does not take is an error', () => {
  expect(() => parse('--verbose 0')).toThrow('unexpected argument "0"; see "tool --help"');
  expect(() => parse('a b', 1)).toThrow('unexpected argument "b"');
  expect(parse('--verbose=false a', 1).bool('verbose')).toBe(false);
});

test('the arguments after "--" are passed on as they are', () => {
  expect(parse('-i -- sh -i --verbose false', Infinity).args).toEqual(['sh', '-i', '--verbose', 'false']);
});
