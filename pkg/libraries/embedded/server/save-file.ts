import { accessSync, constants, existsSync, statSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../base/errors.ts';
import { OptionError } from '../../../base/options.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';

/** Checks the file at startup. A failure on exit would lose the state. */
export function checkSaveFile(file: string): void {
  const directory = path.dirname(path.resolve(file));
  if (!existsSync(directory)) throw new OptionError(`--save: directory ${directory} does not exist`);
  try {
    if (file.endsWith('/') || statSync(file, { throwIfNoEntry: false })?.isFile() === false)
      throw new Error('not a regular file');
    accessSync(directory, constants.W_OK);
  } catch (err) {
    throw cannotSave(file, err);
  }
}

function cannotSave(file: string, cause: unknown): OptionError {
  return new OptionError(`--save: cannot write ${file}: ${errorMessage(cause)}`);
}

/** Writes the state atomically. It contains Secrets, so only the owner may read it. */
export async function writeSaveFile(file: string, state: Buffer): Promise<void> {
  await replaceFile(file, state, { mode: 0o600 }).catch((err: unknown) => {
    throw cannotSave(file, err);
  });
}
