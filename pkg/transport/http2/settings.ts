import { Http2Error } from './errors.ts';
import { defaults, settingIds, windowBytesMax } from './frames.ts';

const entryBytes = 6;
/** Limit of the entries of one SETTINGS frame, as that of Go's server. There are fewer than ten kinds. */
const entriesMax = 100;

/** The values of one SETTINGS frame from a client, by setting ID. Each ID occurs once. */
export type ClientSettings = ReadonlyMap<number, number>;

/**
 * Reads and validates the payload of a client's SETTINGS frame. RFC 9113 allows repeated entries, but Go's server
 * rejects them, so no client sends any.
 */
export function readSettings(payload: Buffer): ClientSettings {
  if (payload.length / entryBytes > entriesMax)
    throw new Http2Error('protocolError', `SETTINGS with more than ${entriesMax} entries`);
  const settings = new Map<number, number>();
  for (const [id, value] of settingsOf(payload)) {
    if (settings.has(id)) throw new Http2Error('protocolError', `SETTINGS has entry ${id} twice`);
    settings.set(id, value);
  }
  return settings;
}

/** Yields the entries of a SETTINGS frame of either side, in order. Throws Http2Error at one with a forbidden value. */
export function* settingsOf(payload: Buffer): Generator<readonly [id: number, value: number]> {
  if (payload.length % entryBytes !== 0) throw new Http2Error('frameSizeError', 'SETTINGS is truncated');
  for (let at = 0; at < payload.length; at += entryBytes) {
    const id = payload.readUInt16BE(at);
    const value = payload.readUInt32BE(at + 2);
    assertValid(id, value);
    yield [id, value];
  }
}

/** RFC 9113, section 6.5.2. */
function assertValid(id: number, value: number): void {
  if (id === settingIds.maxFrameSize && (value < defaults.frameBytesMax || value >= 2 ** 24))
    throw new Http2Error('protocolError', `frames of ${value} bytes`);
  if (id === settingIds.enablePush && value > 1) throw new Http2Error('protocolError', `ENABLE_PUSH is ${value}`);
  if (id === settingIds.initialWindowSize && value > windowBytesMax)
    throw new Http2Error('flowControlError', `a window of ${value} bytes`);
}

/** Returns the payload of a SETTINGS frame. */
export function settingsPayload(settings: readonly (readonly [id: number, value: number])[]): Buffer {
  const payload = Buffer.alloc(settings.length * entryBytes);
  for (const [i, [id, value]] of settings.entries()) {
    payload.writeUInt16BE(id, i * entryBytes);
    payload.writeUInt32BE(Math.min(value, 2 ** 32 - 1), i * entryBytes + 2);
  }
  return payload;
}
