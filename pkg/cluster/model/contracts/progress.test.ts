import { formatAdvice } from '../../../base/advice.ts';
import { Progress } from './progress.ts';

beforeEach(() => void jest.useFakeTimers());
afterEach(() => void jest.useRealTimers());

test('without a terminal, a logged phase prints its status only while it is slow, and repeats it rarely', async () => {
  const lines: string[] = [];
  const progress = new Progress(
    (text) => lines.push(formatAdvice(text).trim().replace(/ +/g, ' ')),
    () => 0,
  );
  await progress.loggedPhase('quick', async (detail) => detail('reading'));
  await progress.loggedPhase('slow', async (detail) => {
    detail('reading');
    jest.advanceTimersByTime(2_000);
    detail('unpacking');
    jest.advanceTimersByTime(12_000);
  });
  jest.advanceTimersByTime(60_000);
  expect(lines).toEqual([
    'ok quick 0.0 s',
    '.. slow: reading',
    '.. slow: unpacking',
    '.. slow: unpacking',
    'ok slow 0.0 s',
  ]);
});
