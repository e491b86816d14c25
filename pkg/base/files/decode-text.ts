/** Detects UTF-16 and UTF-32 by the byte-order mark, or else by the zero bytes around the first ASCII character. */
function encodingOf(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | 'utf-32le' | 'utf-32be' {
  const [a, b, c, d] = bytes;
  if (a === 0 && b === 0 && (c === 0 || c === 0xfe) && d !== 0) return 'utf-32be';
  if (a !== 0 && (b === 0 || (a === 0xff && b === 0xfe)) && c === 0 && d === 0) return 'utf-32le';
  if ((a === 0xfe && b === 0xff) || (a === 0 && b !== 0 && c === 0)) return 'utf-16be';
  if ((a === 0xff && b === 0xfe) || (a !== 0 && b === 0 && d === 0)) return 'utf-16le';
  return 'utf-8';
}

function decodeUtf32(bytes: Uint8Array, littleEndian: boolean): string {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  const units = new DataView(new ArrayBuffer(bytes.length));
  let end = 0;
  for (let at = 0; at < bytes.length; at += 4) {
    const character = String.fromCodePoint(view.getUint32(at, littleEndian));
    for (let unit = 0; unit < character.length; unit++, end += 2)
      units.setUint16(end, character.charCodeAt(unit), true);
  }
  return new TextDecoder('utf-16le', { fatal: true }).decode(new Uint8Array(units.buffer, 0, end));
}

/**
 * Decodes a text file in UTF-8, UTF-16 or UTF-32, without its byte-order mark. Throws on any other encoding, because a
 * guessed code page would change names silently.
 */
export function decodeText(bytes: Uint8Array): string {
  const encoding = encodingOf(bytes);
  try {
    if (encoding === 'utf-32le' || encoding === 'utf-32be') return decodeUtf32(bytes, encoding === 'utf-32le');
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch (cause) {
    throw new Error('the file is not valid UTF-8; save it with UTF-8 encoding', { cause });
  }
}
