import { Http2Error } from './errors.ts';
import { flags, frameTypes } from './frames.ts';

/** RFC 9113, section 6: frames that belong to the connection must have stream id 0, those of a stream must not. */
const paths: Readonly<Record<number, 'connection' | 'stream'>> = {
  [frameTypes.settings]: 'connection',
  [frameTypes.ping]: 'connection',
  [frameTypes.goAway]: 'connection',
  [frameTypes.data]: 'stream',
  [frameTypes.headers]: 'stream',
  [frameTypes.priority]: 'stream',
  [frameTypes.resetStream]: 'stream',
  [frameTypes.continuation]: 'stream',
};
export const priorityBytes = 5;
const lengths: Readonly<Record<number, number>> = {
  [frameTypes.priority]: priorityBytes,
  [frameTypes.resetStream]: 4,
  [frameTypes.ping]: 8,
  [frameTypes.windowUpdate]: 4,
};
const goAwayBytesMin = 8;

/** Throws Http2Error for a frame of a client that is on the wrong stream or has an impossible length. */
export function assertFrame(type: number, id: number, { length }: Buffer): void {
  const place = paths[type];
  if (place !== undefined && (place === 'stream') === (id === 0))
    throw new Http2Error('protocolError', `a frame of type ${type} on stream ${id}`);
  if (length !== (lengths[type] ?? length) || (type === frameTypes.goAway && length < goAwayBytesMin))
    throw new Http2Error('frameSizeError', `a frame of type ${type} with ${length} bytes`);
}

/** Throws Http2Error when the priority makes stream `id` depend on itself, as Go's server does. */
export function assertPriority(id: number, payload: Buffer): void {
  if (payload.length < priorityBytes) throw new Http2Error('frameSizeError', 'a priority has five bytes');
  if ((payload.readUInt32BE(0) & 0x7fffffff) === id)
    throw new Http2Error('protocolError', `stream ${id} depends on itself`);
}

/** Returns the payload of a DATA or HEADERS frame without its padding. */
export function unpadded(flag: number, payload: Buffer): Buffer {
  if ((flag & flags.padded) === 0) return payload;
  const padding = payload[0];
  if (padding === undefined || padding >= payload.length)
    throw new Http2Error('protocolError', 'the padding is longer than the payload');
  return payload.subarray(1, payload.length - padding);
}
