/** A file has an encoding that cannot be read at all, not even in part. */
export class EncodingError extends Error {
  override readonly name = 'EncodingError';
}

const encodingsByMark: Readonly<Record<string, string>> = { '255,254': 'utf-16le', '254,255': 'utf-16be' };

/**
 * Decodes a text file, without its byte order mark. It is UTF-8 unless that mark says UTF-16: a guessed encoding would
 * change names silently. Invalid bytes are an error, or with `isLenient` become U+FFFD.
 */
export function decodeText(bytes: Uint8Array, { isLenient = false } = {}): string {
  const marked = encodingsByMark[bytes.subarray(0, 2).join()];
  const hasZero = marked === undefined ? bytes.subarray(0, 32).includes(0) : bytes[2] === 0 && bytes[3] === 0;
  if (hasZero) {
    throw new EncodingError(
      'the file has zero bytes, as in UTF-32, or in UTF-16 without a byte order mark; save it with UTF-8 encoding',
    );
  }
  const encoding = marked ?? 'utf-8';
  try {
    return new TextDecoder(encoding, { fatal: !isLenient }).decode(bytes);
  } catch (cause) {
    throw new Error(`the file is not valid ${encoding.toUpperCase()}; save it with UTF-8 encoding`, { cause });
  }
}
