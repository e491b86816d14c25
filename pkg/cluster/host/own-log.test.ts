import { closeSync, existsSync, openSync, readFileSync, statSync, writeSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { until } from '../../base/testing/until.ts';
import { logBytesMax, logRotation } from './own-log.ts';

test('the end of a large log moves to a second file each time, and the writer continues in the first', async () => {
  const file = path.join(temporaryDirectory('own-log-'), 'forward.log');
  const output = openSync(file, 'a');
  const clock = new VirtualClock();
  const stop = new AbortController();
  const running = logRotation(file, clock, silentLogger).run(stop.signal);
  expect(existsSync(`${file}.1`)).toBe(false);
  for (const lastLine of ['first\n', 'second\n']) {
    writeSync(output, Buffer.alloc(logBytesMax, 'x'));
    writeSync(output, lastLine);
    await until('the rotation', () => {
      clock.advance(60_000);
      return statSync(file).size === 0;
    });
    const previous = readFileSync(`${file}.1`, 'utf8');
    expect(previous.length).toBe(logBytesMax);
    expect(previous.endsWith(lastLine)).toBe(true);
  }
  writeSync(output, 'next\n');
  expect(readFileSync(file, 'utf8')).toBe('next\n');
  stop.abort();
  await running;
  closeSync(output);
});
