/** The first 64 primes. FIPS 180-4 derives the SHA-256 constants from their square and cube roots. */
const primes = ((): readonly number[] => {
  const found: number[] = [];
  for (let candidate = 2; found.length < 64; candidate++)
    if (found.every((prime) => candidate % prime !== 0)) found.push(candidate);
  return found;
})();
const fraction = (value: number): number => ((value - Math.floor(value)) * 2 ** 32) | 0;
const roundConstants = primes.map((prime) => fraction(Math.cbrt(prime)));
const firstState = primes.slice(0, 8).map((prime) => fraction(Math.sqrt(prime)));

const turn = (word: number, bits: number): number => (word >>> bits) | (word << (32 - bits));

/** Pads the message with a one bit, zeros and its length in bits. */
function paddedWords(bytes: Uint8Array): DataView {
  const padded = new Uint8Array(((bytes.length + 8) & ~63) + 64);
  padded.set(bytes);
  padded[bytes.length] = 0x80;
  const view = new DataView(padded.buffer);
  view.setUint32(padded.length - 4, bytes.length * 8);
  return view;
}

function compress(state: readonly number[], message: DataView, start: number): number[] {
  const words = new Int32Array(64);
  for (let i = 0; i < 64; i++) {
    if (i < 16) {
      words[i] = message.getInt32(start + i * 4);
      continue;
    }
    const [late, early] = [words[i - 2] ?? 0, words[i - 15] ?? 0];
    const mixedLate = turn(late, 17) ^ turn(late, 19) ^ (late >>> 10);
    const mixedEarly = turn(early, 7) ^ turn(early, 18) ^ (early >>> 3);
    words[i] = mixedLate + (words[i - 7] ?? 0) + mixedEarly + (words[i - 16] ?? 0);
  }
  let [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = state;
  for (let i = 0; i < 64; i++) {
    const choice = (e & f) ^ (~e & g);
    const first = h + (turn(e, 6) ^ turn(e, 11) ^ turn(e, 25)) + choice + (roundConstants[i] ?? 0) + (words[i] ?? 0);
    const second = (turn(a, 2) ^ turn(a, 13) ^ turn(a, 22)) + ((a & b) ^ (a & c) ^ (b & c));
    [h, g, f, e, d, c, b, a] = [g, f, e, (d + first) | 0, c, b, a, (first + second) | 0];
  }
  return [a, b, c, d, e, f, g, h].map((word, i) => (word + (state[i] ?? 0)) | 0);
}

/**
 * Replaces `hash` of node:crypto in the browser bundle. kube-proxy's renderer needs a synchronous SHA-256 for chain
 * names, and Web Crypto is asynchronous. Returns one character per byte.
 */
export function hash(algorithm: 'sha256', text: string, encoding: 'binary'): string {
  if (algorithm !== 'sha256' || encoding !== 'binary')
    throw new Error(`unsupported hash ${algorithm} or encoding ${encoding}`);
  const message = paddedWords(new TextEncoder().encode(text));
  let state: readonly number[] = firstState;
  for (let start = 0; start < message.byteLength; start += 64) state = compress(state, message, start);
  return String.fromCharCode(...state.flatMap((word) => [24, 16, 8, 0].map((bits) => (word >>> bits) & 255)));
}
