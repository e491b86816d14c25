import { FrameSplitter } from './frame-splitter.ts';

/** One chunk of output from a process without a TTY. */
export interface OutputFrame {
  readonly source: 'stdout' | 'stderr';
  readonly payload: Buffer;
}

const stderr = 2;

/** Splits a stream of the Docker Engine API into its frames: source(1) zero(3) length(4) payload. */
export class OutputReader extends FrameSplitter<OutputFrame> {
  constructor() {
    super({
      headerBytes: 8,
      payloadBytes: (header) => header.readUInt32BE(4),
      parse: (header, payload) => ({ source: header[0] === stderr ? 'stderr' : 'stdout', payload }),
    });
  }
}
