import { CodedError } from '../../base/errors.ts';

export type CodecErrorCode =
  /** The tables have no such kind or type. */
  | 'unknown-type'
  /** The type has no protobuf form (Table). */
  | 'no-protobuf'
  /** The bytes are not a valid message of the type. */
  | 'malformed'
  /** A JSON value does not fit its field. */
  | 'invalid-value'
  /** The message is nested deeper than messageDepthMax. */
  | 'too-deep';

export class CodecError extends CodedError<CodecErrorCode> {
  override readonly name = 'CodecError';
}
