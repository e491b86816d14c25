import { readdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { plainConf, type SnapshotMark } from '../raft/types.ts';
import { NodeFileSystem } from '../wal/node-file-system.ts';
import { DatabaseFormat } from './database-format.ts';
import { SnapshotDirectory, snapshotName } from './snapshot-directory.ts';

describe('purging snapshots', () => {
  const directory = temporaryDirectory('snapshots-');
  const markAt = (index: number): SnapshotMark => ({ index, term: 1, conf: plainConf([1n]) });
  const names = (...indexes: readonly number[]): string[] => indexes.map((index) => snapshotName(markAt(index)));

  test('keeps the newest two of the log, whatever other members have sent', () => {
    const snapshots = new SnapshotDirectory({
      directory,
      format: new DatabaseFormat(() => Promise.resolve()),
      files: new NodeFileSystem(),
      logger: silentLogger,
    });
    for (const name of names(10, 20, 25, 30, 1000, 1001)) writeFileSync(path.join(directory, name), 'x');
    const recorded = [10, 20, 30].map(markAt);
    expect(snapshots.purge(recorded)).toBe(20);
    // Snapshots after 30 may not be recorded in the log yet. They are removed when the next one is recorded.
    expect(readdirSync(directory).sort()).toEqual(names(20, 30, 1000, 1001));
    expect(snapshots.purge([...recorded, markAt(1001)])).toBe(30);
    expect(readdirSync(directory).sort()).toEqual(names(30, 1001));
    expect(snapshots.purge([])).toBe(0);
    expect(readdirSync(directory)).toHaveLength(2);
  });
});
