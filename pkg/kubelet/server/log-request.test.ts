import { mkdirSync, writeFileSync } from 'node:fs';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { chooseLog } from './log-request.ts';

const cache = { get: () => ({ containers: [] }) } as unknown as RuntimeCache;
const logsDir = temporaryDirectory('pod-logs-');
const terminated = { exitCode: 0, containerID: 'containerd://a' };
const logOf = (status: object, previous: boolean): string => {
  const pod = {
    metadata: { namespace: 'n', name: 'p', uid: 'u' },
    spec: { containers: [{ name: 'c' }] },
    status: { containerStatuses: [{ name: 'c', restartCount: 2, ...status }] },
  };
  return chooseLog(pod as unknown as Pod, 'c', previous, { cache, logsDir }).file;
};

test('finds the log of a terminated container that the runtime no longer has', () => {
  expect(logOf({ state: { terminated } }, false)).toBe(`${logsDir}/n_p_u/c/2.log`);
  expect(() => logOf({ state: { terminated }, lastState: { terminated } }, true)).toThrow('previous terminated');
  mkdirSync(`${logsDir}/n_p_u/c`, { recursive: true });
  writeFileSync(`${logsDir}/n_p_u/c/1.log`, '');
  expect(logOf({ state: { terminated }, lastState: { terminated } }, true)).toBe(`${logsDir}/n_p_u/c/1.log`);
  expect(() => logOf({ state: { terminated } }, true)).toThrow('previous terminated container');
  expect(() => logOf({ state: { terminated: { exitCode: 137 } } }, false)).toThrow('is terminated');
  expect(() => logOf({ state: { waiting: {} } }, false)).toThrow('is waiting to start');
});

test.each([
  [{ name: 'other' }, 'is not available'],
  [{ state: { waiting: { reason: 'ErrImagePull' } } }, "is waiting to start: image can't be pulled"],
  [{ state: { waiting: { reason: 'ImagePullBackOff' } } }, 'is waiting to start: trying and failing to pull image'],
  [{ state: { waiting: { reason: 'PodInitializing' } } }, 'is waiting to start: PodInitializing'],
  [{ state: { waiting: {} }, lastState: { terminated: { exitCode: 137 } } }, 'is terminated'],
])('explains why a container with the status %j has no log', (status, message) => {
  expect(() => logOf(status, false)).toThrow(`container "c" in pod "p" ${message}`);
});
