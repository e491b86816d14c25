import { FieldReader, varintBytes, wideVarint, writeVarint } from '../../base/varints.ts';
import type { Entry, MemberId, Message, MessageType } from '../raft/types.ts';

/**
 * A handwritten codec for the most frequent frame between members: a PeerFrame with a batch (proto/raft/peer.proto).
 * The general codec allocates several objects for every 64-bit number, and each put waits for four such frames. Both
 * functions return `undefined` for rare content (snapshots, configuration changes, unknown fields), and the general
 * codec takes over. A test checks that both write the same bytes.
 */

export const messageNumbers: Readonly<Record<MessageType, number>> = {
  propose: 2,
  append: 3,
  appendResponse: 4,
  vote: 5,
  voteResponse: 6,
  snapshot: 7,
  heartbeat: 8,
  heartbeatResponse: 9,
  transferLeader: 13,
  timeoutNow: 14,
  readIndex: 15,
  readIndexResponse: 16,
  preVote: 17,
  preVoteResponse: 18,
};
const messageTypes: readonly (MessageType | undefined)[] = Array.from({ length: 19 }, (_, number) =>
  (Object.keys(messageNumbers) as MessageType[]).find((type) => messageNumbers[type] === number),
);

/** Field tags: the field number times eight, plus the wire type (2 for length-delimited fields). */
const tags = {
  batch: 0x12,
  messages: 0x0a,
  type: 0x08,
  to: 0x10,
  from: 0x18,
  term: 0x20,
  logTerm: 0x28,
  index: 0x30,
  entries: 0x3a,
  commit: 0x40,
  reject: 0x50,
  rejectHint: 0x58,
  context: 0x62,
  vote: 0x68,
  entryType: 0x08,
  entryTerm: 0x10,
  entryIndex: 0x18,
  entryData: 0x22,
} as const;

/** Sets of fields, one bit for each field number, to check required fields. */
const bitsOf = (...fields: readonly number[]): number => fields.reduce((bits, tag) => bits | bitOf(tag), 0);
const bitOf = (tag: number): number => 1 << (tag >>> 3);
const messageRequires = bitsOf(
  tags.type,
  tags.to,
  tags.from,
  tags.term,
  tags.logTerm,
  tags.index,
  tags.commit,
  tags.vote,
  tags.reject,
  tags.rejectHint,
);
const entryRequires = bitsOf(tags.entryType, tags.entryTerm, tags.entryIndex);

const noData = Buffer.alloc(0);

// --- IDs: 64 random bits, with few distinct values, so their encoding is cached

interface KnownId {
  readonly id: MemberId;
  readonly bytes: Buffer;
}
const idsMax = 64;
let knownIds: KnownId[] = [];

function remember(id: MemberId): KnownId {
  const known = { id, bytes: wideVarint(id) };
  knownIds = [...knownIds.slice(1 - idsMax), known];
  return known;
}
function idBytes(id: MemberId): Buffer {
  for (const known of knownIds) if (known.id === id) return known.bytes;
  return remember(id).bytes;
}
function readId(reader: FieldReader): MemberId {
  const { bytes, at } = reader;
  let end = at;
  while ((bytes[end] ?? 0) >= 128) end++;
  reader.at = end + 1;
  for (const known of knownIds)
    if (known.bytes.length === end + 1 - at && known.bytes.compare(bytes, at, end + 1) === 0) return known.id;
  let id = 0n;
  for (let i = end; i >= at; i--) id = (id << 7n) | BigInt((bytes[i] ?? 0) & 127);
  if (reader.at > reader.end || id >> 64n !== 0n) reader.failed = true;
  return reader.failed ? 0n : remember(id).id;
}

// --- writing

function framedBytes(length: number): number {
  return 1 + varintBytes(length) + length;
}
function entryBytes({ term, index, data }: Entry): number {
  return 4 + varintBytes(term) + varintBytes(index) + framedBytes(data.length);
}
/** Returns the size of a message. `entries` are the sizes of its entries. */
function messageBytes(message: Message, entries: readonly number[], contextBytes: number): number {
  // Two bytes each for type, vote and reject, and one tag for each of the seven numbers.
  let bytes =
    13 +
    idBytes(message.to).length +
    idBytes(message.from).length +
    varintBytes(message.term) +
    varintBytes(message.logTerm) +
    varintBytes(message.index) +
    varintBytes(message.commit) +
    varintBytes(message.rejectHint) +
    (contextBytes === 0 ? 0 : framedBytes(contextBytes));
  for (const entry of entries) bytes += framedBytes(entry);
  return bytes;
}

/** Writes fields to `out`; `at` is the position of the next one. */
class FieldWriter {
  readonly out: Buffer;
  at = 0;
  constructor(bytes: number) {
    this.out = Buffer.allocUnsafe(bytes);
  }
  number(tag: number, value: number): void {
    this.out[this.at] = tag;
    this.at = writeVarint(this.out, this.at + 1, value);
  }
  id(tag: number, id: MemberId): void {
    this.out[this.at++] = tag;
    this.at += idBytes(id).copy(this.out, this.at);
  }
  bytes(tag: number, bytes: Uint8Array): void {
    this.number(tag, bytes.length);
    this.out.set(bytes, this.at);
    this.at += bytes.length;
  }
}

