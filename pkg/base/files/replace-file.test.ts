import * as fs from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { setDisposable } from './disposable-files.ts';
import { isTemporaryName, replaceFile, replaceFileSync } from './replace-file.ts';

let directory: string;
let file: string;
beforeEach(() => {
  directory = temporaryDirectory('replace-file-');
  file = path.join(directory, 'state');
});

describe.each([replaceFile, replaceFileSync])('%p', (replace) => {
  test('replaces a symbolic link without following it, with the exact mode', async () => {
    fs.writeFileSync(path.join(directory, 'other'), 'other');
    fs.symlinkSync('other', file);
    await replace(file, 'new', { mode: 0o666 });
    expect(fs.readFileSync(file, 'utf8')).toBe('new');
    expect(fs.lstatSync(file).mode & 0o777).toBe(0o666);
    expect(fs.readFileSync(path.join(directory, 'other'), 'utf8')).toBe('other');
  });

  test('leaves no temporary file when the rename fails', async () => {
    fs.mkdirSync(file);
    await expect(async () => replace(file, 'new')).rejects.toMatchObject({ code: 'EISDIR' });
    expect(fs.readdirSync(directory)).toEqual(['state']);
  });
});

test('writes under a hidden name, and keeps the old content when writing fails', async () => {
  fs.writeFileSync(file, 'old');
  let others: string[] = [];
  const replaced = replaceFile(file, async (handle) => {
    await handle.writeFile('half');
    others = fs.readdirSync(directory).filter((name) => name !== 'state');
    throw new Error('disk full');
  });
  await expect(replaced).rejects.toThrow('disk full');
  expect(others.map(isTemporaryName)).toEqual([true]);
  expect(fs.readdirSync(directory)).toEqual(['state']);
  expect(fs.readFileSync(file, 'utf8')).toBe('old');
});

test('syncs nothing in a disposable directory, and everything beside it', async () => {
  const handle = await fs.promises.open(directory);
  const sync = jest.spyOn(Object.getPrototypeOf(handle) as typeof handle, 'sync');
  await handle.close();
  const disposable = path.join(directory, 'stat');
  fs.mkdirSync(disposable);
  setDisposable(disposable, true);
  await replaceFile(path.join(disposable, 'file'), 'new');
  expect(sync).not.toHaveBeenCalled();
  await replaceFile(file, 'new');
  expect(sync).toHaveBeenCalledTimes(2);
  sync.mockRestore();
});
