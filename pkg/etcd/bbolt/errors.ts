import { CodedError } from '../../base/errors.ts';

/**
 * notDatabase: the file is not a bbolt database. corrupt: the part of it named in the message is damaged. tooLarge: a
 * key or value exceeds the limits of the format.
 */
export type BboltErrorCode = 'notDatabase' | 'corrupt' | 'tooLarge';

export class BboltError extends CodedError<BboltErrorCode> {
  override readonly name = 'BboltError';
}
