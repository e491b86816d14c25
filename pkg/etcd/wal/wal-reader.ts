import path from 'node:path';
import { WalError } from './errors.ts';
import type { FileSystem } from './file-system.ts';
import { decodeFrame, wasDurable, type WalRecord } from './frame.ts';

export interface Segment {
  readonly path: string;
  /** The position in the sequence of segments, from 0. */
  readonly number: number;
  /** Index of the first entry that may be in it. */
  readonly firstIndex: number;
}

export function segmentName(number: number, firstIndex: number): string {
  return `${number.toString(16).padStart(16, '0')}-${firstIndex.toString(16).padStart(16, '0')}.wal`;
}

export function listSegments(files: FileSystem, directory: string): Segment[] {
  return files
    .list(directory)
    .flatMap((name) => {
      const match = /^([0-9a-f]{16})-([0-9a-f]{16})\.wal$/.exec(name);
      return match === null
        ? []
        : [
            {
              path: path.join(directory, name),
              number: parseInt(match[1] as string, 16),
              firstIndex: parseInt(match[2] as string, 16),
            },
          ];
    })
    .sort((a, b) => a.number - b.number);
}

export interface SegmentContent {
  readonly segment: Segment;
  readonly records: readonly WalRecord[];
  readonly firstSequence: number | undefined;
  readonly lastSequence: number | undefined;
  /** The position for the next frame. */
  readonly end: number;
  /**
   * The bytes after `end` belong to frames that were never synced, so nothing depends on them. They must be removed.
   */
  readonly torn: boolean;
}

/** Reads a segment. Throws WalError corrupt when a synced frame is damaged or the sequence has a gap. */
export function readSegment(files: FileSystem, segment: Segment): SegmentContent {
  const bytes = files.read(segment.path);
  const records: WalRecord[] = [];
  let firstSequence: number | undefined;
  let lastSequence: number | undefined;
  let at = 0;
  for (;;) {
    const frame = at >= bytes.length ? 'empty' : decodeFrame(bytes, at);
    if (typeof frame === 'string') {
      const lost = (lastSequence ?? -1) + 1;
      if (frame === 'damaged' || (frame === 'torn' && wasDurable(bytes, at + 8, lost))) {
        throw new WalError(
          'corrupt',
          `${segment.path}: the record at offset ${at} is damaged: its checksum does not match, and it is not a torn tail`,
        );
      }
      return { segment, records, firstSequence, lastSequence, end: at, torn: frame === 'torn' };
    }
    if (lastSequence !== undefined && frame.sequence !== lastSequence + 1) {
      throw new WalError(
        'corrupt',
        `${segment.path}: sequence ${frame.sequence} at offset ${at} does not follow ${lastSequence}`,
      );
    }
    if (firstSequence === undefined && frame.records[0]?.kind !== 'metadata')
      throw new WalError('corrupt', `${segment.path} does not begin with a record that identifies its member`);
    firstSequence ??= frame.sequence;
    lastSequence = frame.sequence;
    // Push one at a time: a call accepts only about 120,000 arguments, and a frame can have more entries than that.
    for (const record of frame.records) records.push(record);
    at = frame.end;
  }
}

/**
 * Reads all segments in order. A last one without frames, left by a crash while it was created, is omitted unless it is
 * the only one.
 */
export function readSegments(files: FileSystem, directory: string): SegmentContent[] {
  const contents = listSegments(files, directory).map((segment) => readSegment(files, segment));
  if (contents.length > 1 && contents.at(-1)?.lastSequence === undefined) contents.pop();
  contents.forEach((content, i) => {
    const before = contents[i - 1];
    if (i < contents.length - 1 && content.torn)
      throw new WalError(
        'corrupt',
        `${content.segment.path}: damaged at offset ${content.end}, and a later segment follows`,
      );
    if (before === undefined) return;
    if (
      content.segment.number !== before.segment.number + 1 ||
      content.firstSequence !== (before.lastSequence ?? -1) + 1
    ) {
      throw new WalError(
        'corrupt',
        `${content.segment.path} does not follow ${before.segment.path}; a segment is missing`,
      );
    }
  });
  return contents;
}
