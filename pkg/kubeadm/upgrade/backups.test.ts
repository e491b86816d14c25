import { VirtualClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { stub } from '../../base/testing/stub.ts';
import { backUpEtcd } from './backups.ts';

test.each([
  ['ENOENT', 5],
  ['ENOSPC', 1],
])('a backup that fails with %s is tried %i times, and leaves no partial copy', async (code, attempts) => {
  const clock = new VirtualClock();
  const files = {
    exists: (file: string) => file === '/data',
    copyDirectory: jest.fn().mockRejectedValue(Object.assign(new Error(code), { code })),
    remove: jest.fn(),
  };
  const failure = backUpEtcd(stub({ data: { hostPath: '/data' } }), stub({ files, clock, printLine: jest.fn() })).catch(
    errorMessage,
  );
  await clock.advanceAsync(2000);
  expect(await failure).toContain('failed to back up etcd data');
  expect(files.copyDirectory).toHaveBeenCalledTimes(attempts);
  expect(files.remove).toHaveBeenCalledTimes(attempts);
});
