import { CodedError } from '../../base/errors.ts';

/**
 * syntax: invalid JSON. type: wrong type for the field. value: invalid time, quantity or base64. depth: nested too
 * deeply.
 */
export type DecodeErrorCode = 'syntax' | 'type' | 'value' | 'depth';

/** A body or an object beyond `objectLimits`. The API server sends it with status 413. */
export class TooLargeError extends Error {
  override readonly name = 'TooLargeError';
  readonly code = 'tooLarge';
}

/** A body that cannot be decoded. The message is upstream's; the API server sends it with status 400. */
export class DecodeError extends CodedError<DecodeErrorCode> {
  override readonly name = 'DecodeError';
}
