import { assert, must } from '../../base/assert.ts';
import type { ConfChange, ConfChangeSet, ConfChangeTransition } from '../raft/types.ts';
import { decodeConfChange, encodeConfChange } from '../wire/raft-codec.ts';
import type { Member, MemberChange, Membership } from '../snapshot/membership.ts';

/**
 * The context of a membership change in the log. The entry is a raftpb.ConfChange (or ConfChangeV2 for several changes
 * at once), with a JSON context that describes the member in upstream's format:
 *
 *   {"id":1234,"peerURLs":["http://10.0.0.4:2380"],"isLearner":true,"isPromote":false,"maxLearners":1}
 *
 * For several changes it is an array of such objects.
 */
interface Context {
  readonly peerURLs?: readonly string[];
  readonly isLearner?: boolean;
  readonly name?: string;
  readonly clientURLs?: readonly string[];
  readonly isPromote?: boolean;
  readonly maxLearners?: number;
}

/** The decoded entry: the changes to the member list and to Raft's configuration. */
export interface DecodedChange {
  /** The id of the proposal; 0 when no caller waits for it. */
  readonly requestId: bigint;
  readonly changes: readonly MemberChange[];
  /** The change for Raft, once all changes are applied to the member list. */
  readonly raft: ConfChange | ConfChangeSet;
}

function raftChangeOf(change: MemberChange): ConfChange {
  switch (change.kind) {
    case 'add':
      return { kind: change.member.isLearner ? 'addLearner' : 'addVoter', member: change.member.id };
    case 'promote':
      return { kind: 'addVoter', member: change.id };
    case 'remove':
      return { kind: 'remove', member: change.id };
    case 'update':
      return { kind: 'update', member: change.id };
  }
}

/**
 * Returns the JSON context. The id is inserted as text, because it must be a JSON number and JavaScript numbers have
 * only 53 bits.
 */
function contextOf(change: MemberChange): string {
  if (change.kind === 'remove') return 'null';
  const id = change.kind === 'add' ? change.member.id : change.id;
  const known =
    change.kind === 'add'
      ? memberFields(change.member)
      : { peerURLs: change.kind === 'update' ? change.peerUrls : null };
  const rest = {
    ...known,
    isPromote: change.kind === 'promote',
    ...(change.kind === 'add' && Number.isFinite(change.learnersMax) ? { maxLearners: change.learnersMax } : {}),
  };
  return `{"id":${id},${JSON.stringify(rest).slice(1)}`;
}

function memberFields(member: Member): Context {
  return {
    peerURLs: member.peerUrls,
    ...(member.isLearner ? { isLearner: true } : {}),
    ...(member.name === '' ? {} : { name: member.name }),
    ...(member.clientUrls.length === 0 ? {} : { clientURLs: member.clientUrls }),
  };
}

export function encodeMemberChange(change: MemberChange, requestId: bigint): Buffer {
  const context = change.kind === 'remove' ? Buffer.alloc(0) : Buffer.from(contextOf(change));
  return encodeConfChange(raftChangeOf(change), requestId, context);
}

/** Encodes several changes that are made at once, through a joint configuration. */
export function encodeMemberChanges(changes: readonly MemberChange[], transition: ConfChangeTransition): Buffer {
  return encodeConfChange(
    { changes: changes.map(raftChangeOf), transition },
    0n,
    Buffer.from(`[${changes.map(contextOf).join()}]`),
  );
}

export function decodeMemberChange(data: Buffer): DecodedChange {
  const { change, id, context } = decodeConfChange(data);
  const known =
    context.length === 0 ? undefined : (JSON.parse(context.toString()) as Context | readonly (Context | null)[]);
  if (!('changes' in change))
    return { requestId: id, changes: [memberChangeOf(change, known as Context | undefined)], raft: change };
  const each = Array.isArray(known) ? (known as readonly (Context | null)[]) : [];
  return {
    requestId: id,
    changes: change.changes.map((one, i) => memberChangeOf(one, each[i] ?? undefined)),
    raft: change,
  };
}

/**
 * Applies the changes of a log to `membership`. A change that was rejected when the entry was applied is rejected here
 * too.
 */
export function replayMemberChanges(membership: Membership, changes: Iterable<Buffer>): void {
  for (const data of changes) {
    try {
      for (const change of decodeMemberChange(data).changes) {
        membership.check(change);
        membership.apply(change);
      }
    } catch {
      // The change was also rejected when the entry was first applied.
    }
  }
}

function memberChangeOf(change: ConfChange, context: Context | undefined): MemberChange {
  const id = change.member;
  if (change.kind === 'remove') return { kind: 'remove', id };
  const known = must(context, 'a change other than a removal has a context');
  if (change.kind === 'update') return { kind: 'update', id, peerUrls: known.peerURLs ?? [] };
  if (known.isPromote === true) {
    assert(change.kind === 'addVoter', 'a promotion makes a voter');
    return { kind: 'promote', id };
  }
  const member = {
    id,
    name: known.name ?? '',
    peerUrls: known.peerURLs ?? [],
    clientUrls: known.clientURLs ?? [],
    isLearner: change.kind === 'addLearner',
  };
  return { kind: 'add', member, learnersMax: known.maxLearners ?? Infinity };
}
