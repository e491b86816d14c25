/** A saved file cannot be opened. `message` names the file and the cause, and `fix` tells the user what to do. */
export class SavedFileError extends Error {
  override readonly name = 'SavedFileError';
  readonly fix: string;
  constructor(message: string, fix: string, options?: ErrorOptions) {
    super(message, options);
    this.fix = fix;
  }
}

export const saveAgain = 'copy the file again, or save the cluster again';

/** `reason` is a clause, such as "it has no disks". */
export function damaged(file: string, reason: string, cause?: unknown): SavedFileError {
  return new SavedFileError(`${file} is damaged: ${reason}`, saveAgain, { cause });
}

export function unreadable(file: string, cause: Error): SavedFileError {
  return new SavedFileError(`${file} cannot be read: ${cause.message}`, 'check the path and its permissions', {
    cause,
  });
}

/** Returns the cause and the fix on one line, for callers that report only a message. */
export function describeFailure(err: Error): string {
  return err instanceof SavedFileError ? `${err.message}; ${err.fix}` : err.message;
}
