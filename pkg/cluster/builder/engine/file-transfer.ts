/** The stream in which a client sends a directory to BuildKit. */
import type { Transform } from 'node:stream';
import protobuf from 'protobufjs/light.js';
import { assert } from '../../../base/assert.ts';
import { buildKitMessageBytesMax, messageFilter } from './message-filter.ts';

interface TransferPacket {
  readonly type: number;
  /** The number of a file. */
  readonly id: number;
  /** A part of its content. An empty one ends the file. */
  readonly data: Uint8Array;
}

const transferPacket = protobuf.Type.fromJSON('Packet', {
  fields: { type: { id: 1, type: 'int32' }, id: { id: 3, type: 'uint32' }, data: { id: 4, type: 'bytes' } },
});
const dataType = 2;

/** Returns a filter for that stream that passes the text of each file through `edit`. */
export function editTransferredFiles(edit: (text: string) => string): Transform {
  const contents = new Map<number, string>();
  return messageFilter((message) => {
    const { type, id, data } = transferPacket.decode(message) as unknown as TransferPacket;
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
    const packet = Buffer.from(transferPacket.encode({ type, id, data: edited }).finish());
    return edited.length === 0 ? [message] : [packet, message];
  });
}
