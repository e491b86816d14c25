import { CodedError } from '../../base/errors.ts';

/**
 * corrupt: a file is damaged. ioFailed: an I/O error; after a failed sync the content of the file is unknown. noSpace:
 * the disk is full. wrongMember: the files belong to another member.
 */
export type WalErrorCode = 'corrupt' | 'ioFailed' | 'noSpace' | 'wrongMember';

export class WalError extends CodedError<WalErrorCode> {
  override readonly name = 'WalError';
}
