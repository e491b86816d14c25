import { readFile } from 'node:fs/promises';
import { isNotFound } from '../../base/errors.ts';
import { replaceFile } from '../../base/files/replace-file.ts';

/** Returns the parsed JSON, or undefined if there is no file. */
export async function readStateFile(file: string): Promise<unknown> {
  try {
    return JSON.parse(await readFile(file, 'utf8'));
  } catch (err) {
    if (isNotFound(err)) return undefined;
    throw err instanceof SyntaxError ? new SyntaxError(`${file} is damaged: ${err.message}`) : err;
  }
}

/** Replaces the file atomically, so a crash or power loss leaves the previous contents. */
export async function writeStateFile(file: string, value: object): Promise<void> {
  await replaceFile(file, JSON.stringify(value), { mode: 0o600 });
}
