import { errorCode } from '../../../pkg/base/errors.ts';
import type { InternalRaftRequest } from '../../../pkg/generated/grpc/etcd.ts';
import type { Entry, Message } from '../../../pkg/etcd/raft/types.ts';
import type { Version } from '../../../pkg/etcd/mvcc/types.ts';
import type { OpenedDisk } from '../../../pkg/etcd/server/disk.ts';
import type { EtcdServer } from '../../../pkg/etcd/server/etcd-server.ts';
import { requestCodec } from '../../../pkg/etcd/server/proposals.ts';
import type { MemberState } from '../../../pkg/etcd/snapshot/member-state.ts';
import type { LeaseChecks } from './lease-checks.ts';
import type { Observer, SimMember } from './member.ts';
import { digestOf, type Model, type ModelEffect, type ModelVersion } from './model.ts';
import type { Safety } from './safety.ts';
import type { World } from './world.ts';

/**
 * Observes the disks, messages and applied entries of all members, passes the committed log to the model, and compares
 * every member with it.
 */
export class ClusterObserver implements Observer {
  readonly #world: World;
  readonly #safety: Safety;
  readonly #model: Model;
  readonly #leases: LeaseChecks;
  /** By index; nothing at 0. */
  readonly #effects: ModelEffect[] = [{ revision: 1, events: [], refused: false }];
  readonly #members = new Map<number, string>();
  readonly #requests = new Map<string, number>();
  /** The index of the last membership change that each member has applied. */
  readonly #appliedChanges = new Map<SimMember, number>();
  restores = 0;
  snapshots = 0;
  constructor(world: World, safety: Safety, model: Model, leases: LeaseChecks) {
    this.#world = world;
    this.#safety = safety;
    this.#model = model;
    this.#leases = leases;
  }
  get lastApplied(): number {
    return this.#effects.length - 1;
  }

  booted(member: SimMember, disk: OpenedDisk): void {
    member.disk.refused = false;
    this.#safety.booted(member.id, disk.restored);
    if (disk.state !== undefined) this.#compareState(member, disk.state, 'snapshot-whole', 'found on its disk');
  }
  watchDisk(member: SimMember, { wal }: OpenedDisk): void {
    const append = wal.append.bind(wal);
    wal.append = async (hardState, entries, sync) => {
      this.#safety.writing(member.id, entries, hardState);
      await append(hardState, entries, sync);
      this.#safety.written(member.id, entries, hardState);
    };
    const appendSnapshot = wal.appendSnapshot.bind(wal);
    wal.appendSnapshot = async (mark) => {
      await appendSnapshot(mark);
      this.#safety.snapshotWritten(member.id, mark);
    };
  }
  watchServer(member: SimMember, server: EtcdServer): void {
    const appliedChange = this.#appliedChanges.get(member) ?? 0;
    if (server.status.commit < appliedChange) {
      this.#world.fail(
        'membership-kept',
        `member ${member.number} had applied the membership change ${appliedChange}, but restarted with commit index ${server.status.commit}`,
      );
    }
    let events: Version[] = [];
    const commit = server.hub.commit.bind(server.hub);
    server.hub.commit = (revision, versions) => {
      events.push(...versions);
      commit(revision, versions);
    };
    const apply = server.apply.bind(server);
    server.apply = (entry) => {
      events = [];
      this.#safety.committing(member.id, server.node.raft);
      this.#safety.applied(member.id, entry);
      this.#expect(member, entry);
      apply(entry);
      this.#compareEffect(member, entry, events, server);
    };
    const restore = server.restore.bind(server);
    server.restore = (mark) => {
      restore(mark);
      this.restores++;
      this.#safety.restored(member.id, mark);
      this.#compareState(member, server.captureState(), 'snapshot-whole', 'restored from the leader');
    };
    const capture = server.captureState.bind(server);
    server.captureState = () => {
      const state = capture();
      this.snapshots++;
      this.#compareState(member, state, 'snapshot-whole', 'put into a snapshot');
      return state;
    };
  }
  sent(member: SimMember, message: Message): void {
    this.#safety.sent(member.id, message);
  }
  mayDie(member: SimMember, cause: unknown): boolean {
    const code = errorCode(cause);
    return member.disk.refused && (code === 'ioFailed' || code === 'noSpace' || code === 'ENOSPC' || code === 'EIO');
  }
  touched(member: SimMember): void {
    const server = member.process?.server;
    if (server !== undefined) this.#safety.touched(member.id, server.node.raft);
  }
  /** Compares the present state of a member with the model; for the end of a run. */
  compareNow(member: SimMember): void {
    const server = member.process?.server;
    if (server !== undefined) this.#compareState(member, server.captureState(), 'state-machine', 'held at the end');
  }

  /** The first member that applies an entry feeds the model. */
  #expect(member: SimMember, entry: Entry): void {
    if (entry.index < this.#effects.length) return;
    if (entry.index > this.#effects.length) {
      this.#world.fail(
        'applied-in-order',
        `member ${member.number} applies entry ${entry.index}, but no member has applied ${this.#effects.length}`,
      );
      return;
    }
    const request = entry.type === 'normal' && entry.data.length > 0 ? requestCodec.decode(entry.data) : undefined;
    const effect = this.#model.apply(entry.index, request);
    this.#effects.push(effect);
    if (request === undefined) return;
    this.#once(entry.index, request);
    if (request.lease_revoke !== undefined && !effect.refused)
      this.#leases.revoked(BigInt(request.lease_revoke.ID ?? 0).toString());
  }
  #once(index: number, request: InternalRaftRequest): void {
    const id = String(request.header?.ID ?? request.ID ?? '0');
    if (id === '0') return;
    const before = this.#requests.get(id);
    if (before !== undefined)
      this.#world.fail('proposed-once', `request ${id} is in the log twice, as entries ${before} and ${index}`);
    this.#requests.set(id, index);
  }

  #compareEffect(member: SimMember, entry: Entry, events: readonly Version[], server: EtcdServer): void {
    const expected = this.#effects[entry.index];
    if (expected === undefined) return;
    const wrong = differenceOf(expected, events, server.state.store.revision);
    if (wrong !== undefined)
      this.#world.fail(
        'state-machine',
        `entry ${entry.index} left member ${member.number} in an unexpected state: ${wrong}`,
      );
    if (entry.type === 'confChange') this.#compareMembers(member, entry.index, server);
  }
  #compareMembers(member: SimMember, index: number, server: EtcdServer): void {
    this.#appliedChanges.set(member, Math.max(index, this.#appliedChanges.get(member) ?? 0));
    const { membership } = server.state;
    const now = `${membership
      .list()
      .map((one) => `${one.id}${one.isLearner ? ' learner' : ''}`)
      .join()} ${JSON.stringify(server.node.raft.configuration(), (_, value: unknown) => (typeof value === 'bigint' ? value.toString() : value))}`;
    const before = this.#members.get(index);
    if (before !== undefined && before !== now)
      this.#world.fail(
        'state-machine',
        `after entry ${index}, member ${member.number} has a different member list (${now}) than another member had (${before})`,
      );
    this.#members.set(index, now);
  }
  #compareState(member: SimMember, state: MemberState, rule: string, where: string): void {
    const expected = this.#model.digestAt(state.mark.index);
    const actual = digestOfState(state);
    if (actual !== expected)
      this.#world.fail(
        rule,
        `the state at entry ${state.mark.index} that member ${member.number} ${where} is not what the log built:\n${firstDifference(expected, actual)}`,
      );
  }
}

