import { CodedError } from '../../base/errors.ts';

/** badOption: --auth-token cannot be used. verifyOnly: it has no key to sign with. */
export type TokenErrorCode = 'badOption' | 'verifyOnly';

export class TokenError extends CodedError<TokenErrorCode> {
  override readonly name = 'TokenError';
}
