import { spawn, spawnSync } from 'node:child_process';
import { readdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { eventually, TestCluster, type TestMember } from '../../integration/etcd/test-cluster.ts';
import { tools34, tools35, type RealTools } from '../../integration/etcd/test-tools.ts';

/** Upstream's members are stopped, and ours start from their directories. */
const waitMaxMs = 90_000;
const testMaxMs = 240_000;
let cluster: TestCluster;

beforeEach(async () => {
  cluster = await TestCluster.create();
});
afterEach(() => cluster.destroy());

function ctl(members: readonly TestMember[], args: readonly string[], input?: string): string {
  const endpoints = members.map((member) => cluster.url(member.clientPort)).join();
  const { status, stdout, stderr } = spawnSync(
    tools34.etcdctl,
    ['--endpoints', endpoints, '--command-timeout=5s', ...args],
    { encoding: 'utf8', env: { ...process.env, ETCDCTL_API: '3' }, input },
  );
  if (status !== 0) throw new Error(`etcdctl ${args.join(' ')}: ${stderr}`);
  return stdout;
}

/** Starts upstream's etcd as a member of a cluster of `members`. */
function startReal(
  tools: RealTools,
  member: TestMember,
  members: readonly TestMember[],
  flags: readonly string[],
): void {
  const [client, peer] = [cluster.url(member.clientPort), cluster.url(member.peerPort)];
  member.process = spawn(
    tools.etcd,
    [
      ...['--name', member.name, '--data-dir', path.join(cluster.directory, member.name)],
      ...['--listen-client-urls', client, '--advertise-client-urls', client],
      ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
      ...['--initial-cluster', initialCluster(members), ...flags],
    ],
    { stdio: 'ignore' },
  );
}

function initialCluster(members: readonly TestMember[]): string {
  return members.map((one) => `${one.name}=${cluster.url(one.peerPort)}`).join();
}

interface KeyValue {
  readonly key: string;
  readonly mod_revision: number;
}

/** The keys and their revisions, from a serializable read on one member once it has a leader. */
function heldBy(member: TestMember): Promise<string> {
  return eventually(() => {
    ctl([member], ['get', 'ready']);
    const { kvs } = JSON.parse(
      ctl([member], ['get', 'k', '--prefix', '--keys-only', '--consistency=s', '-w', 'json']),
    ) as { readonly kvs: readonly KeyValue[] };
    return Promise.resolve(kvs.map((kv) => `${Buffer.from(kv.key, 'base64').toString()}@${kv.mod_revision}`).join(' '));
  }, waitMaxMs);
}

/** The hash of all keys, values and revisions in each member. */
function hashes(members: readonly TestMember[]): Set<string | undefined> {
  return new Set(
    ctl(members, ['endpoint', 'hashkv'])
      .trim()
      .split('\n')
      .map((line) => line.split(', ')[1]),
  );
}

describe.each([tools34, tools35].filter((tools) => tools.present))("upstream's etcd $release", (tools) => {
  test(
    'three members killed under load continue as Coxswain members with every acknowledged write',
    async () => {
      const { members } = cluster;
      for (const member of members) startReal(tools, member, members, []);
      await eventually(() => Promise.resolve(ctl(members, ['put', 'k0', 'x'])), waitMaxMs);
      const lease = ctl(members, ['lease', 'grant', '3600']).split(' ')[1] as string;
      for (let i = 1; i <= 5; i++) ctl(members, ['put', `k${i}`, 'x', `--lease=${lease}`]);
      ctl(members, ['del', 'k3']);
      ctl(members, ['txn'], 'value("k4") = "x"\n\nput k4 yy\nput k5 yyy\n\n\n');
      const before = hashes([members[0] as TestMember]);
      await Promise.all(members.map((member) => cluster.end(member, 'SIGKILL')));

      cluster.startAll();
      expect(new Set(await Promise.all(members.map(heldBy)))).toEqual(new Set(['k0@2 k1@3 k2@4 k4@9 k5@9']));
      expect(hashes(members)).toEqual(before);
      expect(ctl(members, ['member', 'list']).match(/, started, /g)).toHaveLength(3);
      expect(ctl(members, ['lease', 'timetolive', lease, '--keys'])).toContain('k1');
      ctl(members, ['put', 'k0', 'anew']);
    },
    testMaxMs,
  );

  test(
    'with a purged log, the membership comes from the snapshot',
    async () => {
      const alone = [cluster.members[0] as TestMember];
      const [member] = alone as [TestMember];
      startReal(
        tools,
        member,
        alone,
        ['--snapshot-count=10', '--unsafe-no-fsync'].slice(0, tools.release === '3.4' ? 1 : 2),
      );
      await eventually(() => Promise.resolve(ctl(alone, ['put', 'k0', 'x'])), waitMaxMs);
      // A log segment is 64 MB, and the first is needed until a later snapshot is taken.
      for (let i = 0; i < 80; i++) ctl(alone, ['put', `k${i % 3}`], 'x'.repeat(1_000_000));
      const before = hashes(alone);
      await cluster.end(member, 'SIGKILL');
      const log = path.join(cluster.directory, member.name, 'member', 'wal');
      const segments = readdirSync(log).filter((file) => file.endsWith('.wal'));
      expect(segments).toHaveLength(2);
      // Upstream removes it within half a minute.
      rmSync(path.join(log, segments.sort()[0] as string));

      cluster.start(member, '--initial-cluster', initialCluster(alone));
      expect(await heldBy(member)).toBe('k0@81 k1@82 k2@80');
      expect(hashes(alone)).toEqual(before);
      expect(ctl(alone, ['member', 'list']).match(/, started, e1, /g)).toHaveLength(1);
    },
    testMaxMs,
  );
});
