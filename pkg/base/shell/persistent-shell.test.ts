import childProcess, { type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import fs, { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { PersistentShell } from './persistent-shell.ts';

const shell = new PersistentShell();

test('passes stdin to a command and returns stdout, stderr and the exit code separately', async () => {
  const script = 'cat; echo "$0" >&2; exit 3';
  expect(await shell.run('sh', ['-c', script, "it's"], 'line\n$HOME')).toEqual({
    code: 3,
    stdout: 'line\n$HOME',
    stderr: "it's\n",
  });
  // The next command reuses the same files and has no input.
  expect(await shell.run('sh', ['-c', script, ''])).toEqual({ code: 3, stdout: '', stderr: '\n' });
  expect(await shell.run('no-such-program', [])).toMatchObject({ code: 127, stdout: '' });
});

test('large outputs of concurrent commands are not interleaved', async () => {
  const long = (letter: string): string => letter.repeat(200_000);
  const results = await Promise.all(['a', 'b', 'c'].map((letter) => shell.run('cat', [], long(letter))));
  expect(results.map(({ stdout }) => stdout)).toEqual(['a', 'b', 'c'].map(long));
});

test('runs the executable on PATH rather than a shell builtin of the same name', async () => {
  const [directory, before] = [mkdtempSync(path.join(tmpdir(), 'programs-')), process.env['PATH']];
  writeFileSync(path.join(directory, 'true'), '#!/bin/sh\necho "the program $1"\n', { mode: 0o755 });
  process.env['PATH'] = `${directory}:${before ?? ''}`;
  try {
    expect(await new PersistentShell().run('true', ['itself'])).toMatchObject({
      code: 0,
      stdout: 'the program itself\n',
    });
  } finally {
    process.env['PATH'] = before;
    rmSync(directory, { recursive: true });
  }
});

test('removes only its own directory when that has a space in its path', async () => {
  const neighbor = path.join(temporaryDirectory('shell-'), 'my');
  const directory = `${neighbor} temporary-files`;
  mkdirSync(neighbor);
  mkdirSync(directory);
  jest.spyOn(fs, 'mkdtempSync').mockReturnValueOnce(directory);
  const spawn = jest.spyOn(childProcess, 'spawn');
  const running = new PersistentShell().run('true', []);
  const child = spawn.mock.results[0]?.value as ChildProcess;
  jest.restoreAllMocks();
  await running;

  child.ref();
  child.stdin?.end();
  await once(child, 'exit');
  expect(existsSync(neighbor)).toBe(true);
  expect(existsSync(directory)).toBe(false);
});
