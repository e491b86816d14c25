import { constants, gunzipSync } from 'node:zlib';
import { gzipMember } from './gzip-stream.ts';

/** The end of the empty stored block of a flush. Go's reader returns the data up to here without reading further. */
const flushMarker = Buffer.from('0000ffff', 'hex');

test.each([10, 100_000])('a member of %d bytes is complete, and flushes its data before it ends', async (bytes) => {
  const text = 'event '.repeat(bytes).slice(0, bytes);
  const member = await gzipMember(Buffer.from(text));
  expect(gunzipSync(Buffer.concat([member, member])).toString()).toBe(text + text);
  const flushed = member.subarray(0, member.indexOf(flushMarker) + flushMarker.length);
  expect(gunzipSync(flushed, { finishFlush: constants.Z_SYNC_FLUSH }).toString()).toBe(text);
});
