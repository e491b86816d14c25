import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { linkDuplicates } from './link-duplicates.ts';

const directory = temporaryDirectory('link-duplicates-');
const at = (name: string): string => path.join(directory, name);

test('only files with the same content and mode become links to one file', async () => {
  const files = [
    ['rootfs/lib', 'a', 0o600],
    ['layers/1/same', 'a', 0o600],
    ['layers/1/executable', 'a', 0o700],
    ['layers/1/other', 'b', 0o600],
    ['layers/2/other', 'b', 0o600],
  ] as const;
  for (const [name, letter, mode] of files) {
    mkdirSync(path.dirname(at(name)), { recursive: true });
    writeFileSync(at(name), letter.repeat(100_000), { mode });
  }
  await linkDuplicates(at('layers'), [at('rootfs'), at('missing')]);
  expect(files.map(([name]) => statSync(at(name)).nlink)).toEqual([2, 2, 1, 2, 2]);
  expect(files.map(([name]) => readFileSync(at(name), 'utf8')[0]).join('')).toBe('aaabb');
});
