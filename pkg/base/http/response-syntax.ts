/**
 * The syntax of HTTP/1 responses that Go's client accepts. Servers in a cluster are tested against that client, and
 * Node's parser rejects much that it accepts: bare LF line endings, folded headers, a repeated Content-Length, and
 * Content-Length together with Transfer-Encoding. Text is Latin-1, so that one character is one byte.
 */

/** The values of each header, by its name in lower case. */
export type HeaderValues = ReadonlyMap<string, readonly string[]>;

export interface StatusLine {
  readonly version: string;
  readonly status: number;
  readonly reason: string;
}

/** The server sent something other than an HTTP/1 status line, or nothing. */
export class NotHttp1Error extends Error {}

export const chunkLineBytesMax = 4096;

const quoted = (text: string): string => JSON.stringify(text.slice(0, 100));

export function parseStatusLine(line: string): StatusLine {
  const [, version = '', code, reason = ''] = /^HTTP\/(\d\.\d) +(\d{3})(?: (.*)|$)/.exec(line) ?? [];
  if (code === undefined) throw new NotHttp1Error(`malformed HTTP response ${quoted(line)}`);
  return { version, status: Number(code), reason };
}

/** Whether another response to the same request follows. */
export function isInterimStatus(status: number): boolean {
  return status >= 100 && status < 200 && status !== 101;
}

/** Returns the header's name, or undefined for a line that continues the previous one. Throws if it is malformed. */
export function parseHeaderName(line: string, isFirst: boolean): string | undefined {
  const isFolded = line.startsWith(' ') || line.startsWith('\t');
  const name = isFolded ? undefined : /^[\w!#$%&'*+.^`|~ -]+(?=:)/.exec(line)?.[0];
  const hasName = isFolded ? !isFirst : name !== undefined;
  if (!hasName || /[^\t\x20-\x7e\x80-\xff]/.test(line)) throw new Error(`malformed MIME header line: ${quoted(line)}`);
  return name;
}

/** Returns the size in the line that starts a chunk, which includes its line ending. Throws if it is malformed. */
export function parseChunkSize(line: string): number {
  if (line.length > chunkLineBytesMax) throw new Error('header line too long');
  if (!line.endsWith('\n')) throw new Error('unexpected EOF');
  if (!line.includes('\r')) throw new Error('chunked line ends with bare LF');
  const size = /^([\da-f]{1,16})(?:[ \t]*|;.*)\r\n$/i.exec(line)?.[1];
  if (size === undefined) throw new Error('invalid byte in chunk length');
  return Number.parseInt(size, 16);
}

function isContentLength(text: string): boolean {
  const digits = /^0*(\d{1,19})$/.exec(text)?.[1];
  return digits !== undefined && BigInt(digits) < 2n ** 63n;
}

/** Returns Infinity if the body ends when the connection closes. Throws if the headers are ambiguous. */
export function declaredBodyLength(version: string, headers: HeaderValues): number | 'chunked' {
  const values = (name: string): readonly string[] => (headers.get(name) ?? []).map((value) => value.trim());
  const encodings = version >= '1.1' ? values('transfer-encoding') : [];
  if (encodings.length > 0 && encodings.join().toLowerCase() !== 'chunked') {
    throw new Error(`unsupported transfer encoding: ${quoted(encodings.join())}`);
  }
  const lengths = [...new Set(values('content-length'))];
  if (lengths.length > 0 && !isContentLength(lengths.join())) {
    throw new Error(`bad Content-Length ${quoted(lengths.join())}`);
  }
  return encodings.length > 0 ? 'chunked' : Number(lengths[0] ?? Infinity);
}
