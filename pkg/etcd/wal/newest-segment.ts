import path from 'node:path';
import { isDiskFull, type FileSystem } from './file-system.ts';

/**
 * Returns the name of an empty marker file that holds the number of the newest segment with records. Without it, the
 * loss of the newest segments would go undetected. It is renamed only after the first records of a segment are durable,
 * so it never names a segment that a crash can lose, and the next directory sync covers it. Early builds of
 * Coxswain 1.36.0 ignore it.
 */
function nameOf(number: number): string {
  return `newest-${number.toString(16).padStart(16, '0')}`;
}

/** Returns the number of the newest segment; -1 when none was recorded. */
export function newestSegment(files: FileSystem, directory: string): number {
  const numbers = files.list(directory).map((name) => {
    const match = /^newest-([0-9a-f]{16})$/.exec(name);
    return match === null ? -1 : parseInt(match[1] as string, 16);
  });
  return Math.max(-1, ...numbers);
}

/** Records the newest segment. If the disk is too full for the first marker, a later segment creates it. */
export async function recordNewestSegment(files: FileSystem, directory: string, number: number): Promise<void> {
  const known = newestSegment(files, directory);
  const file = path.join(directory, nameOf(number));
  if (known === number) return;
  if (known >= 0) {
    files.rename(path.join(directory, nameOf(known)), file);
    return;
  }
  try {
    await files.prepare(file, 0);
  } catch (cause) {
    if (!isDiskFull(cause)) throw cause;
  }
}
