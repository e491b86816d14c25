import { createHash } from 'node:crypto';
import { must } from '../../base/assert.ts';
import { EtcdError } from '../wire/errors.ts';

export interface Member {
  readonly id: bigint;
  /** For a member that was added later, '' until it has started and published its name. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** Empty until the member has started and published them. */
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

/** A change of the member list. */
export type MemberChange =
  | {
      readonly kind: 'add';
      readonly member: Member;
      /**
       * The maximum number of learners, including this one. It is part of the change, so that all members decide alike.
       */
      readonly learnersMax: number;
    }
  | { readonly kind: 'promote'; readonly id: bigint }
  | { readonly kind: 'remove'; readonly id: bigint }
  | { readonly kind: 'update'; readonly id: bigint; readonly peerUrls: readonly string[] };

function first64Bits(hashed: Buffer): bigint {
  return createHash('sha1').update(hashed).digest().readBigUInt64BE(0);
}

/** Returns the id that etcd assigns to an initial member: the hash of its peer URLs and the cluster's token. */
export function computeMemberId(peerUrls: readonly string[], token: string): bigint {
  return first64Bits(Buffer.from([...peerUrls].sort().join('') + token));
}

/** Returns the id that etcd assigns to a member that joins later: the hash of its peer URLs and the time in seconds. */
export function computeJoinerId(peerUrls: readonly string[], nowMs: number): bigint {
  return computeMemberId(peerUrls, String(Math.floor(nowMs / 1000)));
}

/** Returns the id that etcd assigns to a cluster: the hash of the ids of its initial members. */
export function computeClusterId(memberIds: readonly bigint[]): bigint {
  const bytes = Buffer.alloc(8 * memberIds.length);
  [...memberIds].sort((a, b) => (a < b ? -1 : 1)).forEach((id, i) => bytes.writeBigUInt64BE(id, 8 * i));
  return first64Bits(bytes);
}

/** The members that a cluster is created with. */
export interface InitialMembers {
  readonly clusterId: bigint;
  /** Empty for a joining member, which gets the member list from the log. */
  readonly members: readonly Member[];
}

/**
 * Returns the initial members of a cluster. `initialCluster` contains their peer URLs by name, as in --initial-cluster.
 */
export function initialMembersOf(
  initialCluster: ReadonlyMap<string, readonly string[]>,
  token: string,
): InitialMembers {
  const members = [...initialCluster].map(
    ([name, peerUrls]): Member => ({
      id: computeMemberId(peerUrls, token),
      name,
      peerUrls,
      clientUrls: [],
      isLearner: false,
    }),
  );
  return { clusterId: computeClusterId(members.map((member) => member.id)), members };
}

/**
 * The members of the cluster as of the last applied entry, and the ids of removed members, which are never used again.
 */
export class Membership {
  readonly clusterId: bigint;
  #members = new Map<bigint, Member>();
  #removed = new Set<bigint>();
  constructor(clusterId: bigint) {
    this.clusterId = clusterId;
  }
  get(id: bigint): Member | undefined {
    return this.#members.get(id);
  }
  get size(): number {
    return this.#members.size;
  }
  /** Returns the members, ordered by id. */
  list(): Member[] {
    return [...this.#members.values()].sort((a, b) => (a.id < b.id ? -1 : a.id > b.id ? 1 : 0));
  }
  voters(): Member[] {
    return this.list().filter((member) => !member.isLearner);
  }
  isRemoved(id: bigint): boolean {
    return this.#removed.has(id);
  }
  get removed(): ReadonlySet<bigint> {
    return this.#removed;
  }
  restore(members: readonly Member[], removed: readonly bigint[] = []): void {
    this.#members = new Map(members.map((member) => [member.id, member]));
    this.#removed = new Set(removed);
  }
  publish(id: bigint, name: string, clientUrls: readonly string[]): void {
    const member = this.#members.get(id);
    if (member !== undefined) this.#members.set(id, { ...member, name, clientUrls });
  }

  /** Throws an EtcdError when the change is not valid. Only checked changes may be passed to `apply`. */
  check(change: MemberChange): void {
    const id = change.kind === 'add' ? change.member.id : change.id;
    // As in upstream, a removed id counts as unknown.
    if (this.#removed.has(id)) throw new EtcdError('memberNotFound');
    if (change.kind === 'add') {
      if (this.#members.has(id)) throw new EtcdError('memberExists');
      this.#rejectKnownUrls(change.member.peerUrls, id);
      if (change.member.isLearner && this.list().filter((member) => member.isLearner).length >= change.learnersMax)
        throw new EtcdError('tooManyLearners');
      return;
    }
    const member = this.#members.get(id);
    if (member === undefined) throw new EtcdError('memberNotFound');
    if (change.kind === 'promote' && !member.isLearner) throw new EtcdError('memberNotLearner');
    if (change.kind === 'update') this.#rejectKnownUrls(change.peerUrls, id);
    if (change.kind === 'remove' && !member.isLearner && this.voters().length === 1)
      throw new EtcdError('notEnoughStarted');
  }
  apply(change: MemberChange): void {
    if (change.kind === 'add') this.#members.set(change.member.id, change.member);
    else if (change.kind === 'remove') {
      this.#members.delete(change.id);
      this.#removed.add(change.id);
    } else {
      const member = must(this.#members.get(change.id), 'a checked change names a member');
      this.#members.set(
        change.id,
        change.kind === 'update' ? { ...member, peerUrls: change.peerUrls } : { ...member, isLearner: false },
      );
    }
  }
  #rejectKnownUrls(peerUrls: readonly string[], except: bigint): void {
    const known = new Set(this.list().flatMap((member) => (member.id === except ? [] : member.peerUrls)));
    if (peerUrls.some((url) => known.has(url))) throw new EtcdError('peerUrlExists');
  }
}
