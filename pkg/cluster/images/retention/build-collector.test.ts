import { VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import type { BuildCollectorOptions } from './build-collector.ts';

const collectBuilds = jest.fn();
const readReplacedBuilds = jest.fn();
jest.doMock('./replaced-builds.ts', () => ({ collectBuilds, readReplacedBuilds }));

test('replaced builds are collected less and less often, until a container of one ends', async () => {
  const { BuildCollector } = await import('./build-collector.ts');
  const clock = new VirtualClock();
  const stopping = new AbortController();
  const running = new Set(['old']);
  const close = jest.fn();
  const node = {
    runningImages: async () => running,
    images: jest.fn(),
    removeBuild: jest.fn(),
    [Symbol.dispose]: close,
  };
  const options: BuildCollectorOptions = {
    places: { layout: '', saved: '', replaced: '', checkpoints: '', pushed: '', nodes: '' },
    connect: jest.fn(() => [node]),
    listUsers: async () => [],
  };
  const seconds: number[] = [];
  collectBuilds.mockImplementation(() => {
    seconds.push(clock.nowMs() / 1000);
    if (seconds.length === 1) throw new Error('the runtime is not ready');
  });
  readReplacedBuilds.mockReturnValueOnce([]).mockReturnValue([{ id: 'old', digestNames: [] }]);
  const done = new BuildCollector(options, { clock, logger: silentLogger }).run(stopping.signal);

  await clock.advanceAsync(131_000);
  expect(seconds).toEqual([2, 4, 8, 16, 32, 64, 124]);
  running.clear();
  await clock.advanceAsync(8_000);
  expect(seconds.slice(7)).toEqual([132, 134, 138]);
  stopping.abort();
  await done;
  expect(options.connect).toHaveBeenCalledTimes(close.mock.calls.length);
});
