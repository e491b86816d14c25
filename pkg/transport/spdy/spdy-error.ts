/** The peer has violated the protocol or exceeded a limit. The connection cannot be used any more. */
export class SpdyError extends Error {
  override readonly name = 'SpdyError';
}
