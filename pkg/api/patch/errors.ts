/** Upstream's status codes: badRequest 400, invalid 422 (without the message), tooLarge 413, internal 500. */
export type PatchErrorCode = 'badRequest' | 'invalid' | 'tooLarge' | 'internal';

export class PatchError extends Error {
  override readonly name = 'PatchError';
  readonly code: PatchErrorCode;
  constructor(code: PatchErrorCode, message: string) {
    super(message);
    this.code = code;
  }
}

/** The message that clients get for a JSON patch that could not be applied. */
export const jsonPatchFailureMessage = 'the server rejected our request due to an error in our request';
