import fs, { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { setImmediate as turn } from 'node:timers/promises';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { lockHolder, withClusterLock } from './cluster-lock.ts';

let directory = '';
beforeEach(() => void (directory = temporaryDirectory('cluster-lock-')));

test('holders acquire the lock one at a time, and a failure releases it', async () => {
  const events: string[] = [];
  const work = async (): Promise<void> => {
    events.push('begin');
    await turn();
    events.push('end');
    throw new Error('failed');
  };
  await Promise.allSettled([1, 2, 3].map(() => withClusterLock(directory, () => undefined, work)));
  expect(events).toEqual(['begin', 'end', 'begin', 'end', 'begin', 'end']);
  expect(readdirSync(directory)).toEqual([]);
});

test('the lock of a killed process is ignored, even if its pid has been reused', async () => {
  writeFileSync(path.join(directory, `.coxswain-lock-${process.pid}-earlierboot1-0`), '');
  expect(lockHolder(directory)).toBeUndefined();
  const holder = await withClusterLock(
    directory,
    () => undefined,
    () => Promise.resolve(lockHolder(directory)),
  );
  expect([holder, readdirSync(directory)]).toEqual([process.pid, []]);
});

test('a command runs on a disk that has no room for its lock', async () => {
  const write = jest.spyOn(fs, 'writeFileSync').mockImplementation(() => {
    throw new Error('ENOSPC: no space left on device');
  });
  const result = withClusterLock(
    directory,
    () => undefined,
    () => Promise.resolve('ran'),
  );
  await expect(result.finally(() => write.mockRestore())).resolves.toBe('ran');
});

test('shared holders run together, and exclude the others', async () => {
  const events: string[] = [];
  const quiet = (): void => undefined;
  let exclusive = Promise.resolve();
  const holdShared = (work: () => Promise<void>): Promise<void> =>
    withClusterLock(directory, quiet, work, { isShared: true });
  await holdShared(async () => {
    await holdShared(async () => void events.push('second shared holder'));
    await new Promise((resolve) => {
      exclusive = withClusterLock(directory, resolve, async () => void events.push('exclusive holder'));
    });
    events.push('first shared holder');
  });
  await exclusive;
  expect(events).toEqual(['second shared holder', 'first shared holder', 'exclusive holder']);
});
