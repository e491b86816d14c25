import { CodedError } from '../../base/errors.ts';

/** Upstream's status codes: badRequest 400, invalid 422 (without the message), tooLarge 413, internal 500. */
export type PatchErrorCode = 'badRequest' | 'invalid' | 'tooLarge' | 'internal';

export class PatchError extends CodedError<PatchErrorCode> {
  override readonly name = 'PatchError';
}

/** The message that clients get for a JSON patch that could not be applied. */
export const jsonPatchFailureMessage = 'the server rejected our request due to an error in our request';
