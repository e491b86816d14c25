import { aborted } from '../../base/signals.ts';
import { runDuringTest, VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { webPod } from '../testing/web-pod.ts';
import { lastShutdown, ShutdownManager, type ShutdownManagerDeps, type ShutdownWatch } from './shutdown-manager.ts';

function startManager(overrides: Partial<ShutdownManagerDeps> = {}) {
  const watch = jest.fn<Promise<void>, Parameters<ShutdownWatch['watch']>>(
    async (_delayMs, _onChange, { signal }) => void (await aborted(signal)),
  );
  const deps = {
    ...new VirtualDependencies(),
    events: { node: jest.fn() },
    nodeName: 'w1',
    rootDir: temporaryDirectory('shutdown-'),
    steps: [
      { priority: 0, graceSeconds: 20 },
      { priority: 1000, graceSeconds: 10 },
    ],
    hostInfo: { watch },
    pods: () => [webPod()],
    end: jest.fn(),
    hasEnded: () => true,
    isReported: () => true,
    state: { isShuttingDown: false },
    onChange: jest.fn(),
    onCancelled: jest.fn(),
  };
  runDuringTest(new ShutdownManager(stub({ ...deps, ...overrides })));
  return { ...deps, watch, announce: async (begins: boolean) => watch.mock.calls[0]?.[1](begins) };
}

test.each<[string, Partial<ShutdownManagerDeps>, number]>([
  ['have ended', {}, 0],
  ['cannot be reported', { isReported: () => false }, 2],
  ['do not end', { hasEnded: () => false, isReported: () => false }, 20],
])('limits and records the wait for pods that %s', async (_, overrides, seconds) => {
  const { clock, announce, rootDir, watch, end } = startManager(overrides);
  const start = clock.nowMs() / 1000;
  await Promise.all([announce(true), advanceSeconds(clock, 30)]);
  expect(watch.mock.calls[0]?.[0]).toBe(30_000);
  expect(end.mock.calls).toMatchObject([['u', { isDisruption: true, graceSecondsMax: 20 }]]);
  expect(await lastShutdown(rootDir)).toEqual({ start, end: start + seconds });
});

test('reports each shutdown and each cancellation once', async () => {
  const { announce, events, onChange, onCancelled } = startManager();
  for (const begins of [false, true, false, true, false]) await announce(begins);
  expect(events.node).toHaveBeenCalledTimes(4);
  expect(onChange).toHaveBeenCalledTimes(4);
  expect(onCancelled.mock.calls).toEqual([[['u']], [['u']]]);
});

test('keeps trying to watch for shutdowns, and warns only once', async () => {
  const watch = jest.fn().mockRejectedValue(new Error('no bus'));
  const { clock, logged } = startManager({ hostInfo: { watch } });
  await advanceSeconds(clock, 25);
  expect(watch).toHaveBeenCalledTimes(3);
  expect(logged).toEqual(['graceful node shutdown is unavailable']);
});
