import { ContainerLog } from './container-log.ts';
import { logCharsMax } from './limits.ts';

test.each(['\n', ''])('limits the size of a log with long lines (line ending %j)', (end) => {
  const log = new ContainerLog();
  for (let line = 0; line < 100; line++) log.write(`${'x'.repeat(100_000)}${line}${end}`, 'stdout', 0);
  log.end(0);
  const record = log.tail(Infinity, Infinity);
  expect(record.length).toBeLessThanOrEqual(logCharsMax * 1.1);
  expect(record.trimEnd().slice(-3)).toBe('x99');
});
