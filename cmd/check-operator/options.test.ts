import { parseOptions } from '../../pkg/base/options.ts';
import { checkOperatorOptions, checkOptionsOf, replayArguments } from './options.ts';

const parse = (...flags: readonly string[]) =>
  checkOptionsOf(parseOptions(checkOperatorOptions, ['--steps=steps', ...flags, '--', 'operator']));

test('reads the times and the faults', () => {
  const flags = ['--settle-time=1s', '--confirm-time=2s', '--faults=lose,refuse'];
  expect(parse(...flags)).toMatchObject({ settleMs: 1000, confirmMs: 2000, faults: ['lose', 'refuse'] });
});

describe('the command line', () => {
  const read = (line: string) =>
    checkOptionsOf(parseOptions(checkOperatorOptions, ['--steps=steps', ...line.split(' ')]));

  test.each([
    ['--faults=none --nodes=0 -j 1', { faults: [], nodes: 0, jobs: 1, confirmMs: 65_000 }],
    ['--settle-time=1s', { confirmMs: 13_000 }],
    ['--settle-time=1m', { confirmMs: 120_000 }],
    ['--upgrade-from=old --install=new', { upgradeFrom: { command: ['sh', '-c', 'old'], install: ['new'] } }],
    ['--upgrade-from=old --install-old=v1', { upgradeFrom: { install: ['v1'] } }],
  ])('accepts %s', (flags, expected) => {
    expect(read(`${flags} -- operator`)).toMatchObject(expected);
  });

  test.each([
    ['--', "missing the operator's command"],
    ['--faults=fire -- operator', '"fire" must be one of'],
    ['--install-old=v1 -- operator', 'needs --upgrade-from'],
    ['--upgrade-from= -- operator', "must be the old release's command"],
    ['--upgrade-from=old --faults=all -- operator', 'injects no faults'],
    ['--skip-install=/name -- operator', 'must be KIND[/NAME]'],
    ['--jobs=0 -- operator', '--jobs must be positive'],
  ])('rejects %s', (line, message) => {
    expect(() => read(line)).toThrow(message);
  });

  test.each([
    ['--faults all --steps s -ojson -- run', 'plan', '--only plan'],
    ['--only=a --steps s run', undefined, '--faults none'],
  ])('%s is rewritten to repeat one run', (line, plan, selection) => {
    expect(replayArguments(line.split(' '), ['run'], plan).join(' ')).toBe(
      `coxswain check-operator --steps s ${selection} -- run`,
    );
  });
});
