import { existsSync, readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { runDuringTest } from '../../base/testing/service-rig.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { settled } from '../../client/testing/virtual-time.ts';
import { SignalWatch } from './signal-watch.ts';

test.each([
  [0, []],
  [2, [[true]]],
])('holds an inhibitor file until it stops or has handled SIGPWR, with %i signals', async (count, changes) => {
  const directory = path.join(temporaryDirectory('run-'), 'run/inhibitors');
  const onChange = jest.fn().mockResolvedValue(undefined);
  const stop = runDuringTest({ run: (signal) => new SignalWatch(directory).watch(0, onChange, { signal }) });
  await settled();
  expect(readFileSync(`${directory}/kubelet`, 'utf8')).toBe(`${process.pid}\n`);
  for (let sent = 0; sent < count; sent++) process.emit('SIGPWR');
  await settled();
  expect(existsSync(`${directory}/kubelet`)).toBe(count === 0);
  await stop();
  process.emit('SIGPWR');
  expect(onChange.mock.calls).toEqual(changes);
  expect(readdirSync(directory)).toEqual([]);
});
