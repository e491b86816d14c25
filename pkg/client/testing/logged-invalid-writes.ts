import { invalidWriteMessage, invalidWrites } from '../invalid-writes.ts';

/** Fails the current test if the log of a component in another process reports an invalid write. */
export function recordLoggedInvalidWrites(log: string): void {
  const lines = log.split('\n').filter((line) => line.includes(invalidWriteMessage));
  if (lines.length > 0) invalidWrites.onRejected?.(lines.join('\n'));
}
