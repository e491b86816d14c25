import protobuf from 'protobufjs/light.js';
import { must } from '../../base/assert.ts';
import {
  leaveJoint,
  type ConfChange,
  type ConfChangeSet,
  type ConfState,
  type Entry,
  type Message,
  type MessageType,
  type SnapshotMark,
} from '../raft/types.ts';
import { messageType } from './codec.ts';
import { decodeBatch, encodeBatch, messageNumbers } from './batch-codec.ts';
import type { PeerRejection } from './definitions.ts';

/** A 64-bit number in the form that protobufjs processes fastest. */
interface Halves {
  readonly low: number;
  readonly high: number;
  readonly unsigned: true;
}
type Wide = number | Halves;

const ownTypes = new Map(Object.entries(messageNumbers).map(([name, number]) => [number, name as MessageType]));

interface WireEntry {
  Type: number;
  Term: Wide;
  Index: Wide;
  Data?: Uint8Array;
}
interface WireConfState {
  voters: Wide[];
  learners: Wide[];
  voters_outgoing: Wide[];
  learners_next: Wide[];
  auto_leave: boolean;
}
interface WireMessage {
  type: number;
  to: Wide;
  from: Wide;
  term: Wide;
  logTerm: Wide;
  index: Wide;
  commit: Wide;
  vote: Wide;
  reject: boolean;
  rejectHint: Wide;
  entries: WireEntry[];
  context?: Uint8Array;
  snapshot?: { metadata: { conf_state: WireConfState; index: Wide; term: Wide } } | null;
}

function halvesOf(id: bigint): Halves {
  return { low: Number(id & 0xffff_ffffn) | 0, high: Number(id >> 32n) | 0, unsigned: true };
}
function bigintOf(wide: Wide): bigint {
  return typeof wide === 'number' ? BigInt(wide) : (BigInt(wide.high >>> 0) << 32n) | BigInt(wide.low >>> 0);
}
function numberOf(wide: Wide): number {
  return typeof wide === 'number' ? wide : (wide.high >>> 0) * 2 ** 32 + (wide.low >>> 0);
}

function confToWire(conf: ConfState): WireConfState {
  return {
    voters: conf.voters.map(halvesOf),
    learners: conf.learners.map(halvesOf),
    voters_outgoing: conf.votersOutgoing.map(halvesOf),
    learners_next: conf.learnersNext.map(halvesOf),
    auto_leave: conf.autoLeave,
  };
}
function confFromWire(wire: WireConfState): ConfState {
  return {
    voters: wire.voters.map(bigintOf),
    learners: wire.learners.map(bigintOf),
    votersOutgoing: wire.voters_outgoing.map(bigintOf),
    learnersNext: wire.learners_next.map(bigintOf),
    autoLeave: wire.auto_leave,
  };
}
function markToWire(mark: SnapshotMark): { metadata: { conf_state: WireConfState; index: number; term: number } } {
  return { metadata: { conf_state: confToWire(mark.conf), index: mark.index, term: mark.term } };
}

function toWire(message: Message): WireMessage {
  return {
    type: messageNumbers[message.type],
    to: halvesOf(message.to),
    from: halvesOf(message.from),
    term: message.term,
    logTerm: message.logTerm,
    index: message.index,
    commit: message.commit,
    vote: 0,
    reject: message.reject,
    rejectHint: message.rejectHint,
    entries: message.entries.map((entry) => ({
      Type: entry.type === 'normal' ? 0 : confChangeEntryType(entry.data),
      Term: entry.term,
      Index: entry.index,
      Data: entry.data,
    })),
    ...(message.context === '' ? {} : { context: Buffer.from(message.context) }),
    ...(message.snapshot === undefined ? {} : { snapshot: markToWire(message.snapshot) }),
  };
}

const noData = Buffer.alloc(0);

function bufferOf(bytes: Uint8Array | undefined): Buffer {
  if (bytes === undefined || bytes.length === 0) return noData;
  return Buffer.isBuffer(bytes) ? bytes : Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
}

