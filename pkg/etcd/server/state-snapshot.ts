/** Converts the replicated state to the content of a snapshot, and back. */
import type { SnapshotMark } from '../raft/types.ts';
import type { MemberState } from '../snapshot/member-state.ts';
import type { ReplicatedState } from './state-machine.ts';

export function captureState(
  { store, lessor, membership, alarms, auth }: ReplicatedState,
  mark: SnapshotMark,
): MemberState {
  return {
    mark,
    store: store.capture(),
    leases: lessor.capture(),
    auth: auth.capture(),
    members: membership.list(),
    removed: [...membership.removed],
    alarms: [...alarms],
  };
}

export function restoreState(
  { store, lessor, membership, alarms, auth }: ReplicatedState,
  snapshot: MemberState,
): void {
  store.restore(snapshot.store);
  lessor.restore(snapshot.leases, snapshot.leases.length === 0 ? [] : store.leased());
  membership.restore(snapshot.members, snapshot.removed);
  alarms.clear();
  for (const alarm of snapshot.alarms) alarms.add(alarm);
  auth.restore(snapshot.auth);
}
