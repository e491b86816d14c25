import path from 'node:path';
import type { FileSystem } from './file-system.ts';

/** Writes a small file atomically and durably. */
export async function replaceDurably(files: FileSystem, file: string, bytes: Buffer): Promise<void> {
  const temporary = `${file}.tmp`;
  try {
    await writeSynced(files, temporary, bytes);
  } catch (cause) {
    files.remove(temporary);
    throw cause;
  }
  files.rename(temporary, file);
  files.syncDirectory(path.dirname(file));
}

async function writeSynced(files: FileSystem, file: string, bytes: Buffer): Promise<void> {
  const output = files.create(file);
  try {
    await output.append(bytes);
    await output.sync();
  } finally {
    await output.close();
  }
}
