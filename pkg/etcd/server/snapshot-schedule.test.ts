import type { Entry } from '../raft/types.ts';
import { SnapshotSchedule } from './snapshot-schedule.ts';

const limits = { snapshotCount: 100, catchUpEntries: 20 };

function entry(index: number, bytes = 10): Entry {
  return { index, term: 1, type: 'normal', data: Buffer.alloc(bytes) };
}
function contents(puts: number, storedCount: number): Parameters<SnapshotSchedule['isDue']>[0] {
  return { counts: { puts, putBytes: 0, deletes: 0, ranges: 0, txns: 0, compacted: 0 }, storedCount };
}
function apply(schedule: SnapshotSchedule, from: number, to: number, bytes?: number): number[] {
  const released: number[] = [];
  for (let index = from; index <= to; index++) {
    const upTo = schedule.applied(entry(index, bytes));
    if (upTo > 0) released.push(upTo);
  }
  return released;
}

describe('a snapshot is due', () => {
  test('after snapshotCount entries, in a small store', () => {
    const schedule = new SnapshotSchedule(limits, 7);
    apply(schedule, 8, 106);
    expect(schedule.isDue(contents(99, 99))).toBe(false);
    apply(schedule, 107, 107);
    expect(schedule.isDue(contents(100, 100))).toBe(true);
    schedule.saved(107, contents(100, 100));
    apply(schedule, 108, 206);
    expect(schedule.isDue(contents(199, 199))).toBe(false);
  });
  test('later in a large store, by the changes in the log rather than its entries', () => {
    const schedule = new SnapshotSchedule(limits, 0);
    apply(schedule, 1, 100);
    expect(schedule.isDue(contents(100, 4000))).toBe(false);
    expect(schedule.isDue(contents(2000, 4000))).toBe(true);
    schedule.saved(100, contents(2000, 4000));
    apply(schedule, 101, 200);
    expect(schedule.isDue(contents(2100, 4100))).toBe(false);
    // Entries that change nothing have to be replayed too.
    apply(schedule, 201, 2150);
    expect(schedule.isDue(contents(2100, 4100))).toBe(true);
  });
});

describe('the log in memory', () => {
  test('keeps catchUpEntries every snapshotCount entries', () => {
    expect(apply(new SnapshotSchedule(limits, 0), 1, 300)).toEqual([80, 180, 280]);
  });
  test('keeps at least the entry that is being applied', () => {
    expect(apply(new SnapshotSchedule({ ...limits, catchUpEntries: 0 }, 0), 1, 100)).toEqual([99]);
  });
  test('keeps two sections of large entries', () => {
    const mib = 1024 * 1024;
    const schedule = new SnapshotSchedule({ snapshotCount: 10_000, catchUpEntries: 5000 }, 0);
    expect(apply(schedule, 1, 32, mib)).toEqual([8, 16, 24]);
  });
});
