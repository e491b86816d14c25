import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../clock.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { until } from '../testing/until.ts';
import { watchPath } from './watch-path.ts';

test('a directory is polled only while it is missing', async () => {
  const directory = path.join(temporaryDirectory('watch-'), 'watched');
  const clock = new VirtualClock();
  const listener = jest.fn();
  const expectCallAfter = async (change: () => void): Promise<void> => {
    listener.mockClear();
    change();
    await until('the listener', () => listener.mock.calls.length > 0);
  };
  const stop = watchPath(directory, { clock, fallbackMs: 100, names: ['file'] }, listener);
  try {
    mkdirSync(directory);
    await expectCallAfter(() => clock.advance(100));
    await expectCallAfter(() => rmSync(directory, { recursive: true }));
    mkdirSync(directory);
    await expectCallAfter(() => clock.advance(100));
    clock.advance(1000);
    expect(listener).toHaveBeenCalledTimes(1);
    await expectCallAfter(() => writeFileSync(path.join(directory, 'file'), ''));
  } finally {
    stop();
  }
});