function entryOf(wire: WireEntry): Entry {
  return {
    type: wire.Type === 0 ? 'normal' : 'confChange',
    term: numberOf(wire.Term),
    index: numberOf(wire.Index),
    data: bufferOf(wire.Data),
  };
}

/** Returns undefined for an unknown message type; such a message is ignored. */
function fromWire(wire: WireMessage): Message | undefined {
  const type = ownTypes.get(wire.type);
  if (type === undefined) return undefined;
  const metadata = wire.snapshot?.metadata;
  return {
    type,
    to: bigintOf(wire.to),
    from: bigintOf(wire.from),
    term: numberOf(wire.term),
    logTerm: numberOf(wire.logTerm),
    index: numberOf(wire.index),
    commit: numberOf(wire.commit),
    reject: wire.reject,
    rejectHint: numberOf(wire.rejectHint),
    entries: wire.entries.map(entryOf),
    context: bufferOf(wire.context).toString(),
    ...(metadata === undefined
      ? {}
      : {
          snapshot: {
            index: numberOf(metadata.index),
            term: numberOf(metadata.term),
            conf: confFromWire(metadata.conf_state),
          },
        }),
  };
}

const frameType = messageType('coxswain.raft.PeerFrame');
const replyType = messageType('coxswain.raft.PeerReply');
const singleType = messageType('raftpb.Message');
const confChangeType = messageType('raftpb.ConfChange');
const confChangeSetType = messageType('raftpb.ConfChangeV2');

export type PeerFrame =
  | {
      readonly kind: 'hello';
      readonly clusterId: bigint;
      readonly from: bigint;
      readonly to: bigint;
      readonly version: string;
      readonly peerUrls: readonly string[];
    }
  | { readonly kind: 'batch'; readonly messages: readonly Message[] }
  | { readonly kind: 'ping'; readonly sequence: number };

export function encodePeerFrame(frame: PeerFrame): Buffer {
  return (frame.kind === 'batch' ? encodeBatch(frame.messages) : undefined) ?? encodeAnyFrame(frame);
}
/** Encodes any frame with the general codec. `encodePeerFrame` returns the same bytes, faster for frequent frames. */
export function encodeAnyFrame(frame: PeerFrame): Buffer {
  const wire =
    frame.kind === 'batch'
      ? { batch: { messages: frame.messages.map(toWire) } }
      : frame.kind === 'ping'
        ? { ping: { sequence: frame.sequence } }
        : {
            hello: {
              cluster_id: halvesOf(frame.clusterId),
              from: halvesOf(frame.from),
              to: halvesOf(frame.to),
              server_version: frame.version,
              peer_urls: frame.peerUrls,
            },
          };
  return frameType.encode(wire).finish() as Buffer;
}

export function decodePeerFrame(bytes: Buffer): PeerFrame {
  const messages = decodeBatch(bytes);
  return messages === undefined ? decodeAnyFrame(bytes) : { kind: 'batch', messages };
}
export function decodeAnyFrame(bytes: Uint8Array): PeerFrame {
  const wire = frameType.decode(bytes) as unknown as {
    hello?: { cluster_id: Wide; from: Wide; to: Wide; server_version: string; peer_urls: string[] } | null;
    batch?: { messages: WireMessage[] } | null;
    ping?: { sequence: Wide } | null;
  };
  if (wire.hello)
    return {
      kind: 'hello',
      clusterId: bigintOf(wire.hello.cluster_id),
      from: bigintOf(wire.hello.from),
      to: bigintOf(wire.hello.to),
      version: wire.hello.server_version,
      peerUrls: wire.hello.peer_urls,
    };
  if (wire.batch) return { kind: 'batch', messages: wire.batch.messages.flatMap((message) => fromWire(message) ?? []) };
  return { kind: 'ping', sequence: wire.ping ? numberOf(wire.ping.sequence) : 0 };
}

/** The frames from the accepting end of a connection. */
export type PeerReply =
  | { readonly kind: 'welcome' }
  | { readonly kind: 'pong'; readonly sequence: number }
  | { readonly kind: 'refusal'; readonly reason: PeerRejection; readonly text: string };

