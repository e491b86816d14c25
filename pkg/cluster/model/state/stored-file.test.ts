import { mkdirSync, rmSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { forwarderFiles, sandboxFiles, stateFiles } from './layout.ts';
import { StoredFile } from './stored-file.ts';
import { checkContents, recordContents } from './tree-contents.ts';

let directory = '';
beforeEach(() => void (directory = temporaryDirectory('stored-file-')));

const files = [stateFiles, sandboxFiles, forwarderFiles]
  .flatMap((table) => Object.values(table))
  .filter((file) => file instanceof StoredFile) as StoredFile<unknown>[];
const jsonFiles = files.filter(({ name }) => name.endsWith('.json'));
const damages = ['', '\0\0\0\0', '{"version": 1, "spec": {"dri', 'null', '{}', '[null]', '7'];

test.each(jsonFiles.map((file) => [file.name, file] as const))(
  'a damaged %s counts as missing, or is named with a fix',
  (_, file) => {
    for (const text of damages) {
      writeFileSync(file.pathIn(directory), text);
      expect(file.readUnlessDamaged(directory)).toBeUndefined();
      try {
        file.read(directory);
      } catch (err) {
        expect(err).toMatchObject({
          code: 'bad-file',
          message: expect.stringContaining(file.pathIn(directory)) as string,
        });
      }
    }
  },
);

test('a file that has the value already is not written again', async () => {
  const inode = (): number => statSync(sandboxFiles.hostPort.pathIn(directory)).ino;
  await sandboxFiles.hostPort.write(directory, 7443);
  const first = inode();
  await sandboxFiles.hostPort.write(directory, 7443);
  expect([inode(), sandboxFiles.hostPort.read(directory)]).toEqual([first, 7443]);
});

test.each([
  ['intact', () => writeFileSync(path.join(directory, 'added'), '')],
  ['damaged', () => rmSync(path.join(directory, 'usr/a file'))],
  ['damaged', () => truncateSync(path.join(directory, 'usr/a file'))],
  ['damaged', () => rmSync(path.join(directory, 'empty'), { recursive: true })],
  ['unknown', () => truncateSync(path.join(directory, '.coxswain-contents'))],
])('a cached tree is %s after change %#', async (state, change) => {
  for (const name of ['usr', 'empty']) mkdirSync(path.join(directory, name));
  writeFileSync(path.join(directory, 'usr/a file'), 'text');
  await recordContents(directory);
  change();
  expect(await checkContents(directory)).toBe(state);
});
