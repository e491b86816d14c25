import { renameSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { VirtualClock } from '../../../base/clock.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { advanceSeconds, settled } from '../../../client/testing/virtual-time.ts';
import { followHostsFile } from './hosts-file.ts';

test('names are kept while their file is missing', async () => {
  const directory = temporaryDirectory('hosts-');
  const file = path.join(directory, 'hosts');
  const clock = new VirtualClock(0);
  const stop = new AbortController();
  const tables: string[] = [];
  const table = {
    replace: (rows: readonly { readonly names: readonly string[] }[]): void =>
      void tables.push(rows.flatMap(({ names }) => names).join()),
  };
  writeFileSync(file, '192.0.2.1 printer\n');
  const following = followHostsFile(table, { file, everyMs: 5000 }, { clock, signal: stop.signal });
  await settled();
  renameSync(file, `${file}.old`);
  await advanceSeconds(clock, 10);
  expect(tables).toEqual(['printer']);
  writeFileSync(file, '192.0.2.1 scanner\n');
  await advanceSeconds(clock, 5);
  expect(tables).toEqual(['printer', 'scanner']);
  stop.abort();
  await following;
});
