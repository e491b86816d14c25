import { expect, test } from '@jest/globals';
import { int, list, many, on, text } from './flag.ts';
import { parseFlags } from './flags.ts';

const table = {
  all: on('A'),
  env: many(),
  filename: list('f'),
  namespace: text('n'),
  'dry-run': text(undefined, 'x'),
  tail: int(),
};
const parse = (line: string): ReturnType<typeof parseFlags> => parseFlags(line.split(' '), table, 'get');

test('parses long, short and combined flags among the arguments', () => {
  const flags = parse('pods -An kube-system --filename=a,b -f c web --tail -1');
  expect(flags.args).toEqual(['pods', 'web']);
  expect(flags.on('all')).toBe(true);
  expect(flags.text('namespace')).toBe('kube-system');
  expect(flags.all('filename')).toEqual(['a', 'b', 'c']);
  expect(flags.int('tail', 0)).toBe(-1);
});

test('a flag with an implied value does not consume the next argument', () => {
  const flags = parse('--dry-run web');
  expect([flags.text('dry-run'), flags.args]).toEqual(['x', ['web']]);
});

test('arguments after -- are kept separately', () => {
  const flags = parse('web --env A=b,c -- sh -c date');
  expect([flags.args, flags.rest, flags.all('env')]).toEqual([['web'], ['sh', '-c', 'date'], ['A=b,c']]);
});

test.each([
  ['--bogus', 'error: unknown flag: --bogus'],
  ['-x', "error: unknown shorthand flag: 'x' in -x"],
  ['-n', "error: flag needs an argument: 'n' in -n"],
  ['--tail=x', 'error: invalid argument "x" for "--tail" flag: strconv.ParseInt: parsing "x": invalid syntax'],
  [
    '--all=maybe',
    'error: invalid argument "maybe" for "-A, --all" flag: strconv.ParseBool: parsing "maybe": invalid syntax',
  ],
])('rejects %s', (word, message) => {
  expect(() => parse(word)).toThrow(`${message}\nSee 'kubectl get --help' for usage.`);
});
