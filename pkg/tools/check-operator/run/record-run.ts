import { randomUUID } from 'node:crypto';
import path from 'node:path';

/** Reading the history has a time limit, which a loaded host can exceed. */
const attemptsMax = 3;

/** Returns the path of a new recording, or undefined if it cannot be written. A run's result does not depend on it. */
export async function recordRun(
  directory: string,
  record: (file: string) => Promise<void>,
): Promise<string | undefined> {
  const file = path.join(directory, `${randomUUID()}.json.gz`);
  for (let attempt = 0; attempt < attemptsMax; attempt++)
    try {
      await record(file);
      return file;
    } catch {
      // The report warns if a finding lacks its recording.
    }
  return undefined;
}
