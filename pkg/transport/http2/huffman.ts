/**
 * The code length of each byte in bits, from RFC 7541, appendix B; entry 256 is EOS, which must not occur. The code is
 * canonical, so the lengths define it: shorter codes come first, and codes of equal length in the order of the bytes.
 */
const bitsOfByte = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28,
  28, 28, 28, 6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
  13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6, 15, 5, 6, 5, 6,
  5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28, 20, 22, 20, 20, 22, 22, 22, 23,
  22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24, 22, 21, 20, 22, 22,
  23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23, 26, 26,
  20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27,
  27, 20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27,
  27, 27, 27, 26, 30,
];
const endOfText = 256;
const bitsMin = 5;
const bitsMax = 30;

/** The codes of one length: they count up from `first`, in the order of `bytes`. */
interface Codes {
  readonly first: number;
  readonly bytes: readonly number[];
}

const codesByBits = orderCodes();

function orderCodes(): readonly Codes[] {
  const byBits = Array.from({ length: bitsMax + 1 }, (): number[] => []);
  for (const [byte, bits] of bitsOfByte.entries()) byBits[bits]?.push(byte);
  let next = 0;
  return byBits.map((bytes) => {
    const first = next;
    next = (next + bytes.length) * 2;
    return { first, bytes };
  });
}

/** The maximum code length of the characters that occur in paths and tokens. */
const quickBits = 12;
/**
 * A lookup table indexed by the next `quickBits` bits. Each entry has the decoded byte in its upper bits and the code
 * length in its lower four, or is 0 for a longer code.
 */
const quick = new Uint16Array(2 ** quickBits);
for (const [bits, { first, bytes }] of codesByBits.slice(0, quickBits + 1).entries())
  for (const [index, byte] of bytes.entries()) {
    const start = (first + index) << (quickBits - bits);
    quick.fill((byte << 4) | bits, start, start + 2 ** (quickBits - bits));
  }

/** Returns undefined for malformed input: one that contains EOS, or whose last byte is not padded with ones. */
export function decodeHuffman(bytes: Buffer): string | undefined {
  const text = Buffer.allocUnsafe(Math.ceil((bytes.length * 8) / bitsMin));
  let length = 0;
  /** The low `bits` bits of this value are not decoded yet. */
  let held = 0;
  let bits = 0;
  for (const byte of bytes) {
    held = ((held & 0xffff) << 8) | byte;
    bits += 8;
    while (bits >= quickBits) {
      const found = quick[(held >> (bits - quickBits)) & (quick.length - 1)] as number;
      if (found === 0) return decodeBitwise(bytes);
      text[length++] = found >> 4;
      bits -= found & 15;
    }
  }
  for (;;) {
    const rest = held & (2 ** bits - 1);
    if (bits < 8 && rest === 2 ** bits - 1) return text.toString('latin1', 0, length);
    const found = quick[(rest << (quickBits - bits)) | (2 ** (quickBits - bits) - 1)] as number;
    if (found === 0 || (found & 15) > bits) return decodeBitwise(bytes);
    text[length++] = found >> 4;
    bits -= found & 15;
  }
}

/** The slow path, for codes of any length. */
function decodeBitwise(bytes: Buffer): string | undefined {
  let text = '';
  let code = 0;
  let bits = 0;
  for (const byte of bytes) {
    for (let at = 7; at >= 0; at--) {
      code = (code << 1) | ((byte >> at) & 1);
      const codes = codesByBits[++bits];
      if (codes === undefined) return undefined;
      const found = codes.bytes[code - codes.first];
      if (found === undefined) continue;
      if (found === endOfText) return undefined;
      text += String.fromCharCode(found);
      code = 0;
      bits = 0;
    }
  }
  return bits < 8 && code === 2 ** bits - 1 ? text : undefined;
}