export function modelVersionOf(version: Version): ModelVersion {
  return {
    key: version.key,
    value: version.value.toString('latin1'),
    create: version.createRevision,
    mod: version.modRevision,
    sub: version.sub,
    version: version.version,
    lease: version.lease.toString(),
  };
}

function differenceOf(expected: ModelEffect, events: readonly Version[], revision: number): string | undefined {
  if (revision !== expected.revision) return `revision ${revision} instead of ${expected.revision}`;
  if (events.length !== expected.events.length) return `${events.length} events instead of ${expected.events.length}`;
  for (let i = 0; i < events.length; i++) {
    const actual = modelVersionOf(events[i] as Version);
    const wanted = expected.events[i]?.version;
    if (wanted === undefined || !sameVersion(actual, wanted))
      return `${JSON.stringify(actual)} instead of ${JSON.stringify(wanted)}`;
  }
  return undefined;
}

export function sameVersion(a: ModelVersion, b: ModelVersion): boolean {
  return (
    a.key === b.key &&
    a.value === b.value &&
    a.create === b.create &&
    a.mod === b.mod &&
    a.version === b.version &&
    a.lease === b.lease
  );
}

/** Returns the keys and leases of a state as text; see `digestOf`. */
export function digestOfState(state: MemberState): string {
  const versions = [...state.store.versions].map(modelVersionOf);
  const hanging = new Map<string, string[]>();
  const newest = new Map<string, ModelVersion>();
  for (const version of versions)
    if (version.mod > (newest.get(version.key)?.mod ?? 0)) newest.set(version.key, version);
  for (const { key, lease } of newest.values())
    if (lease !== '0') hanging.set(lease, [...(hanging.get(lease) ?? []), key]);
  const leases = state.leases.map(
    ({ id, ttl }) => `${id}/${ttl}/${(hanging.get(id.toString()) ?? []).sort().join(',')}`,
  );
  return digestOf(state.store.revision, state.store.compactRevision, versions, leases);
}

export function firstDifference(expected: string, actual: string): string {
  const a = expected.split('\n');
  const b = actual.split('\n');
  const at = a.findIndex((line, i) => line !== b[i]);
  return `expected ${a[at] ?? '(nothing more)'}\nbut got  ${b[at < 0 ? a.length : at] ?? '(nothing more)'}`;
}
