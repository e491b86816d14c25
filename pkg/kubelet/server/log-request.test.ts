import type { Pod } from '../../generated/types/core-v1.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { chooseLog } from './log-request.ts';

const cache = { get: () => ({ containers: [] }) } as unknown as RuntimeCache;
const terminated = { exitCode: 0, containerID: 'containerd://a' };
const logOf = (status: object, previous: boolean): string => {
  const pod = {
    metadata: { namespace: 'n', name: 'p', uid: 'u' },
    spec: { containers: [{ name: 'c' }] },
    status: { containerStatuses: [{ name: 'c', restartCount: 2, ...status }] },
  };
  return chooseLog(pod as unknown as Pod, 'c', previous, { cache, logsDir: '/logs' }).file;
};

test('finds the log of a terminated container that the runtime no longer has', () => {
  expect(logOf({ state: { terminated } }, false)).toBe('/logs/n_p_u/c/2.log');
  expect(logOf({ state: { terminated }, lastState: { terminated } }, true)).toBe('/logs/n_p_u/c/1.log');
  expect(() => logOf({ state: { terminated } }, true)).toThrow('previous terminated container');
  expect(() => logOf({ state: { terminated: { exitCode: 137 } } }, false)).toThrow('is terminated');
  expect(() => logOf({ state: { waiting: {} } }, false)).toThrow('is waiting to start');
});
