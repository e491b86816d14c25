import { isJsonObject, type JsonValue } from '../../../pkg/base/json.ts';
import { randomInt, type Random } from '../../../pkg/base/random.ts';

/** Larger inputs are the subject of the limit tests. */
export const inputBytesMax = 128 * 1024;

const edgeNumbers = [0, 1, 0x7f, 0x80, 0xff, 0x4000, 0xffff, 0xffffff, 0x7fffffff, 0x80000000, 0xffffffff];

export function pick<T>(items: readonly T[], random: Random): T {
  return items[randomInt(random, 0, items.length)] as T;
}

/** Applies one to four byte-level changes. `others` supplies slices for crossover. */
export function mutateBytes(
  input: Buffer,
  tokens: readonly Buffer[],
  others: readonly Buffer[],
  random: Random,
): Buffer {
  let bytes = input;
  for (let left = randomInt(random, 1, 5); left > 0; left--) {
    const from = randomInt(random, 0, bytes.length + 1);
    const to = Math.min(bytes.length, from + randomInt(random, 0, 2 ** randomInt(random, 1, 7)));
    const [replacement, end] = change(bytes, from, to, tokens, others, random);
    bytes = Buffer.concat([bytes.subarray(0, from), replacement, bytes.subarray(end)]).subarray(0, inputBytesMax);
  }
  return bytes;
}

/** Returns what replaces the bytes from `from`, and where the replaced bytes end. */
function change(
  bytes: Buffer,
  from: number,
  to: number,
  tokens: readonly Buffer[],
  others: readonly Buffer[],
  random: Random,
): readonly [replacement: Buffer, end: number] {
  const roll = random.next();
  if (roll < 0.15) return [Buffer.from([(bytes[from] ?? 0) ^ (1 << randomInt(random, 0, 8))]), from + 1];
  if (roll < 0.2) return [random.bytes(to - from), to];
  if (roll < 0.3) {
    const number = Buffer.alloc(4);
    number.writeUInt32BE(pick(edgeNumbers, random));
    const field = number.subarray(randomInt(random, 0, 4));
    return [random.next() < 0.5 ? field : field.reverse(), from + field.length];
  }
  if (roll < 0.42) return [Buffer.alloc(0), to];
  if (roll < 0.44) return [Buffer.alloc(0), bytes.length];
  if (roll < 0.6) return [pick(tokens, random), from];
  if (roll < 0.78) return [pick(tokens, random), to];
  if (roll < 0.8) {
    // Long runs find unbounded recursion and quadratic loops.
    const unit = random.next() < 0.5 || to === from ? pick(tokens, random) : bytes.subarray(from, to);
    const length = Math.min(inputBytesMax, unit.length * 2 ** randomInt(random, 1, 15));
    return [Buffer.alloc(length, unit), from];
  }
  const other = pick(others, random);
  const start = randomInt(random, 0, other.length + 1);
  return [other.subarray(start, start + randomInt(random, 1, 200)), random.next() < 0.5 ? from : to];
}

const edgeTexts = ['', ' ', '*', '/', '..', '-1', '0', '1e999', '100%', '9223372036854775808', '0.0000000001Ei', '::'];
const oddNames = ['__proto__', 'constructor', 'toString', '$patch', 'a/b/c', '\u0000', '\ud800', 'é'.repeat(64)];
const edgeValues: readonly JsonValue[] = [
  ...edgeTexts,
  ...oddNames,
  ...[null, true, false, 0, -1, 0.5, 65_536, 2 ** 31 - 1, -(2 ** 31), 2 ** 53, 1e300],
  ...[[], {}, [null], [{}], [[]], [''], { '': null }, { a: {} }, '0000-00-00T00:00:00Z', '9999-12-31T23:59:59Z'],
];

/** Changes one field of a JSON document. Returns other input unchanged. */
export function mutateJson(input: Buffer, random: Random): Buffer {
  let document: JsonValue;
  try {
    document = JSON.parse(input.toString()) as JsonValue;
  } catch {
    return input;
  }
  const members: (readonly [parent: Record<string, JsonValue>, key: string])[] = [];
  for (const pending = [document]; pending.length > 0 && members.length < 2000;) {
    const node = pending.pop();
    if (typeof node !== 'object' || node === null) continue;
    for (const [key, value] of Object.entries(node)) {
      members.push([node as Record<string, JsonValue>, key]);
      pending.push(value as JsonValue);
    }
  }
  if (members.length === 0) return input;
  const [parent, key] = pick(members, random);
  const [otherParent, otherKey] = pick(members, random);
  const value = parent[key] ?? null;
  const roll = random.next();
  try {
    if (roll < 0.25) delete parent[key];
    else if (roll < 0.35) parent[key] = structuredClone(otherParent[otherKey] ?? null);
    else if (roll < 0.45 && Array.isArray(value)) parent[key] = [...(value as JsonValue[]), ...(value as JsonValue[])];
    else if (roll < 0.55 && isJsonObject(parent))
      Object.defineProperty(parent, pick(oddNames, random), { value, enumerable: true, configurable: true });
    else {
      const sameType = edgeValues.filter((edge) => edge === null || typeof edge === typeof value);
      parent[key] = pick(random.next() < 0.8 ? sameType : edgeValues, random);
    }
    return Buffer.from(JSON.stringify(document)).subarray(0, inputBytesMax);
  } catch (err) {
    // The document is nested too deeply to be copied or printed.
    if (err instanceof RangeError) return input;
    throw err;
  }
}
