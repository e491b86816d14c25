import { CodedError } from '../../base/errors.ts';
import type { Member } from '../snapshot/membership.ts';

/** A cluster, as reported by one of its members. */
export interface RemoteCluster {
  readonly clusterId: bigint;
  readonly members: readonly Member[];
  /** It has data from before its first election, so it was restored from a snapshot. */
  readonly isRestored: boolean;
}

/**
 * Thrown when a member cannot start in its cluster. The message tells the operator what does not match and what to do.
 */
export class JoinError extends CodedError<'unreachable' | 'mismatch' | 'bootstrapped' | 'uncertain'> {
  override readonly name = 'JoinError';
}

const replaceIt =
  'remove the member from the cluster (etcdctl member remove), add it again (etcdctl member add), and start it with --initial-cluster-state=existing and a new --data-dir';

function describe(members: readonly { readonly name: string; readonly peerUrls: readonly string[] }[]): string {
  return members
    .map(({ name, peerUrls }) => `${name === '' ? '(not started)' : name}=${peerUrls.join('+')}`)
    .join(', ');
}

function sameUrls(a: readonly string[], b: readonly string[]): boolean {
  return [...a].sort().join() === [...b].sort().join();
}

/**
 * Returns the entry of this member in an existing cluster. --initial-cluster must describe the cluster exactly. Throws
 * JoinError mismatch.
 */
export function identifyInCluster(
  name: string,
  initialCluster: ReadonlyMap<string, readonly string[]>,
  remote: RemoteCluster,
): Member {
  const configured = [...initialCluster].map(([one, peerUrls]) => ({ name: one, peerUrls }));
  if (configured.length !== remote.members.length) {
    throw new JoinError(
      'mismatch',
      `error validating peerURLs: member count is unequal: --initial-cluster has ${configured.length} (${describe(configured)}), the cluster has ${remote.members.length} (${describe(remote.members)}); ` +
        'add this member with "member add" first, and set --initial-cluster to the value that it prints',
    );
  }
  for (const member of remote.members) {
    if (configured.some(({ peerUrls }) => sameUrls(peerUrls, member.peerUrls))) continue;
    throw new JoinError(
      'mismatch',
      `error validating peerURLs: --initial-cluster (${describe(configured)}) does not have member ${member.id.toString(16)} of the cluster (${describe([member])})`,
    );
  }
  const own = initialCluster.get(name) ?? [];
  const found = remote.members.find((member) => sameUrls(member.peerUrls, own));
  if (found === undefined)
    throw new JoinError(
      'mismatch',
      `the cluster has no member with the peer URLs of "${name}" (${own.join()}): ${describe(remote.members)}`,
    );
  return found;
}

/**
 * Rejects bootstrapping an initial member without data when its cluster is already running, which means that it has
 * lost its disk. Restarting it could give it a second vote in a past decision, so it must join as a new member.
 */
export function rejectSecondBootstrap(memberId: bigint, remote: RemoteCluster, clusterId: bigint): void {
  if (remote.clusterId !== clusterId) return;
  const known = remote.members.find((member) => member.id === memberId);
  if (known === undefined || known.clientUrls.length > 0) rejectLostData(memberId);
}

/**
 * Rejects a member without data whose ID has already run. Together with members that were down, it could outvote those
 * that have the writes it acknowledged.
 */
export function rejectLostData(memberId: bigint): never {
  throw new JoinError(
    'bootstrapped',
    `member ${memberId.toString(16)} has already been bootstrapped, and this data directory does not have its data: ${replaceIt}`,
  );
}

/** Rejects the start when only a minority responds, since it may not know that this member has run. */
export function rejectUncertain(memberId: bigint): never {
  throw new JoinError(
    'uncertain',
    `this data directory is empty, and too few members respond to tell whether member ${memberId.toString(16)} has run before: start a majority of the others first. If it has run, ${replaceIt}`,
  );
}

/**
 * Rejects bootstrapping an initial member without data when another was restored from a snapshot. Two empty members
 * would outvote that one, and its data would be lost.
 */
export function rejectEmptyBootstrap(remote: RemoteCluster, clusterId: bigint): void {
  if (remote.clusterId !== clusterId || !remote.isRestored) return;
  throw new JoinError(
    'bootstrapped',
    'the other members start with data that was restored from a snapshot, and this data directory is empty: restore the same snapshot for this member, then start it',
  );
}
