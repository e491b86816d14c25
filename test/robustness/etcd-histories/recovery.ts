import assert from 'node:assert/strict';
import { cpSync, renameSync, rmSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../../pkg/base/errors.ts';
import { readMembershipFile } from '../../../pkg/etcd/server/membership-file.ts';
import { NodeFileSystem } from '../../../pkg/etcd/wal/node-file-system.ts';
import type * as etcd from '../../../pkg/generated/grpc/etcd.ts';
import type { Cluster } from './cluster.ts';
import { badSnapshots, damages, snapshots } from './damage.ts';
import type { MemberProcess } from './member-process.ts';
import type { Model } from './model.ts';
import { allKeys, checkKeys, checkMembers, text } from './read-back.ts';

export type RecoveryOutcome = 'no damage found' | 'refused' | 'no loss' | 'counted loss' | 'unknown loss';

/**
 * Damages the files of some members, and checks what "etcdutl recover" makes of them. The history then continues from a
 * copy of the intact files.
 */
export async function damageAndRecover(cluster: Cluster, model: Model, steps: string[]): Promise<RecoveryOutcome> {
  const { members } = cluster;
  await model.putMany(24);
  await cluster.waitFor('the membership files', () =>
    members.every((member) => savedNameCount(member) === members.length),
  );
  await cluster.stop(members, 'power cut');
  const files = ({ dataDirectory }: MemberProcess, name: string): string => path.join(dataDirectory, name);
  for (const member of members) cpSync(files(member, 'member'), files(member, 'intact'), { recursive: true });

  const victims = cluster.shuffled(members).slice(0, cluster.pick([1, 2, Infinity, Infinity]));
  const withSnapshot = new Set(members.filter((member) => snapshots(member).length > 0));
  // Most places are near the end, where no snapshot covers them.
  const newPlace = (): number => 0.999 * (1 - cluster.fraction() ** 3);
  const commonPlace = newPlace();
  for (const victim of victims) {
    const damage = cluster.pick(damages);
    const place = cluster.pick([commonPlace, commonPlace, newPlace()]);
    steps.push(`${damage.name} of ${victim.name} at ${place.toFixed(3)}`);
    damage(victim, place);
    if (damage === badSnapshots) withSnapshot.delete(victim);
  }

  await expectRefusalAlone(cluster, cluster.pick(victims));
  const mayLose = 2 * victims.length > members.length;
  const outcome = await recoverAll(cluster, model, { mayLose, mayRefuse: withSnapshot.size === 0 });

  await cluster.stop(members, 'power cut');
  for (const member of members) {
    for (const name of ['member', 'member.replaced']) rmSync(files(member, name), { recursive: true, force: true });
    renameSync(files(member, 'intact'), files(member, 'member'));
    cluster.start(member);
  }
  for (const member of members) await checkKeys(cluster, model, member, false);
  return outcome;
}

/** Members write this file in the background. */
function savedNameCount({ dataDirectory }: MemberProcess): number | undefined {
  return readMembershipFile(new NodeFileSystem(), dataDirectory)?.members.filter(({ name }) => name !== '').length;
}

async function expectRefusalAlone(cluster: Cluster, victim: MemberProcess): Promise<void> {
  const others = cluster.members.filter((member) => member !== victim).map(({ name }) => name);
  if (others.length === 0) return;
  const { hasSucceeded, report } = await cluster.recover([victim]);
  if (report.includes('nothing was changed')) return;
  const isRefused = !hasSucceeded && report.includes(`also has the members ${others.sort().join(', ')}.`);
  assert(isRefused, `the recovery of ${victim.name} alone must ask for ${others.join(', ')}: ${report}`);
}

async function recoverAll(
  cluster: Cluster,
  model: Model,
  { mayLose, mayRefuse }: { readonly mayLose: boolean; readonly mayRefuse: boolean },
): Promise<RecoveryOutcome> {
  const { hasSucceeded, report } = await cluster.recover(cluster.members);
  if (!hasSucceeded) {
    assert(mayRefuse && report.includes('neither a snapshot nor'), `the recovery refuses without reason: ${report}`);
    return 'refused';
  }
  const keys = await startOneCluster(cluster);
  const lostCount = [...model.keys].filter(([key, { value }]) => keys.get(key) !== value).length;
  assert(mayLose || lostCount === 0, `${lostCount} puts are lost, although intact members had them: ${report}`);
  if (report.includes('unknown number')) return 'unknown loss';
  const admittedCount = Number(/Lost log entries: at least (\d+)/.exec(report)?.[1] ?? 0);
  assert(lostCount <= admittedCount, `${lostCount} acknowledged puts are lost, but the recovery says: ${report}`);
  if (report.includes('nothing was changed')) return 'no damage found';
  return admittedCount === 0 ? 'no loss' : 'counted loss';
}

/** Starts the members, and writes through each. Returns the keys, which must be the same on all. */
async function startOneCluster(cluster: Cluster): Promise<Map<string, string>> {
  for (const member of cluster.members) cluster.start(member);
  for (const member of cluster.members) {
    // The data may be back at a time with authentication or an alarm.
    await cluster.waitFor('a login', () =>
      member.client.logIn().then(
        () => true,
        (cause: unknown) => errorMessage(cause).includes('authentication is not enabled'),
      ),
    );
    const { alarms = [] } = await cluster.call<etcd.AlarmResponse>(member, 'Maintenance/Alarm');
    for (const alarm of alarms) await cluster.call(member, 'Maintenance/Alarm', { ...alarm, action: 'DEACTIVATE' });
    await checkMembers(cluster, member, true);
    await cluster.call(member, 'KV/Put', { key: Buffer.from(member.name) });
  }
  const [first = new Map<string, string>(), ...others] = await Promise.all(
    cluster.members.map(async (member) => {
      const { kvs = [] } = await cluster.call<etcd.RangeResponse>(member, 'KV/Range', allKeys);
      return new Map(kvs.map(({ key, value }) => [text(key), text(value)]));
    }),
  );
  for (const other of others) assert.deepEqual(other, first, 'the recovered members have different keys');
  return first;
}