function writeEntry(writer: FieldWriter, entry: Entry, bytes: number): void {
  writer.number(tags.entries, bytes);
  writer.number(tags.entryType, 0);
  writer.number(tags.entryTerm, entry.term);
  writer.number(tags.entryIndex, entry.index);
  writer.bytes(tags.entryData, entry.data);
}

export function encodeBatch(messages: readonly Message[]): Buffer | undefined {
  const parts = [];
  let batchBytes = 0;
  for (const message of messages) {
    if (message.snapshot !== undefined || message.entries.some((entry) => entry.type !== 'normal')) return undefined;
    const context = message.context === '' ? noData : Buffer.from(message.context);
    const entries = message.entries.map(entryBytes);
    const bytes = messageBytes(message, entries, context.length);
    parts.push({ message, context, entries, bytes });
    batchBytes += framedBytes(bytes);
  }
  const writer = new FieldWriter(framedBytes(batchBytes));
  writer.number(tags.batch, batchBytes);
  for (const { message, context, entries, bytes } of parts) {
    writer.number(tags.messages, bytes);
    writer.number(tags.type, messageNumbers[message.type]);
    writer.id(tags.to, message.to);
    writer.id(tags.from, message.from);
    writer.number(tags.term, message.term);
    writer.number(tags.logTerm, message.logTerm);
    writer.number(tags.index, message.index);
    message.entries.forEach((entry, i) => writeEntry(writer, entry, entries[i] as number));
    writer.number(tags.commit, message.commit);
    writer.number(tags.reject, message.reject ? 1 : 0);
    writer.number(tags.rejectHint, message.rejectHint);
    if (context.length > 0) writer.bytes(tags.context, context);
    writer.number(tags.vote, 0);
  }
  return writer.out;
}

// --- reading

function inner(reader: FieldReader): FieldReader {
  const length = reader.number();
  const start = reader.at;
  reader.at += length;
  if (reader.at > reader.end) reader.failed = true;
  return new FieldReader(reader.bytes, start, Math.min(reader.at, reader.end));
}

function readEntry(reader: FieldReader): Entry | undefined {
  let term = 0;
  let index = 0;
  let data: Buffer = noData;
  let seen = 0;
  while (reader.more) {
    const tag = reader.number();
    seen |= bitOf(tag);
    if (tag === tags.entryTerm) term = reader.number();
    else if (tag === tags.entryIndex) index = reader.number();
    else if (tag === tags.entryData) data = reader.slice();
    else if (tag !== tags.entryType || reader.number() !== 0) return undefined;
  }
  return reader.failed || (seen & entryRequires) !== entryRequires ? undefined : { type: 'normal', term, index, data };
}

function readMessage(reader: FieldReader): Message | undefined {
  let type: MessageType | undefined;
  const ids = { to: 0n, from: 0n };
  const numbers = { term: 0, logTerm: 0, index: 0, commit: 0, rejectHint: 0 };
  const entries: Entry[] = [];
  let reject = false;
  let context = '';
  let seen = 0;
  while (reader.more) {
    const tag = reader.number();
    seen |= bitOf(tag);
    switch (tag) {
      case tags.type:
        type = messageTypes[reader.number()];
        break;
      case tags.to:
        ids.to = readId(reader);
        break;
      case tags.from:
        ids.from = readId(reader);
        break;
      case tags.term:
        numbers.term = reader.number();
        break;
      case tags.logTerm:
        numbers.logTerm = reader.number();
        break;
      case tags.index:
        numbers.index = reader.number();
        break;
      case tags.commit:
        numbers.commit = reader.number();
        break;
      case tags.reject:
        reject = reader.number() !== 0;
        break;
      case tags.rejectHint:
        numbers.rejectHint = reader.number();
        break;
      case tags.context:
        context = reader.slice().toString();
        break;
      case tags.vote:
        reader.number();
        break;
      case tags.entries: {
        const entry = readEntry(inner(reader));
        if (entry === undefined) return undefined;
        entries.push(entry);
        break;
      }
      default:
        return undefined;
    }
  }
  if (reader.failed || type === undefined || (seen & messageRequires) !== messageRequires) return undefined;
  return { type, ...ids, ...numbers, entries, reject, context };
}

/** Decodes a frame that contains only a batch. */
export function decodeBatch(bytes: Buffer): readonly Message[] | undefined {
  const frame = new FieldReader(bytes, 0, bytes.length);
  if (frame.number() !== tags.batch) return undefined;
  const batch = inner(frame);
  const messages: Message[] = [];
  while (batch.more) {
    const message = batch.number() === tags.messages ? readMessage(inner(batch)) : undefined;
    if (message === undefined) return undefined;
    messages.push(message);
  }
  return frame.failed || batch.failed || frame.more ? undefined : messages;
}
