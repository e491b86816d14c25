/** A snapshot's source or class is missing or invalid. The message matches upstream and is written to the status. */
export class SnapshotInputError extends Error {
  override readonly name = 'SnapshotInputError';
}

/** Returns the result of `resolve`, or the SnapshotInputError that it throws. Other errors propagate. */
export function catchInputError<T>(resolve: () => T): T | SnapshotInputError {
  try {
    return resolve();
  } catch (err) {
    if (err instanceof SnapshotInputError) return err;
    throw err;
  }
}
