import type { Readable } from 'node:stream';
import {
  chunkLineBytesMax,
  declaredBodyLength,
  isInterimStatus,
  NotHttp1Error,
  parseChunkSize,
  parseHeaderName,
  parseStatusLine,
  type HeaderValues,
} from '../../base/http/response-syntax.ts';

/** The status and headers of an HTTP response. */
export interface ProbeResponse {
  readonly status: number;
  readonly location: string | undefined;
  /** Reads up to 10 KiB of the body and does not wait for the rest, which can be large or endless. */
  readonly body: () => Promise<string>;
}

export const bodyBytesMax = 10 * 1024;
/** The limit of Go's transport, for all header sections of one response together. */
const headerBytesMax = 10 * 2 ** 20;
/** Other headers are checked and dropped. */
const usedHeaders = new Set(['content-length', 'location', 'transfer-encoding']);

/** Reads lines and bytes from a stream. Text is Latin-1, so that one character is one byte. */
export class ByteReader {
  readonly #chunks: AsyncIterator<Buffer>;
  #text = '';
  #at = 0;
  constructor(stream: Readable) {
    this.#chunks = stream[Symbol.asyncIterator]() as AsyncIterator<Buffer>;
  }

  async #hasMore(): Promise<boolean> {
    if (this.#at < this.#text.length) return true;
    const next = await this.#chunks.next();
    if (next.done === true) return false;
    [this.#text, this.#at] = [next.value.toString('latin1'), 0];
    return true;
  }

  /** Returns a line with its LF, or what is left before the end of the stream, or more than `bytesMax` bytes. */
  async line(bytesMax: number): Promise<string> {
    let line = '';
    while (line.length <= bytesMax && (await this.#hasMore())) {
      const end = this.#text.indexOf('\n', this.#at) + 1;
      line += this.#text.slice(this.#at, end === 0 ? undefined : end);
      this.#at = end === 0 ? this.#text.length : end;
      if (end > 0) break;
    }
    return line;
  }

  /** Returns `count` bytes, or fewer at the end of the stream. */
  async bytes(count: number): Promise<string> {
    let bytes = '';
    while (bytes.length < count && (await this.#hasMore())) {
      const part = this.#text.slice(this.#at, this.#at + count - bytes.length);
      bytes += part;
      this.#at += part.length;
    }
    return bytes;
  }
}

export const utf8Of = (bytes: string): string => Buffer.from(bytes, 'latin1').toString('utf8');

/** Reads a response by the rules of Go's client, which probe handlers are written for. */
export async function readResponse(stream: Readable): Promise<ProbeResponse> {
  const reader = new ByteReader(stream);
  let left = headerBytesMax;
  const nextLine = async (): Promise<string | undefined> => {
    const line = await reader.line(left);
    left -= line.length;
    if (left < 0) throw new Error(`net/http: server response headers exceeded ${headerBytesMax} bytes; aborted`);
    return line === '' ? undefined : line.slice(0, line.endsWith('\r\n') ? -2 : line.endsWith('\n') ? -1 : undefined);
  };
  for (;;) {
    const first = await nextLine();
    if (first === undefined) throw new NotHttp1Error('EOF');
    const { version, status } = parseStatusLine(first);
    const headers = await readHeaders(nextLine);
    if (isInterimStatus(status)) continue;
    const declaredLength = declaredBodyLength(version, headers);
    const length = status < 200 || status === 204 || status === 304 ? 0 : declaredLength;
    const location = headers.get('location')?.[0];
    return {
      status,
      location: location === undefined || location === '' ? undefined : utf8Of(location),
      body: async () => utf8Of(await (length === 'chunked' ? readChunks(reader) : readBytes(reader, length))),
    };
  }
}

async function readHeaders(nextLine: () => Promise<string | undefined>): Promise<HeaderValues> {
  const headers = new Map<string, string[]>();
  /** The values of the last header, which a folded line continues. */
  let values: string[] | undefined;
  for (let count = 1; ; count++) {
    const line = await nextLine();
    if (line === undefined) throw new Error('unexpected EOF');
    if (line === '') return headers;
    // Buffered lines resolve without a turn of the event loop.
    if (count % 4096 === 0) await new Promise(setImmediate);
    const name = parseHeaderName(line, count === 1)?.toLowerCase();
    if (name === undefined) {
      values?.push(`${values.pop() ?? ''} ${line.trim()}`);
      continue;
    }
    values = headers.get(name) ?? [];
    values.push(line.slice(name.length + 1).trim());
    if (usedHeaders.has(name)) headers.set(name, values);
  }
}

async function readBytes(reader: ByteReader, length: number, bytesMax = bodyBytesMax): Promise<string> {
  const wanted = Math.min(length, bytesMax);
  const bytes = await reader.bytes(wanted);
  if (bytes.length < wanted && length !== Infinity) throw new Error('unexpected EOF');
  return bytes;
}

async function readChunks(reader: ByteReader): Promise<string> {
  let body = '';
  for (;;) {
    const size = parseChunkSize(await reader.line(chunkLineBytesMax));
    if (size === 0) return body;
    body += await readBytes(reader, size, bodyBytesMax - body.length);
    if (body.length === bodyBytesMax) return body;
    if ((await reader.bytes(2)) !== '\r\n') throw new Error('malformed chunked encoding');
  }
}
