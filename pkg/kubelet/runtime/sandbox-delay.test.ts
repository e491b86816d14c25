import { stub } from '../../base/testing/stub.ts';
import { sandboxDelayMs } from './sandbox-delay.ts';

test.each([
  [0, 0, 0],
  [1, 100, 400],
  [3, 100, 1900],
  [3, 5000, 0],
  [20, 0, 12_500],
  [1, -60_000, 0],
])('the sandbox of attempt %i at the age of %i ms is replaced after %i ms', (attempt, ageMs, delayMs) => {
  const sandboxes = [{ metadata: { attempt }, createdAtNs: 100_000 * 1e6 }];
  expect(sandboxDelayMs(stub({ sandboxes }), 100_000 + ageMs)).toBe(delayMs);
});
