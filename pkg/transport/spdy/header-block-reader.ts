import { createInflate, type Inflate } from 'node:zlib';
import { SpdyError } from './spdy-error.ts';

/** Words of the preset dictionary, each preceded by its length (draft-mbelshe-httpbis-spdy-00, section 2.6.10.1). */
const words =
  'options head post put delete trace accept accept-charset accept-encoding accept-language accept-ranges age allow authorization cache-control connection content-base content-encoding content-language content-length content-location content-md5 content-range content-type date etag expect expires from host if-match if-modified-since if-none-match if-range if-unmodified-since last-modified location max-forwards pragma proxy-authenticate proxy-authorization range referer retry-after server te trailer transfer-encoding upgrade user-agent vary via warning www-authenticate method get status';
const laterWords = ['200 OK', 'version', 'HTTP/1.1', 'url', 'public', 'set-cookie', 'keep-alive', 'origin'];
/** The dictionary ends with text that has no lengths. */
const text =
  '100101201202205206300302303304305306307402405406407408409410411412413414415416417502504505203 Non-Authoritative Information204 No Content301 Moved Permanently400 Bad Request401 Unauthorized403 Forbidden404 Not Found500 Internal Server Error501 Not Implemented503 Service UnavailableJan Feb Mar Apr May Jun Jul Aug Sept Oct Nov Dec 00:00:00 Mon, Tue, Wed, Thu, Fri, Sat, Sun, GMTchunked,text/html,image/png,image/jpg,image/gif,application/xml,application/xhtml+xml,text/plain,text/javascript,publicprivatemax-age=gzip,deflate,sdchcharset=utf-8charset=iso-8859-1,utf-,*,enq=0.';

function dictionary(): Buffer {
  return Buffer.concat([
    ...[...words.split(' '), ...laterWords].flatMap((word) => {
      const bytes = Buffer.from(word);
      const length = Buffer.alloc(4);
      length.writeUInt32BE(bytes.length);
      return [length, bytes];
    }),
    Buffer.from(text),
  ]);
}

/** The limit for one decompressed header block. */
export const headerBlockBytesMax = 64 * 1024;

/** Reads the header blocks of one connection, in their order: they share one zlib stream. */
export class HeaderBlockReader {
  readonly #inflate: Inflate = createInflate({ dictionary: dictionary() });

  /** Names are in lower case. Rejects with SpdyError if the block is malformed or too large. */
  async read(block: Buffer): Promise<ReadonlyMap<string, string>> {
    return parseHeaders(await this.#decompress(block));
  }

  close(): void {
    this.#inflate.destroy();
  }

  #decompress(block: Buffer): Promise<Buffer> {
    const inflate = this.#inflate;
    const parts: Buffer[] = [];
    let bytes = 0;
    return new Promise<Buffer>((resolve, reject) => {
      inflate.on('error', (cause) => reject(new SpdyError('a header block cannot be decompressed', { cause })));
      inflate.on('data', (part: Buffer) => {
        parts.push(part);
        bytes += part.length;
        if (bytes <= headerBlockBytesMax) return;
        reject(new SpdyError(`a header block exceeds ${headerBlockBytesMax} bytes`));
        inflate.destroy();
      });
      inflate.write(block, () => resolve(Buffer.concat(parts)));
    }).finally(() => inflate.removeAllListeners('data').removeAllListeners('error'));
  }
}

/** A block is the number of headers, then each name and value preceded by its length. */
function parseHeaders(block: Buffer): ReadonlyMap<string, string> {
  let offset = 0;
  const take = (length: number): Buffer => {
    if (offset + length > block.length) throw new SpdyError('a header block is truncated');
    offset += length;
    return block.subarray(offset - length, offset);
  };
  const text = (): string => take(take(4).readUInt32BE()).toString();
  const headers = new Map<string, string>();
  for (let left = take(4).readUInt32BE(); left > 0; left--) headers.set(text(), text());
  return headers;
}
