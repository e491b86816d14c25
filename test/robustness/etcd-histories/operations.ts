import { must } from '../../../pkg/base/assert.ts';
import type { MemberListResponse } from '../../../pkg/generated/grpc/etcd.ts';
import type { Cluster } from './cluster.ts';
import { rootUser } from './member-client.ts';
import type { MemberProcess } from './member-process.ts';
import type { Model } from './model.ts';

/** Makes changes through `member`. Each `yield` restarts the cluster, before any other write can follow. */
type Operation = (cluster: Cluster, model: Model, member: MemberProcess) => AsyncGenerator<void>;

export const operations: readonly Operation[] = [writes, leases, compaction, authentication, alarms, resize, move];
export const membershipOperations: readonly Operation[] = [resize, move];

async function* writes(cluster: Cluster, model: Model, member: MemberProcess): AsyncGenerator<void> {
  const key = await model.put(member, { bytes: cluster.pick([10, 700_000]) });
  const deletion = { key: Buffer.from(key) };
  const ending = cluster.pick(['put', 'delete', 'transaction']);
  if (ending === 'delete') await cluster.call(member, 'KV/DeleteRange', deletion);
  if (ending === 'transaction') await cluster.call(member, 'KV/Txn', { success: [{ request_delete_range: deletion }] });
  if (ending !== 'put') model.markDeleted(key);
  yield;
}

export async function grantLease(cluster: Cluster, model: Model, member: MemberProcess): Promise<string> {
  const ID = model.newId();
  await cluster.change(member, 'Lease/LeaseGrant', { ID, TTL: 36_000 }, 'lease already exists');
  model.leases.add(ID);
  return ID;
}

async function* leases(cluster: Cluster, model: Model, member: MemberProcess): AsyncGenerator<void> {
  const lease = await grantLease(cluster, model, member);
  const key = await model.put(member, { lease });
  await grantLease(cluster, model, member);
  yield;
  await cluster.change(member, 'Lease/LeaseRevoke', { ID: lease }, 'lease not found');
  model.leases.delete(lease);
  model.markDeleted(key);
  yield;
}

async function* compaction(cluster: Cluster, model: Model, member: MemberProcess): AsyncGenerator<void> {
  const { revision } = must(model.keys.get(await model.put(member)), 'the new key');
  await cluster.change(member, 'KV/Compact', { revision }, 'has been compacted');
  model.compactedRevision = revision;
  yield;
}

async function* authentication(cluster: Cluster, model: Model, member: MemberProcess): AsyncGenerator<void> {
  await cluster.change(member, 'Auth/UserAdd', rootUser, 'already exists');
  await cluster.call(member, 'Auth/UserGrantRole', { user: rootUser.name, role: 'root' });
  await cluster.change(member, 'Auth/AuthEnable', {}, 'user name is empty');
  model.users.add(rootUser.name);
  model.isAuthEnabled = true;
  yield;
  await cluster.call(member, 'Auth/AuthDisable');
  await cluster.change(member, 'Auth/UserDelete', { name: rootUser.name }, 'not found');
  model.users.clear();
  model.isAuthEnabled = false;
  yield;
}

async function* alarms(cluster: Cluster, model: Model, member: MemberProcess): AsyncGenerator<void> {
  const memberID = await cluster.memberId(cluster.pick(cluster.members));
  await cluster.call(member, 'Maintenance/Alarm', { action: 'ACTIVATE', alarm: 'NOSPACE', memberID });
  model.alarms.add(memberID);
  yield;
  await cluster.call(member, 'Maintenance/Alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE', memberID });
  model.alarms.clear();
  yield;
}

/** Adds a member and removes one, in either order. */
async function* resize(cluster: Cluster, _model: Model, member: MemberProcess): AsyncGenerator<void> {
  const changes = [addMember, removeMember];
  for (const change of cluster.members.length === 1 ? changes : cluster.shuffled(changes)) {
    await change(cluster, member);
    yield;
  }
}

async function addMember(cluster: Cluster, member: MemberProcess): Promise<void> {
  const existing = [...cluster.members];
  const added = await cluster.createMember();
  await cluster.change(member, 'Cluster/MemberAdd', { peerURLs: [added.peerUrl], isLearner: true }, 'already exists');
  // As with upstream, a new member exits if the member that it asks has not heard of it yet.
  for (const other of existing) await cluster.call(other, 'Cluster/MemberList', { linearizable: true });
  cluster.start(added);
  const ID = await cluster.memberId(added);
  await cluster.waitFor('the promotion', async () => {
    await member.client.call('Cluster/MemberPromote', { ID }).catch(() => undefined);
    const { members } = await member.client.call<MemberListResponse>('Cluster/MemberList', { linearizable: true });
    return members?.every(({ isLearner }) => isLearner !== true);
  });
}

async function removeMember(cluster: Cluster, member: MemberProcess): Promise<void> {
  const removed = cluster.pick(cluster.members.filter((other) => other !== member));
  const ID = await cluster.memberId(removed);
  removed.expectExit('permanently removed');
  await cluster.change(member, 'Cluster/MemberRemove', { ID }, 'member not found');
  cluster.members = cluster.members.filter((other) => other !== removed);
  if (cluster.pick([true, false])) await cluster.waitFor('the removed member to exit', () => !removed.isRunning);
  else await cluster.stop([removed], 'kill');
}

/** Gives a member another peer URL. */
async function* move(cluster: Cluster, _model: Model, member: MemberProcess): AsyncGenerator<void> {
  const moved = cluster.pick(cluster.members);
  await cluster.assignPeerUrl(moved);
  await cluster.call(member, 'Cluster/MemberUpdate', { ID: await cluster.memberId(moved), peerURLs: [moved.peerUrl] });
  yield;
}
