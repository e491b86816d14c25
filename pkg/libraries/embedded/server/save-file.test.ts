import { mkdirSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { checkSaveFile, writeSaveFile } from './save-file.ts';

let directory = '';
beforeEach(() => {
  directory = temporaryDirectory('save-file-');
  mkdirSync(path.join(directory, 'existing'));
});

test.each([
  ['existing', 'not a regular file'],
  ['new/', 'not a regular file'],
  ['missing/state.db', 'does not exist'],
])('rejects --save=%s at startup', (name, reason) => {
  expect(() => checkSaveFile(path.join(directory, name))).toThrow(reason);
});

test('writes a file that only its owner can read', async () => {
  const file = path.join(directory, 'state.db');
  checkSaveFile(file);
  await writeSaveFile(file, Buffer.from('secrets'));
  expect(statSync(file).mode & 0o777).toBe(0o600);
});

test('a failed write leaves no temporary file with Secrets', async () => {
  await expect(writeSaveFile(path.join(directory, 'existing'), Buffer.from('secrets'))).rejects.toThrow('cannot write');
  expect(readdirSync(directory, { recursive: true })).toEqual(['existing']);
});
