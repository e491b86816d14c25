import { budgetFault, readBudget } from '../../bench/costs/budget.ts';
import { QuietClock } from '../../bench/costs/scenes/quiet-clock.ts';

test('each accepted increase names an operation of the release, and has a reason', () => {
  const { release, accepted } = readBudget();
  const invalid = Object.entries(accepted).filter(([title, { reason }]) => !(title in release) || !reason);
  expect(invalid).toEqual([]);
});

test('an operation may exceed the release by 5%, or by its accepted factor', () => {
  const budget = { release: { get: 100, put: 100 }, accepted: { put: { factor: 1.5, reason: 'two writes' } } };
  expect([budgetFault(budget, 'get', 105), budgetFault(budget, 'put', 150)]).toEqual([undefined, undefined]);
  expect(budgetFault(budget, 'get', 106)).toContain('1.06 times');
  expect(budgetFault(budget, 'put', 151)).toContain('at most 1.5');
});

test('short timers fire during a slow measurement, and periodic ones do not', () => {
  jest.useFakeTimers();
  const fired: number[] = [];
  for (const delayMs of [5, 1000, 10_000]) new QuietClock().after(delayMs, () => fired.push(delayMs));
  jest.advanceTimersByTime(120_000);
  jest.useRealTimers();
  expect(fired).toEqual([5]);
});
