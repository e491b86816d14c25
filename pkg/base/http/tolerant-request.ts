import type { ClientRequest, RequestOptions } from 'node:http';
import type { Socket } from 'node:net';
import {
  declaredBodyLength,
  isInterimStatus,
  parseHeaderName,
  parseStatusLine,
  type StatusLine,
} from './response-syntax.ts';

/** The default of Node.js, 16 KiB, is too little for the cookies and policies of some proxied pages. */
const responseHeaderBytesMax = 1024 * 1024;

interface HeaderField {
  readonly name: string;
  value: string;
}

/** Returns a head with CRLF line endings, and with at most one header that says where the body ends. */
function strictHead({ version, status, reason }: StatusLine, fields: readonly HeaderField[]): string {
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
  return `${lines.join('\r\n')}\r\n\r\n`;
}

/** Rewrites the head of one response, and drops the interim responses before it. */
class HeadRewriter {
  #line = '';
  #bytes = 0;
  #statusLine: StatusLine | undefined;
  #fields: HeaderField[] = [];

  /** Returns the head and the rest of the chunk, as soon as the head is complete. Throws if it is malformed. */
  write(chunk: Buffer): Buffer | undefined {
    for (let start = 0; start < chunk.length; ) {
      const newline = chunk.indexOf('\n', start);
      const end = newline < 0 ? chunk.length : newline + 1;
      this.#bytes += end - start;
      if (this.#bytes > responseHeaderBytesMax) {
        throw new Error(`net/http: server response headers exceeded ${responseHeaderBytesMax} bytes; aborted`);
      }
      this.#line += chunk.toString('latin1', start, end);
      const head = newline < 0 ? undefined : this.#endLine();
      if (head !== undefined) return Buffer.concat([Buffer.from(head, 'latin1'), chunk.subarray(end)]);
      start = end;
    }
    return undefined;
  }

  #endLine(): string | undefined {
    const line = this.#line.slice(0, this.#line.endsWith('\r\n') ? -2 : -1);
    this.#line = '';
    if (this.#statusLine === undefined) {
      this.#statusLine = parseStatusLine(line);
    } else if (line !== '') {
      this.#addField(line);
    } else if (isInterimStatus(this.#statusLine.status)) {
      this.#statusLine = undefined;
      this.#fields = [];
    } else {
      return strictHead(this.#statusLine, this.#fields);
    }
    return undefined;
  }

  #addField(line: string): void {
    const previous = this.#fields.at(-1);
    const name = parseHeaderName(line, previous === undefined);
    if (name !== undefined) this.#fields.push({ name, value: line.slice(name.length + 1) });
    else if (previous !== undefined) previous.value += line.replace(/^[ \t]+/, ' ');
  }
}

/** Node.js has no hook between a socket and its parser, so this replaces `push` until the head has passed. */
function rewriteNextHead(socket: Socket): void {
  const rewriter = new HeadRewriter();
  const pass = (data: Buffer | null): boolean => {
    Reflect.deleteProperty(socket, 'push');
    return socket.push(data);
  };
  socket.push = (chunk: Buffer | null): boolean => {
    if (chunk === null) return pass(null);
    let rewritten: Buffer | undefined;
    try {
      rewritten = rewriter.write(chunk);
    } catch (err) {
      socket.destroy(err as Error);
    }
    return rewritten === undefined || pass(rewritten);
  };
}

/**
 * Starts a request that accepts the responses that Go's client accepts. `request` is that of node:http or node:https.
 * The parser's lenient mode alone rejects some of them, and accepts heads with an ambiguous length. Here it gets only
 * heads that have been checked, and is needed for the chunks of the body.
 */
export function tolerantRequest<Options extends RequestOptions>(
  request: (options: Options) => ClientRequest,
  options: Options,
): ClientRequest {
  const parserOptions = { insecureHTTPParser: true, maxHeaderSize: responseHeaderBytesMax };
  return request({ ...options, ...parserOptions }).once('socket', rewriteNextHead);
}
