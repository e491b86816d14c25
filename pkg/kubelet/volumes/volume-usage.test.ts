import { tmpdir } from 'node:os';
import { VirtualClock } from '../../base/clock.ts';
import { type FileSystemUsage, type MountedClaim, VolumeUsage } from './volume-usage.ts';

const figures: FileSystemUsage = {
  capacityBytes: 100,
  availableBytes: 60,
  usedBytes: 40,
  inodes: 10,
  inodesFree: 7,
  inodesUsed: 3,
};
const claim = (name: string, directory = `/${name}`): MountedClaim => ({
  uid: 'u',
  namespace: 'shop',
  claim: name,
  volume: 'v',
  directory,
});

test('a file system is measured once per period, and a hanging one delays the response once by a second', async () => {
  const clock = new VirtualClock();
  const measured: string[] = [];
  const usage = new VolumeUsage(clock, 60_000, async (directory) => {
    measured.push(directory);
    return directory === '/away' ? new Promise(() => undefined) : Promise.resolve(figures);
  });
  expect(await usage.of([claim('data')])).toEqual([{ ...claim('data'), ...figures }]);
  await usage.of([claim('data')]);
  expect(measured).toEqual(['/data']);
  await clock.advanceAsync(60_000);
  let found: readonly object[] | undefined;
  void usage.of([claim('data'), claim('away')]).then((rows) => {
    found = rows;
  });
  await clock.advanceAsync(999);
  expect(found).toBeUndefined();
  await clock.advanceAsync(1);
  expect(found).toEqual([{ ...claim('data'), ...figures }]);
  expect(measured).toEqual(['/data', '/data', '/away']);
});

test('measures a real directory, and returns nothing for a missing one or a device', async () => {
  const usage = new VolumeUsage(new VirtualClock(), 60_000);
  const [row, ...others] = await usage.of([claim('data', tmpdir()), claim('gone'), claim('block', '/dev/null')]);
  expect(others).toEqual([]);
  expect(row?.claim).toBe('data');
  expect(row?.capacityBytes).toBeGreaterThanOrEqual((row?.usedBytes ?? 0) + (row?.availableBytes ?? 0));
  expect(row?.capacityBytes).toBeGreaterThan(0);
});

test('a volume that cannot be measured is not tried again within the period', async () => {
  const measure = jest.fn(async () => Promise.reject(new Error('the driver is down')));
  const usage = new VolumeUsage(new VirtualClock(), 60_000, measure);
  expect([await usage.of([claim('data')]), await usage.of([claim('data')])]).toEqual([[], []]);
  expect(measure).toHaveBeenCalledTimes(1);
});
