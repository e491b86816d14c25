import { Duplex, type Readable, type Writable } from 'node:stream';

/** Returns a stream that reads from `readable` and writes to `writable`. */
export function joinStreams(readable: Readable, writable: Writable): Duplex {
  // @ts-expect-error Node.js documents this form, but its types list only the pair of web streams.
  return Duplex.from({ readable, writable });
}
