/** Compares keys as unsigned bytes and returns -1, 0 or 1. JavaScript string comparison orders differently. */
export function compareBytes(a: Uint8Array, b: Uint8Array): -1 | 0 | 1 {
  return Buffer.compare(a, b);
}

/**
 * Compares strings by their UTF-8 bytes, which is code point order. JavaScript's `<` compares UTF-16 code units and
 * differs for code points above U+FFFF.
 */
export function compareUtf8(left: string, right: string): number {
  if (left === right) return 0;
  const length = Math.min(left.length, right.length);
  for (let index = 0; index < length; index++) {
    const a = left.charCodeAt(index);
    const b = right.charCodeAt(index);
    if (a === b) continue;
    const surrogateA = a >= 0xd800 && a <= 0xdfff;
    const surrogateB = b >= 0xd800 && b <= 0xdfff;
    if (surrogateA !== surrogateB) return surrogateA ? 1 : -1;
    return a - b;
  }
  return left.length - right.length;
}

/**
 * Sorts strings in place by their UTF-8 bytes. UTF-16 order differs only between surrogates and the code points above
 * them.
 */
export function byteOrdered(texts: string[]): string[] {
  if (texts.length < 2) return texts;
  return texts.some((text) => /[\ud800-\uffff]/.test(text)) ? texts.sort(compareUtf8) : texts.sort();
}

/**
 * Returns the smallest key greater than every key with this prefix, or a single zero byte ("to the end") when there is
 * none.
 */
export function prefixEnd(prefix: Uint8Array): Buffer {
  const end = Buffer.from(prefix);
  for (let i = end.length - 1; i >= 0; i--) {
    const byte = end[i] as number;
    if (byte < 0xff) {
      end[i] = byte + 1;
      return end.subarray(0, i + 1);
    }
  }
  return Buffer.from([0]);
}
