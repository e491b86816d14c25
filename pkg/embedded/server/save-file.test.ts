import { mkdirSync, mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { checkSaveFile, writeSaveFile } from './save-file.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'save-file-'));
  mkdirSync(path.join(directory, 'existing'));
});
afterEach(() => rmSync(directory, { recursive: true }));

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
