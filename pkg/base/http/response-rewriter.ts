import {
  chunkLineBytesMax,
  declaredBodyLength,
  isInterimStatus,
  parseChunkSize,
  parseHeaderName,
  parseStatusLine,
  type StatusLine,
} from './response-syntax.ts';

/** The default of Node.js, 16 KiB, is too little for the cookies and policies of some proxied pages. */
export const responseHeaderBytesMax = 1024 * 1024;

interface HeaderField {
  readonly name: string;
  value: string;
}

interface Head {
  readonly text: string;
  readonly isChunked: boolean;
}

/** Returns a head with CRLF line endings, and with at most one header that says where the body ends. */
function strictHead({ version, status, reason }: StatusLine, fields: readonly HeaderField[]): Head {
  const lines = [`HTTP/${version >= '1.1' ? '1.1' : '1.0'} ${status} ${reason}`];
  const framing = new Map<string, string[]>([
    ['content-length', []],
    ['transfer-encoding', []],
  ]);
  for (const { name, value } of fields) {
    const framingValues = framing.get(name.toLowerCase());
    // Go reads a name with a space, but neither obeys nor forwards that header.
    if (framingValues !== undefined) framingValues.push(value);
    else if (!name.includes(' ')) lines.push(`${name}:${value}`);
  }
  const length = declaredBodyLength(version, framing);
  if (length === 'chunked') lines.push('Transfer-Encoding: chunked');
  else if (length !== Infinity) lines.push(`Content-Length: ${length}`);
  return { text: `${lines.join('\r\n')}\r\n\r\n`, isChunked: length === 'chunked' };
}

/**
 * Checks one response by the rules of Go's client, and rewrites it into the strict syntax. Interim responses, chunk
 * extensions and trailers are dropped.
 */
export class ResponseRewriter {
  readonly #method: string;
  #expected: 'head' | 'chunk size' | 'chunk end' | 'trailer' | 'nothing' = 'head';
  #line = '';
  #headerBytes = 0;
  #chunkBytesLeft = 0;
  #statusLine: StatusLine | undefined;
  #fields: HeaderField[] = [];

  constructor(method: string) {
    this.#method = method;
  }

  /** Whether the rest of the response needs no rewriting. */
  get isDone(): boolean {
    return this.#expected === 'nothing';
  }

  /** Yields what replaces the data. Throws if it is malformed. */
  *rewrite(data: Buffer): Generator<Buffer> {
    let rest = data;
    while (rest.length > 0 && !this.isDone) {
      if (this.#chunkBytesLeft > 0) {
        const content = rest.subarray(0, this.#chunkBytesLeft);
        this.#chunkBytesLeft -= content.length;
        rest = rest.subarray(content.length);
        yield content;
        continue;
      }
      const newline = rest.indexOf('\n');
      const end = newline < 0 ? rest.length : newline + 1;
      const text = this.#addToLine(rest.toString('latin1', 0, end));
      rest = rest.subarray(end);
      if (text !== '') yield Buffer.from(text, 'latin1');
    }
    if (rest.length > 0) yield rest;
  }

  #addToLine(text: string): string {
    const line = this.#line + text;
    const isHeader = this.#expected === 'head' || this.#expected === 'trailer';
    if (isHeader) this.#headerBytes += text.length;
    if (this.#headerBytes > responseHeaderBytesMax) {
      throw new Error(`net/http: server response headers exceeded ${responseHeaderBytesMax} bytes; aborted`);
    }
    if (this.#expected === 'chunk end' && !'\r\n'.startsWith(line)) throw new Error('malformed chunked encoding');
    if (!isHeader && line.length > chunkLineBytesMax) throw new Error('header line too long');
    if (!text.endsWith('\n')) {
      this.#line = line;
      return '';
    }
    this.#line = '';
    return isHeader ? this.#endHeaderLine(line.replace(/\r?\n$/, '')) : this.#endChunkLine(line);
  }

  #endChunkLine(line: string): string {
    if (this.#expected === 'chunk end') {
      this.#expected = 'chunk size';
      return line;
    }
    this.#chunkBytesLeft = parseChunkSize(line);
    this.#expected = this.#chunkBytesLeft === 0 ? 'trailer' : 'chunk end';
    return `${this.#chunkBytesLeft.toString(16)}\r\n`;
  }

  #endHeaderLine(line: string): string {
    if (this.#statusLine === undefined) {
      this.#statusLine = parseStatusLine(line);
    } else if (line !== '') {
      this.#addField(line);
    } else if (this.#expected === 'trailer') {
      this.#expected = 'nothing';
      return '\r\n';
    } else if (isInterimStatus(this.#statusLine.status)) {
      this.#statusLine = undefined;
      this.#fields = [];
    } else {
      return this.#endHead(this.#statusLine);
    }
    return '';
  }

  #endHead(statusLine: StatusLine): string {
    const { text, isChunked } = strictHead(statusLine, this.#fields);
    const hasBody = this.#method !== 'HEAD' && ![101, 204, 304].includes(statusLine.status);
    this.#expected = hasBody && isChunked ? 'chunk size' : 'nothing';
    this.#fields = [];
    return text;
  }

  #addField(line: string): void {
    const previous = this.#fields.at(-1);
    const name = parseHeaderName(line, previous === undefined);
    if (name !== undefined) this.#fields.push({ name, value: line.slice(name.length + 1) });
    else if (previous !== undefined) previous.value += line.replace(/^[ \t]+/, ' ');
  }
}
