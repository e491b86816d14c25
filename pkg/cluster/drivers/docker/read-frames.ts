import type { Readable } from 'node:stream';

/** A frame is a header of a fixed size, which has the size of the payload that follows. */
export interface FrameFormat {
  readonly headerBytes: number;
  readonly payloadBytes: (header: Buffer) => number;
}

/** Calls `receive` for each frame of a stream. The chunks of a frame are joined once, when the last has arrived. */
export function readFrames(
  stream: Readable,
  { headerBytes, payloadBytes }: FrameFormat,
  receive: (header: Buffer, payload: Buffer) => void,
): void {
  let chunks: Buffer[] = [];
  let missingBytes = headerBytes;
  stream.on('data', (chunk: Buffer) => {
    chunks.push(chunk);
    missingBytes -= chunk.length;
    if (missingBytes > 0) return;

    let rest = chunks.length === 1 ? chunk : Buffer.concat(chunks);
    for (;;) {
      const frameBytes = rest.length < headerBytes ? headerBytes : headerBytes + payloadBytes(rest);
      missingBytes = frameBytes - rest.length;
      if (missingBytes > 0) break;
      receive(rest.subarray(0, headerBytes), rest.subarray(headerBytes, frameBytes));
      rest = rest.subarray(frameBytes);
    }
    chunks = rest.length === 0 ? [] : [rest];
  });
}