export function encodePeerReply(reply: PeerReply): Buffer {
  const wire =
    reply.kind === 'welcome'
      ? { welcome: {} }
      : reply.kind === 'pong'
        ? { pong: { sequence: reply.sequence } }
        : { refusal: { reason: reply.reason, text: reply.text } };
  return replyType.encode(wire).finish() as Buffer;
}

export function decodeReply(bytes: Uint8Array): PeerReply {
  const wire = replyType.decode(bytes) as unknown as {
    pong?: { sequence: Wide } | null;
    refusal?: { reason: PeerRejection; text: string } | null;
  };
  if (wire.refusal) return { kind: 'refusal', reason: wire.refusal.reason, text: wire.refusal.text };
  return wire.pong ? { kind: 'pong', sequence: numberOf(wire.pong.sequence) } : { kind: 'welcome' };
}

/** Encodes a single message as raftpb.Message. */
export function encodeRaftMessage(message: Message): Buffer {
  return singleType.encode(toWire(message)).finish() as Buffer;
}
export function decodeRaftMessage(bytes: Uint8Array): Message {
  return must(fromWire(singleType.decode(bytes) as unknown as WireMessage), 'a message type for the wire');
}

const changeKinds = ['addVoter', 'remove', 'update', 'addLearner'] as const;
const transitions = ['auto', 'implicit', 'explicit'] as const;

export interface DecodedConfChange {
  readonly change: ConfChange | ConfChangeSet;
  /** The id of the request; 0 for a set, which has no such field. */
  readonly id: bigint;
  /** The JSON of the member that joins or changes. */
  readonly context: Buffer;
}

/**
 * Encodes a change as upstream does: a single one as raftpb.ConfChange, a set as ConfChangeV2, and leaving the joint
 * configuration as an empty buffer.
 */
export function encodeConfChange(change: ConfChange | ConfChangeSet, id: bigint, context: Buffer): Buffer {
  if (!('changes' in change)) {
    return confChangeType
      .encode({ type: changeKinds.indexOf(change.kind), node_id: halvesOf(change.member), id: halvesOf(id), context })
      .finish() as Buffer;
  }
  if (change.changes.length === 0 && change.transition === 'auto' && context.length === 0) return noData;
  return confChangeSetType
    .encode({
      transition: transitions.indexOf(change.transition),
      changes: change.changes.map(({ kind, member }) => ({
        type: changeKinds.indexOf(kind),
        node_id: halvesOf(member),
      })),
      context,
    })
    .finish() as Buffer;
}

export function decodeConfChange(data: Uint8Array): DecodedConfChange {
  if (data.length === 0) return { change: leaveJoint, id: 0n, context: noData };
  if (confChangeEntryType(data) === 2) {
    const wire = confChangeSetType.decode(data) as unknown as {
      transition: number;
      changes: { type: number; node_id: Wide }[];
      context?: Uint8Array;
    };
    const changes = wire.changes.map(({ type, node_id: member }) => ({
      kind: must(changeKinds[type], 'a kind of configuration change'),
      member: bigintOf(member),
    }));
    return {
      change: { changes, transition: must(transitions[wire.transition], 'a transition') },
      id: 0n,
      context: bufferOf(wire.context),
    };
  }
  const wire = confChangeType.decode(data) as unknown as {
    type: number;
    node_id: Wide;
    id: Wide;
    context?: Uint8Array;
  };
  const kind = must(changeKinds[wire.type], 'a kind of configuration change');
  return { change: { kind, member: bigintOf(wire.node_id) }, id: bigintOf(wire.id), context: bufferOf(wire.context) };
}

/**
 * Returns upstream's entry type for an encoded change: 1 for ConfChange, 2 for ConfChangeV2. Field 2 distinguishes
 * them: in ConfChange it is always present and a number (the type), in ConfChangeV2 a message (a change) or absent.
 */
function confChangeEntryType(data: Uint8Array): 1 | 2 {
  const reader = protobuf.Reader.create(data);
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    if (tag >>> 3 === 2) return (tag & 7) === 0 ? 1 : 2;
    reader.skipType(tag & 7);
  }
  return 2;
}
