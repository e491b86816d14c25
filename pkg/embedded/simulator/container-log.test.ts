import { ContainerLog } from './container-log.ts';
import { logCharsMax } from './limits.ts';

test.each(['\n', ''])('a log of long lines is limited by size (line end %j)', (end) => {
  const log = new ContainerLog();
  for (let line = 0; line < 100; line++) log.write(`${'x'.repeat(100_000)}${line}${end}`, 'stdout', 0);
  log.end(0);
  const kept = log.tail(Infinity, Infinity);
  expect(kept.length).toBeLessThanOrEqual(logCharsMax * 1.1);
  expect(kept.trimEnd().slice(-3)).toBe('x99');
});
