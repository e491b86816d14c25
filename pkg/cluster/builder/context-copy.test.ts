import {
  chmodSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { copiedFilesIn, updateContextCopy } from './context-copy.ts';

let directory = '';
let store = '';
const inCopy = (name: string): string => path.join(copiedFilesIn(store), name);

function write(name: string, text = name): string {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
}

/** Returns the names in the copy. */
async function update(...ignorePatterns: readonly string[]): Promise<readonly string[]> {
  await updateContextCopy({ directory, ignorePatterns }, store);
  return readdirSync(inCopy('.'), { recursive: true, encoding: 'utf8' }).sort();
}

beforeEach(() => {
  directory = temporaryDirectory('context-');
  store = temporaryDirectory('context-copy-');
});

test('an excluded directory is copied only for the exceptions in it', async () => {
  ['cmd/app/main.go', 'cmd/app/notes', 'docs/a/b.md'].forEach((name) => write(name));
  expect(await update('*', '!**/*.go')).toEqual(['cmd', 'cmd/app', 'cmd/app/main.go']);
});

test('modes, times and symbolic links are kept', async () => {
  const script = write('bin/run');
  chmodSync(script, 0o751);
  chmodSync(path.dirname(script), 0o710);
  utimesSync(script, 1000, 2000);
  symlinkSync('../outside', path.join(directory, 'link'));
  await update();
  expect(statSync(inCopy('bin/run'))).toMatchObject({ mode: 0o100751, mtimeMs: 2_000_000 });
  expect(statSync(inCopy('bin')).mode).toBe(0o40710);
  expect(readlinkSync(inCopy('link'))).toBe('../outside');
});

test('an update copies only what has changed, and removes what is gone or excluded', async () => {
  ['same', 'edited', 'removed/file', 'excluded', 'was-file', 'was-directory/file'].forEach((name) => write(name));
  await update();
  writeFileSync(inCopy('same'), 'not copied again');
  write('edited', 'new text');
  for (const name of ['removed', 'was-file', 'was-directory']) {
    rmSync(path.join(directory, name), { recursive: true });
  }
  write('was-file/file');
  write('was-directory');
  expect(await update('excluded')).toEqual(['edited', 'same', 'was-directory', 'was-file', 'was-file/file']);
  expect(readFileSync(inCopy('same'), 'utf8')).toBe('not copied again');
  expect(readFileSync(inCopy('edited'), 'utf8')).toBe('new text');
});

test('a copy without its index is made again', async () => {
  write('file');
  await update();
  rmSync(path.join(store, 'index.json'));
  writeFileSync(inCopy('stray'), '');
  expect(await update()).toEqual(['file']);
});
