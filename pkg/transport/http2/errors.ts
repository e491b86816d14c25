import { CodedError } from '../../base/errors.ts';

/** RFC 9113, section 7. */
export const errorCodes = {
  noError: 0,
  protocolError: 1,
  internalError: 2,
  flowControlError: 3,
  streamClosed: 5,
  frameSizeError: 6,
  refusedStream: 7,
  cancel: 8,
  compressionError: 9,
  enhanceYourCalm: 11,
} as const;
export type ErrorCode = keyof typeof errorCodes;

/** A violation of HTTP/2 by the client. The connection is closed with a GOAWAY that carries `code` and the message. */
export class Http2Error extends CodedError<ErrorCode> {
  override readonly name = 'Http2Error';
}
