import { linkSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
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
  await linkDuplicates([at('layers')], [at('rootfs'), at('missing')]);
  expect(files.map(([name]) => statSync(at(name)).nlink)).toEqual([2, 2, 1, 2, 2]);
  expect(files.map(([name]) => readFileSync(at(name), 'utf8')[0]).join('')).toBe('aaabb');
});

test('files that are links to each other all become links to the original, and no temporary name remains', async () => {
  for (const name of ['installed', 'commands', 'snapshot']) mkdirSync(at(name));
  for (const name of ['installed/shared', 'commands/shared']) writeFileSync(at(name), 'a'.repeat(100_000));
  writeFileSync(at('commands/own'), 'b'.repeat(100_000));
  for (const name of ['shared', 'own']) linkSync(at(`commands/${name}`), at(`snapshot/${name}`));
  await linkDuplicates([at('commands'), at('snapshot')], [at('installed/shared')]);
  expect(['shared', 'own'].map((name) => statSync(at(`snapshot/${name}`)).nlink)).toEqual([3, 2]);
  expect(readdirSync(at('snapshot')).sort()).toEqual(['own', 'shared']);
});
