import type { Duplex } from 'node:stream';
import { SpdyError } from './spdy-error.ts';

/** A peer that has this many replies unread floods the connection without reading. */
const unsentMax = 2000;

/** Returns a function that writes the reply to a control frame. It closes the connection if too many are unsent. */
export function limitedReplies(socket: Duplex): (frame: Buffer) => void {
  let unsent = 0;
  return (frame) => {
    if (!socket.writable) return;
    if (socket.writableNeedDrain && unsent >= unsentMax) socket.destroy(new SpdyError('too many unread replies'));
    unsent++;
    socket.write(frame, () => unsent--);
  };
}
