/** Returns the keys sorted as upstream's YAML writer does: letters after everything else, runs of digits by value. */
export function naturalOrder(keys: readonly string[]): readonly string[] {
  return keys.length < 2 ? keys : [...keys].sort(compare);
}

const letter = /\p{L}/u;
const digits = /\p{Nd}*/uy;

const isLetter = (code: number): boolean =>
  code < 0x80 ? (code | 0x20) >= 0x61 && (code | 0x20) <= 0x7a : letter.test(String.fromCodePoint(code));

function compare(left: string, right: string): number {
  const length = Math.min(left.length, right.length);
  let at = 0;
  while (at < length && left.charCodeAt(at) === right.charCodeAt(at)) at++;
  if (at === length) return left.length - right.length;
  // The texts can differ in the second half of a code point.
  if (at > 0 && (left.codePointAt(at - 1) ?? 0) > 0xffff) at--;
  const [x, y] = [left.codePointAt(at) ?? 0, right.codePointAt(at) ?? 0];
  if (isLetter(x) !== isLetter(y)) return isLetter(y) ? -1 : 1;
  if (isLetter(x)) return x - y;
  // After other digits, as in 1.00 and 1.5, a zero belongs to that number and does not begin a new one.
  const first = (x === 0x30 || y === 0x30) && continuesNumber(left, at) ? '1' : '0';
  const [runX, runY] = [digitsFrom(left, at), digitsFrom(right, at)];
  const [valueX, valueY] = [int64Of(first + runX), int64Of(first + runY)];
  if (valueX < valueY) return -1;
  return valueX > valueY ? 1 : runX.length - runY.length || x - y;
}

function continuesNumber(text: string, end: number): boolean {
  let at = end - 1;
  while (text[at] === '0') at--;
  return /[1-9]/.test(text.charAt(at));
}

function digitsFrom(text: string, start: number): string {
  digits.lastIndex = start;
  return (digits.exec(text)?.[0] ?? '').replace(/\D/gu, '0');
}

/** Wraps around as in Go. Only the last 64 digits reach the lowest 64 bits. */
const int64Of = (text: string): number | bigint =>
  text.length < 16 ? Number(text) : BigInt.asIntN(64, BigInt(text.slice(-64)));
