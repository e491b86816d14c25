import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import type { LeaseKeepAliveResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { snapshotCount, stopKinds, type Cluster } from './cluster.ts';
import type { MemberProcess } from './member-process.ts';
import type { Model } from './model.ts';
import { grantLease } from './operations.ts';
import { checkDisk, checkKeys } from './read-back.ts';

/** Hits `victim` while clients write, and resolves when the cluster has recovered by itself. */
type Fault = (cluster: Cluster, model: Model, victim: MemberProcess) => Promise<void>;

/** Returns the faults that can happen to a cluster of this size. */
export function possibleFaults(size: number): readonly Fault[] {
  const faults = [slowSyncs, failingSync, stopDuringWrites, pause];
  if (size >= 2) faults.push(silentRaftConnections, silentForwarding);
  // A member falls behind only if the others have a quorum without it.
  if (size >= 3) faults.push(silentSnapshot);
  return faults;
}

async function duringWrites(cluster: Cluster, model: Model, fault: () => Promise<void> | void): Promise<void> {
  const before = model.keys.size;
  const hasBegun = cluster.waitFor('the first writes', () => model.keys.size > before);
  await Promise.all([model.putMany(80), hasBegun.then(fault)]);
}

async function slowSyncs(_cluster: Cluster, model: Model, victim: MemberProcess): Promise<void> {
  victim.setSyncs('slow');
  await model.putMany(40);
  victim.setSyncs('normal');
}

async function failingSync(cluster: Cluster, model: Model, victim: MemberProcess): Promise<void> {
  // After about 50 quick syncs, the main thread takes over from the log's thread.
  for (let count = cluster.pick([0, 60]); count > 0; count--) await model.put(victim);
  victim.expectExit('EIO');
  victim.setSyncs('failing');
  const restart = async (): Promise<void> => {
    await cluster.waitFor('the member with the failed sync to exit', () => !victim.isRunning);
    victim.loseUnsyncedWrites();
    checkDisk(model, victim);
    cluster.start(victim);
  };
  await Promise.all([model.putMany(40), restart()]);
}

function stopDuringWrites(cluster: Cluster, model: Model, victim: MemberProcess): Promise<void> {
  const victims = cluster.pick([[victim], cluster.members]);
  return duringWrites(cluster, model, async () => {
    await cluster.stop(victims, cluster.pick(stopKinds));
    for (const member of victims) {
      checkDisk(model, member);
      cluster.start(member);
    }
  });
}

function pause(cluster: Cluster, model: Model, victim: MemberProcess): Promise<void> {
  return duringWrites(cluster, model, async () => {
    victim.signal('SIGSTOP');
    await sleep(cluster.pick([200, 2500]));
    victim.signal('SIGCONT');
  });
}

function silentRaftConnections(cluster: Cluster, model: Model, victim: MemberProcess): Promise<void> {
  return duringWrites(cluster, model, () => victim.proxy.silence('raft'));
}

/** Followers forward renewals to the leader. Raft's connections keep working, so they cannot notice the fault. */
async function silentForwarding(cluster: Cluster, model: Model, member: MemberProcess): Promise<void> {
  const ID = await grantLease(cluster, model, member);
  const renew = async (through: MemberProcess): Promise<void> => {
    const { TTL } = await cluster.call<LeaseKeepAliveResponse>(through, 'Lease/LeaseKeepAlive', { ID });
    assert(Number(TTL) > 0, `${through.name} reports that the lease has expired`);
  };
  await Promise.all(cluster.members.map(renew));
  for (const { proxy } of cluster.members) proxy.silence('grpc');
  await Promise.all(cluster.members.map(renew));
}

async function silentSnapshot(cluster: Cluster, model: Model, victim: MemberProcess): Promise<void> {
  await cluster.stop([victim], 'clean stop');
  const others = cluster.members.filter((member) => member !== victim);
  await model.putMany(2 * snapshotCount, others);
  victim.proxy.silenceAfterBytes = cluster.pick([0, 100_000]);
  cluster.start(victim);
  await checkKeys(cluster, model, victim, false);
  assert.equal(victim.proxy.silenceAfterBytes, undefined, 'the member has caught up without a snapshot');
}
