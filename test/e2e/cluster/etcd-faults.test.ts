import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { checkLinearizable } from '../../robustness/simulation/linearizability.ts';
import { eventually } from './cluster.ts';
import type { ClientResult } from './etcd-client.ts';
import { EtcdHosts, type EtcdHost, type Load } from './etcd-hosts.ts';

const mebibyte = 1024 * 1024;

describe('etcd under faults, with clients at full speed', () => {
  let etcd: EtcdHosts;
  let members: EtcdHost[];
  let running: Load | undefined;
  let run = 0;

  beforeAll(async () => {
    etcd = await EtcdHosts.create();
    members = [await etcd.add('e1'), await etcd.add('e2'), await etcd.add('e3', 96 * mebibyte)];
    for (const host of members) etcd.start(host, members);
    await eventually(
      'the cluster responds',
      () => etcd.ctl(members, 'put', 'ready', 'yes', '--command-timeout=2s'),
      (text) => text === 'OK\n',
    );
  });
  afterEach(async () => {
    await running?.stop().catch(() => undefined);
    running = undefined;
  });
  afterAll(() => etcd.destroy());

  interface Status {
    readonly header: { readonly member_id: unknown };
    readonly leader: unknown;
  }
  /**
   * Returns the current leader. Ids are compared as text: JSON numbers lose precision, but in the same way on both
   * sides.
   */
  async function findLeader(): Promise<EtcdHost> {
    for (const host of members) {
      const status = await statusOf(host).catch(() => undefined);
      if (status !== undefined && String(status.leader) === String(status.header.member_id)) return host;
    }
    throw new Error('there is no leader');
  }
  const leader = (): Promise<EtcdHost> => eventually('a leader is elected', findLeader, () => true);
  async function statusOf(host: EtcdHost): Promise<Status | undefined> {
    const text = await etcd.ctl([host], 'endpoint', 'status', '-w', 'json');
    return (JSON.parse(text) as readonly { readonly Status: Status }[])[0]?.Status;
  }
  const followers = async (): Promise<EtcdHost[]> => {
    const leads = await leader();
    return members.filter((host) => host !== leads);
  };

  /** Waits for more acknowledged writes than the clients can have had in flight. */
  async function writesContinue(): Promise<void> {
    const count = (): number => running?.writes() ?? 0;
    const before = count();
    await eventually(
      'more acknowledged writes',
      async () => count(),
      (writes) => writes > before + 30,
    );
  }
  async function load(): Promise<void> {
    running = etcd.load(`run${run++}`, members);
    await writesContinue();
  }
  async function restart(host: EtcdHost): Promise<void> {
    etcd.start(host, members);
    await isServing(host);
  }
  function isServing(host: EtcdHost): Promise<string> {
    return eventually(
      `${host.name} serves a linearizable read`,
      () => etcd.ctl([host], 'get', 'ready', '--command-timeout=2s'),
      (text) => text === 'ready\nyes\n',
    );
  }
  /** Stops the clients and checks their results against all members. */
  async function stopAndCheck(): Promise<ClientResult> {
    const result = (await running?.stop()) as ClientResult;
    running = undefined;
    const done = result.history.filter((entry) => entry.outcome !== undefined).length;
    process.stderr.write(
      `  ${done} calls answered, ${result.history.length - done} without an answer, ${result.acknowledged.length} keys acknowledged, longest pause of writes ${result.longestGapMs} ms; ${JSON.stringify(result.errors)}\n`,
    );
    const verdict = checkLinearizable(result.history);
    if (verdict.kind === 'violated')
      throw new Error(`not linearizable: ${verdict.explanation} at ${JSON.stringify(verdict.entry)}`);
    expect(verdict.kind).toBe('linearizable');
    expect(done).toBeGreaterThan(100);
    for (const host of members) await expectAll(host, result);
    const hashes = await eventually(
      'all members have the same data',
      () => etcd.ctl(members, 'endpoint', 'hashkv'),
      (text) =>
        new Set(
          text
            .trim()
            .split('\n')
            .map((line) => line.split(', ')[1]),
        ).size === 1,
    );
    expect(hashes.trim().split('\n')).toHaveLength(members.length);
    expect(await etcd.ctl(members, 'alarm', 'list')).not.toContain('CORRUPT');
    return result;
  }
  async function expectAll(host: EtcdHost, { acknowledged }: ClientResult): Promise<void> {
    const prefix = acknowledged[0]?.key.replace(/own\/.*/, 'own/') ?? '';
    const { kvs } = await eventually(
      `${host.name} answers`,
      async () =>
        JSON.parse(await etcd.ctl([host], 'get', prefix, '--prefix', '-w', 'json')) as {
          readonly kvs: readonly { readonly key: string; readonly value: string; readonly mod_revision: number }[];
        },
      () => true,
    );
    const held = new Map(kvs.map((kv) => [Buffer.from(kv.key, 'base64').toString(), kv]));
    const lost = acknowledged.filter(
      ({ key, value, revision }) =>
        held.get(key)?.mod_revision !== revision ||
        Buffer.from(held.get(key)?.value ?? '', 'base64').toString() !== value,
    );
    expect({ host: host.name, lost }).toEqual({ host: host.name, lost: [] });
  }

  test('kill -9 of each member in turn, the leader first', async () => {
    await load();
    const first = await leader();
    for (const victim of [first, ...members.filter((host) => host !== first)]) {
      await etcd.end(victim, 'SIGKILL');
      await writesContinue();
      await restart(victim);
    }
    await stopAndCheck();
  });

  test('writes continue while the leader is suspended, and it rejoins when it is resumed', async () => {
    await load();
    const victim = await leader();
    etcd.signal(victim, 'SIGSTOP');
    await writesContinue().finally(() => etcd.signal(victim, 'SIGCONT'));
    await isServing(victim);
    await writesContinue();
    await stopAndCheck();
  });

  test('partitions: the leader isolated; the leader receives nothing; the leader sends nothing; a follower receives nothing', async () => {
    await load();
    const cuts: readonly [() => Promise<EtcdHost>, readonly ('in' | 'out')[]][] = [
      [leader, ['in', 'out']],
      [leader, ['in']],
      [leader, ['out']],
      [async () => (await followers())[0] as EtcdHost, ['in']],
    ];
    for (const [choose, directions] of cuts) {
      const victim = await choose();
      for (const direction of directions)
        await etcd.cut(
          victim,
          direction,
          members.filter((host) => host !== victim),
        );
      await eventually(
        `${victim.name} has lost its leader or its leadership`,
        () => statusOf(victim),
        (status) => status !== undefined && !status.leader,
      );
      await writesContinue();
      await etcd.heal(victim);
      await isServing(victim);
    }
    await writesContinue();
    await stopAndCheck();
  });

  test('a member is replaced: removed, added as a learner with new data, promoted', async () => {
    await load();
    const [victim] = (await followers()) as [EtcdHost];
    const ids = async (): Promise<Map<string, string>> =>
      new Map(
        (
          await etcd.ctl(
            members.filter((host) => host !== victim),
            'member',
            'list',
          )
        )
          .trim()
          .split('\n')
          .map((line) => line.split(', ') as [string, string, string, string])
          .map(([id, , , url]) => [url, id]),
      );
    await eventually(
      'the member can be removed',
      async () =>
        etcd.ctl(
          members.filter((host) => host !== victim),
          'member',
          'remove',
          (await ids()).get(etcd.peerUrl(victim)) as string,
        ),
      (text) => text.includes('removed from cluster'),
    );
    await eventually(
      'the removed member has ended',
      async () => victim.process?.exitCode,
      (code) => code === 1,
    );
    await etcd.on(victim, 'rm', '-rf', victim.dataDirectory);
    const rest = members.filter((host) => host !== victim);
    await eventually(
      'the member is added',
      () => etcd.ctl(rest, 'member', 'add', victim.name, '--learner', `--peer-urls=${etcd.peerUrl(victim)}`),
      (text) => text.includes('added to cluster'),
    );
    etcd.start(victim, members, '--initial-cluster-state', 'existing');
    await eventually(
      'the learner is promoted',
      async () => etcd.ctl(rest, 'member', 'promote', (await ids()).get(etcd.peerUrl(victim)) as string),
      (text) => text.includes('promoted'),
    );
    await stopAndCheck();
  });

  test('writes continue during a rolling restart', async () => {
    await load();
    for (const host of members) {
      await etcd.end(host, 'SIGTERM');
      await writesContinue();
      await restart(host);
    }
    await stopAndCheck();
  });

  test('a full file system raises NOSPACE without data loss; writes continue when space is available again', async () => {
    const full = members.find((host) => host.name === 'e3') as EtcdHost;
    await load();
    await etcd.on(full, 'sh', '-c', `cat /dev/zero > ${full.dataDirectory}/../filler 2>/dev/null || true`);
    await eventually(
      'NOSPACE is raised',
      async () => {
        for (let i = 0; i < 6; i++) await etcd.putLarge(members, `big/${i}`, mebibyte).catch(() => undefined);
        return etcd.ctl(members, 'alarm', 'list');
      },
      (text) => text.includes('NOSPACE'),
    );
    await expect(etcd.ctl(members, 'put', 'refused', 'yes')).rejects.toThrow(
      'etcdserver: mvcc: database space exceeded',
    );
    await etcd.on(full, 'rm', `${full.dataDirectory}/../filler`);
    await etcd.ctl(members, 'del', 'big/', '--prefix');
    if (full.process?.exitCode !== null) etcd.start(full, members);
    await eventually(
      'writes succeed again',
      () => etcd.ctl(members, 'put', 'taken', 'yes'),
      (text) => text === 'OK\n',
    );
    await stopAndCheck();
  });
});
