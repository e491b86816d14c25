/** Names in lower case. A list is sent as one field for each value. */
export type Headers = Readonly<Record<string, string | readonly string[]>>;

export interface Origin {
  readonly scheme: 'http' | 'https';
  /** Host and port. */
  readonly authority: string;
}

/**
 * HPACK (RFC 7541) is built as a string with one character per byte. Headers are short, so they are sent as literals
 * without indexing, and the peer's dynamic table is never used.
 */
const literal = (text: string): string => number(0, 0x7f, text.length) + text;
const named = (index: number, value: string): string => number(0, 0x0f, index) + literal(value);
function number(first: number, mask: number, value: number): string {
  if (value < mask) return String.fromCharCode(first | value);
  let text = String.fromCharCode(first | mask);
  let rest = value - mask;
  for (; rest >= 128; rest = Math.floor(rest / 128)) text += String.fromCharCode((rest % 128) | 128);
  return text + String.fromCharCode(rest);
}

/** Indexes of RFC 7541's static table. */
const schemes = { http: '\x86', https: '\x87' } as const;
const caName = 1;
const methodName = 2;
const pathName = 4;
const statusName = 8;

/**
 * RFC 7541, section 4.2: once the client has lowered its limit for the dynamic table, the next header block must begin
 * with a size update. We never use the table, so we announce a size of 0, which no later limit can undercut.
 */
export const tableSizeZero = Buffer.from([0x20]);

function block(start: string, headers: Headers): Buffer {
  let text = start;
  for (const name in headers) {
    const value = headers[name] as string | readonly string[];
    if (typeof value === 'string') text += `\0${literal(name)}${literal(value)}`;
    else for (const each of value) text += `\0${literal(name)}${literal(each)}`;
  }
  return Buffer.from(text, 'latin1');
}

export function requestBlock(method: string, path: string, { scheme, authority }: Origin, headers: Headers): Buffer {
  return block(named(methodName, method) + schemes[scheme] + named(pathName, path) + named(caName, authority), headers);
}
export function responseBlock(status: number, headers: Headers): Buffer {
  return block(named(statusName, String(status)), headers);
}
/** Encodes the trailers. */
export function trailerBlock(headers: Headers): Buffer {
  return block('', headers);
}
