import { parseOptions } from '../../pkg/base/options.ts';
import { checkOperatorOptions, checkOptionsOf } from './options.ts';

const parse = (...flags: readonly string[]) =>
  checkOptionsOf(parseOptions(checkOperatorOptions, ['--steps=steps', ...flags, '--', 'operator']));

test.each([
  ['--settle-time=1s', '--confirm-time=2s', '--faults=timeout,error'],
  ['--patience=1s', '--confirm-patience=2s', '--faults=lose,refuse'],
])('accepts %s %s %s', (...flags) => {
  expect(parse(...flags)).toMatchObject({ settleMs: 1000, confirmMs: 2000, faults: ['lose', 'refuse'] });
});
