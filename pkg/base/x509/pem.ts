export interface PemBlock {
  readonly type: string;
  readonly hasHeaders: boolean;
  readonly bytes: Buffer;
}

interface OpenBlock {
  readonly type: string;
  readonly lines: string[];
  hasHeaders: boolean;
}

const begin = '-----BEGIN ';
const dashes = '-----';

const isBase64 = (text: string): boolean => text.length % 4 === 0 && /^[A-Za-z0-9+/]*={0,2}$/.test(text);

function withoutTrailingBlanks(line: string): string {
  let end = line.length;
  while (line[end - 1] === ' ' || line[end - 1] === '\t') end--;
  return line.slice(0, end);
}

/** Decodes PEM as Go's encoding/pem does: text between blocks and malformed blocks are skipped. */
export function decodePem(text: string): readonly PemBlock[] {
  const blocks: PemBlock[] = [];
  let open: OpenBlock | undefined;
  for (const line of text.split(/\r?\n/).map(withoutTrailingBlanks)) {
    if (line.includes(begin)) {
      const isStart = line.lastIndexOf(begin) === 0 && line.endsWith(dashes);
      open = isStart ? { type: line.slice(begin.length, -dashes.length), lines: [], hasHeaders: false } : undefined;
    } else if (open === undefined) continue;
    else if (line.startsWith('-----END ')) {
      const { type, lines, hasHeaders } = open;
      // Go reads this line as a header, and then gives up on the rest of the text.
      if (lines.length === 0 && line.includes(':')) break;
      const base64 = lines.join('').replace(/[ \t\r]/g, '');
      if (line === `-----END ${type}-----` && isBase64(base64) && (!hasHeaders || lines.length > 0))
        blocks.push({ type, hasHeaders, bytes: Buffer.from(base64, 'base64') });
      open = undefined;
    } else if (open.lines.length === 0 && line.includes(':')) open.hasHeaders = true;
    else open.lines.push(line);
  }
  return blocks;
}

/** Returns the DER of the certificates in a bundle. Like Go, it skips other blocks and blocks with headers. */
export const certificateBlocks = (text: string): readonly Buffer[] =>
  decodePem(text).flatMap(({ type, hasHeaders, bytes }) => (type === 'CERTIFICATE' && !hasHeaders ? [bytes] : []));

/** Encodes one PEM block in OpenSSL's format. */
export function pemText(label: string, der: Uint8Array): string {
  const lines =
    Buffer.from(der)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return `-----BEGIN ${label}-----\n${lines.join('\n')}\n-----END ${label}-----\n`;
}
