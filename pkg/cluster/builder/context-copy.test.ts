import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { planCopy } from './context-copy.ts';
import { listContext, type ContextFile } from './context-files.ts';

let directory = '';

function write(name: string, text = name): void {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
}

const list = (...ignorePatterns: readonly string[]): Promise<readonly ContextFile[]> =>
  listContext({ directory, ignorePatterns });
const sortedNames = (files: readonly ContextFile[]): readonly string[] => files.map(({ name }) => name).sort();

beforeEach(() => {
  directory = temporaryDirectory('context-');
});

test('an excluded directory is copied only for the exceptions in it', async () => {
  ['cmd/app/main.go', 'cmd/app/notes', 'docs/a/b.md'].forEach((name) => write(name));
  expect(sortedNames(planCopy(await list('*', '!**/*.go')).missing)).toEqual(['cmd', 'cmd/app', 'cmd/app/main.go']);
});

test('an update copies only what has changed, and removes what is gone or excluded', async () => {
  ['same', 'edited', 'removed/file', 'excluded', 'was-file', 'was-directory/file'].forEach((name) => write(name));
  const { index } = planCopy(await list());
  write('edited', 'new text');
  for (const name of ['removed', 'was-file', 'was-directory']) {
    rmSync(path.join(directory, name), { recursive: true });
  }
  write('was-file/file');
  write('was-directory');
  const { outdated, missing } = planCopy(await list('excluded'), index);
  expect(outdated.toSorted()).toEqual(['edited', 'excluded', 'removed', 'was-directory', 'was-file']);
  expect(sortedNames(missing)).toEqual(['edited', 'was-directory', 'was-file', 'was-file/file']);
});
