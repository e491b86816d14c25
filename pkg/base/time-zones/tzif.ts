/** Reads the files of a time zone database, whose format is in RFC 9636. */

const magic = 'TZif';
const headerBytes = 44;
const typeBytes = 6;

/** Returns the offset in seconds east of UTC at a Unix time, or undefined if the file leaves that time to a rule. */
export type ListedOffsets = (unixSeconds: number) => number | undefined;

interface Block {
  readonly transitionCount: number;
  readonly timesAt: number;
  readonly typeIndexesAt: number;
  readonly typesAt: number;
  readonly end: number;
}

function readBlock(view: DataView, start: number, timeBytes: number): Block {
  const count = (index: number): number => view.getUint32(start + 20 + 4 * index);
  const indicatorBytes = count(0) + count(1);
  const leapSecondBytes = count(2) * (timeBytes + 4);
  const transitionCount = count(3);
  const timesAt = start + headerBytes;
  const typeIndexesAt = timesAt + transitionCount * timeBytes;
  const typesAt = typeIndexesAt + transitionCount;
  const end = typesAt + count(4) * typeBytes + count(5) + leapSecondBytes + indicatorBytes;
  return { transitionCount, timesAt, typeIndexesAt, typesAt, end };
}

/** Throws RangeError unless the bytes are a whole file of version 2 or later. */
export function readTzif(bytes: Uint8Array): ListedOffsets {
  const text = (start: number, end?: number): string => new TextDecoder().decode(bytes.subarray(start, end));
  if (text(0, magic.length) !== magic) throw new RangeError('not a time zone file');
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  // The first block repeats the second one with times of 32 bits.
  const block = readBlock(view, readBlock(view, 0, 4).end, 8);
  const offsetOfType = (type: number): number => view.getInt32(block.typesAt + type * typeBytes);
  const firstOffset = offsetOfType(0);
  const transitions = Array.from({ length: block.transitionCount }, (_, index) => ({
    unixSeconds: Number(view.getBigInt64(block.timesAt + 8 * index)),
    offset: offsetOfType(view.getUint8(block.typeIndexesAt + index)),
  }));
  // The footer describes the time after the last transition. It has a comma if daylight saving time goes on.
  const endsWithRule = text(block.end).includes(',');
  return (unixSeconds) => {
    const latest = transitions.findLast((transition) => transition.unixSeconds <= unixSeconds);
    if (endsWithRule && latest === transitions.at(-1)) return undefined;
    return latest?.offset ?? firstOffset;
  };
}
