/**
 * Masks WebSocket frames a word at a time. The commands' bundles also give this module to `ws` in place of the native
 * `bufferutil`, for a Node.js without such functions. The loop of `ws` takes one byte at a time.
 */

const wordBytes = 4;
/** Two views of the same bytes, so that the word has the byte order of this processor. */
const rotatedKey = new Uint8Array(wordBytes);
const rotatedKeyAsWord = new Int32Array(rotatedKey.buffer);

/** Applies a frame's mask in place. Masking and unmasking are the same operation. */
export function applyMask(payload: Uint8Array, key: Uint8Array): void {
  const maskByte = (index: number): void => {
    payload[index] = (payload[index] as number) ^ (key[index % wordBytes] as number);
  };
  // A view of words must start at a multiple of their size.
  const headBytes = Math.min(payload.length, -payload.byteOffset & (wordBytes - 1));
  const wordCount = Math.floor((payload.length - headBytes) / wordBytes);
  for (let index = 0; index < headBytes; index++) maskByte(index);
  for (let index = headBytes + wordCount * wordBytes; index < payload.length; index++) maskByte(index);
  if (wordCount === 0) return;

  for (let index = 0; index < wordBytes; index++) rotatedKey[index] = key[(headBytes + index) % wordBytes] as number;
  const keyWord = rotatedKeyAsWord[0] as number;
  const words = new Int32Array(payload.buffer, payload.byteOffset + headBytes, wordCount);
  for (let index = 0; index < wordCount; index++) words[index] = (words[index] as number) ^ keyWord;
}

export function copyMasked(
  source: Uint8Array,
  key: Uint8Array,
  output: Uint8Array,
  offset: number,
  length: number,
): void {
  const payload = output.subarray(offset, offset + length);
  payload.set(source.subarray(0, length));
  applyMask(payload, key);
}
