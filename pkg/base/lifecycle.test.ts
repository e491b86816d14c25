import { setImmediate as nextTurn } from 'node:timers/promises';
import { startAfter } from './lifecycle.ts';
import { aborted } from './signals.ts';

function delayedService() {
  const [run, stop, condition] = [jest.fn(aborted), new AbortController(), new AbortController()];
  return { run, stop, condition, done: startAfter(aborted(condition.signal), { name: 'late', run }).run(stop.signal) };
}

test('a delayed service starts when its condition is met, and runs until it is stopped', async () => {
  const { run, stop, condition, done } = delayedService();
  await nextTurn();
  expect(run).not.toHaveBeenCalled();
  condition.abort();
  await nextTurn();
  expect(run).toHaveBeenCalledWith(stop.signal);
  stop.abort();
  await done;
});

test('a delayed service that is stopped first never starts', async () => {
  const { run, stop, done } = delayedService();
  stop.abort();
  await done;
  expect(run).not.toHaveBeenCalled();
});
