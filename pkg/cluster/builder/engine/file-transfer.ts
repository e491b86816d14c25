/** The stream in which a client sends a directory to BuildKit. */
import type { Transform } from 'node:stream';
import { assert } from '../../../base/assert.ts';
import { buildKitMessageBytesMax, messageFilter } from './message-filter.ts';
import { field, messageTypes } from './message-types.ts';

interface TransferPacket {
  readonly type: number;
  /** The number of a file. */
  readonly id: number;
  /** A part of its content. An empty one ends the file. */
  readonly data: Uint8Array;
}

const transfer = messageTypes<{ readonly Packet: TransferPacket }>({
  Packet: { type: field(1, 'int32'), id: field(3, 'uint32'), data: field(4) },
});
const dataType = 2;

/** Returns a filter for that stream that passes the text of each file through `edit`. */
export function editTransferredFiles(edit: (text: string) => string): Transform {
  const contents = new Map<number, string>();
  return messageFilter((message) => {
    const { type, id, data } = transfer.decode('Packet', message);
    if (type !== dataType) {
      return [message];
    }
    // This encoding keeps every byte as it is.
    const text = (contents.get(id) ?? '') + Buffer.from(data).toString('latin1');
    assert(text.length <= buildKitMessageBytesMax, 'a Dockerfile is within the limit of BuildKit');
    contents.set(id, text);
    if (data.length > 0) {
      return [];
    }
    const edited = Buffer.from(edit(text), 'latin1');
    const packet = transfer.encode('Packet', { type, id, data: edited });
    return edited.length === 0 ? [message] : [packet, message];
  });
}
