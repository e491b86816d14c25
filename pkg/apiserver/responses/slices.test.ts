import { sliceStepsMax, spend, withinWork, WorkLimitError, type Sliced } from '../../base/work.ts';
import { heavyLoad, inSlices } from './slices.ts';

function* work(name: string, steps: number, log: string[]): Sliced<void> {
  for (let part = 0; part < 3; part++) {
    spend(steps);
    log.push(name);
    yield;
  }
}

test('an ordinary request does not pause, and a heavy one lets the event loop turn', async () => {
  for (const [steps, wanted] of [
    [10, 'aaa'],
    [sliceStepsMax, 'a.aa'],
  ] as const) {
    const log: string[] = [];
    const other = setImmediate(() => log.push('.'));
    await inSlices({}, work('a', steps, log));
    clearImmediate(other);
    expect(log.join('')).toBe(wanted);
  }
});

test('heavy requests run one after the other', async () => {
  const log: string[] = [];
  await Promise.all(['a', 'b'].map((name) => inSlices(heavyLoad(), work(name, 1, log))));
  expect(log.join('')).toBe('aaabbb');
});

test('work ends at its limit, also if it catches the error', async () => {
  await expect(inSlices({}, work('a', sliceStepsMax + 1, []))).rejects.toThrow(WorkLimitError);
  expect(() => withinWork(() => expect(() => spend(Infinity)).toThrow())).toThrow(WorkLimitError);
  expect(() => spend(2 * sliceStepsMax)).not.toThrow();
});

test('a cancelled request stops at its next pause', async () => {
  const log: string[] = [];
  const cancellation = { aborted: true, signal: AbortSignal.abort(new Error('gone')) };
  await expect(inSlices({ cancellation }, work('a', sliceStepsMax, log))).rejects.toThrow('gone');
  expect(log).toEqual(['a']);
});
