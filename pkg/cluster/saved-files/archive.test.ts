import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { listArchive, readMember } from './archive.ts';

const test = testWith(linux);

const folder = temporaryDirectory('archive-');
const file = path.join(folder, 'a.tar');
beforeAll(() => {
  mkdirSync(path.join(folder, 'images'));
  writeFileSync(path.join(folder, 'manifest.json'), 'text');
  writeFileSync(path.join(folder, 'images/one'), 'x'.repeat(600));
  execFileSync('tar', ['-C', folder, '--format=gnu', '-cf', file, 'manifest.json', 'images']);
});

test('members are found by their headers', async () => {
  const members = await listArchive(file);
  expect(members.map(({ name, bytes }) => [name, bytes])).toEqual([
    ['manifest.json', 4],
    ['images/', 0],
    ['images/one', 600],
  ]);
  expect(await readMember(file, { name: '', offset: 512, bytes: 4 })).toBe('text');
});

test('a truncated file, or one that is not an archive, is rejected', async () => {
  const other = path.join(folder, 'other');
  for (const length of [1100, 2100, 2500]) {
    writeFileSync(other, readFileSync(file).subarray(0, length));
    await expect(listArchive(other)).rejects.toThrow('is truncated');
  }
  for (const text of ['', 'kind: Pod\n', 'x'.repeat(2000)]) {
    writeFileSync(other, text);
    await expect(listArchive(other)).rejects.toThrow(/is truncated|invalid tar header/);
  }
  await expect(listArchive(path.join(folder, 'absent'))).rejects.toThrow('cannot be read');
});
