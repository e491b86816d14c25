import fs from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { LogWriter } from './log-writer.ts';
import { NodeFileSystem } from './node-file-system.ts';

test.each([true, false])('syncs: %s controls whether the log and its directory are synced', async (syncs) => {
  const directory = temporaryDirectory('no-fsync-');
  const file = path.join(directory, 'log');
  fs.writeFileSync(file, 'old');
  const [write, fsync] = [jest.spyOn(LogWriter.prototype, 'write'), jest.spyOn(fs, 'fsyncSync')];
  const files = new NodeFileSystem(() => true, { syncs });
  const log = files.openLog(file);
  await log.write(Buffer.from('new'), 0, true);
  files.syncDirectory(directory);
  const synced = [write.mock.calls[0]?.[3], fsync.mock.calls.length > 0];
  jest.restoreAllMocks();
  log.close();
  await files.close();
  expect([fs.readFileSync(file, 'utf8'), ...synced]).toEqual(['new', syncs, syncs]);
});
