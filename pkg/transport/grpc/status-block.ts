import { responseBlock, trailerBlock } from '../http2/header-encoder.ts';

/** The headers of every response. */
export const responseHeaderBlock = responseBlock(200, { 'content-type': 'application/grpc' });
const ok = trailerBlock({ 'grpc-status': '0', 'grpc-message': '' });
/** Limit of grpc-message, so that the trailers fit one frame. */
const messageBytesMax = 8 * 1024;

/**
 * Percent-encodes everything except printable ASCII, as gRPC requires for grpc-message. Leading and trailing spaces are
 * encoded too, because HTTP/2 forbids them and clients drop such values.
 */
function escapeMessage(text: string): string {
  const escaped = [...Buffer.from(text)]
    .map((byte) =>
      byte < 0x20 || byte > 0x7e || byte === 0x25
        ? `%${byte.toString(16).toUpperCase().padStart(2, '0')}`
        : String.fromCharCode(byte),
    )
    .join('');
  return escaped.slice(0, messageBytesMax).replace(/%.?$/, '').replace(/^ | $/g, '%20');
}

/** The trailers of a response. */
export function statusBlock(code: number, details: string): Buffer {
  return code === 0 ? ok : trailerBlock({ 'grpc-status': String(code), 'grpc-message': escapeMessage(details) });
}
