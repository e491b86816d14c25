import { ignoresSignal } from './ignores-signal.ts';

test.each([
  ['has just begun to sleep', 'S', 'hrtimer_nanosleep', true],
  ['has just been woken in sigtimedwait', 'R', 'do_sigtimedwait', false],
  ['keeps running', 'R', '0', true],
  ['sleeps in an unknown call', 'S', '0', false],
])('a first process without a handler is on a run queue, and %s', async (_, state, laterCall, isIgnored) => {
  const status = `State:\t${state}\nNSpid:\t42\t1\nSigBlk:\t0\nSigIgn:\t0\nSigCgt:\t0\n`;
  const firstCalls = ['0', '0'];
  const readText = async (file: string) => (file.endsWith('status') ? status : (firstCalls.shift() ?? laterCall));
  expect(await ignoresSignal(42, 15, readText)).toBe(isIgnored);
});
