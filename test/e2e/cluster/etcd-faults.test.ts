import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { setTimeout as delay } from 'node:timers/promises';
import { checkLinearizable } from '../../simulation/linearizability.ts';
import { eventually } from './cluster.ts';
import type { ClientResult } from './etcd-client.ts';
import { EtcdMachines, type EtcdMachine } from './etcd-hosts.ts';

const mebibyte = 1024 * 1024;

describe('etcd under faults, with clients at full speed', () => {
  let lab: EtcdMachines;
  let members: EtcdMachine[];
  let running: { stop(): Promise<ClientResult> } | undefined;
  let run = 0;

  beforeAll(async () => {
    lab = await EtcdMachines.create();
    members = [await lab.add('e1'), await lab.add('e2'), await lab.add('e3', 96 * mebibyte)];
    for (const machine of members) lab.start(machine, members);
    await eventually(
      'the cluster answers',
      () => lab.ctl(members, 'put', 'ready', 'yes', '--command-timeout=2s'),
      (text) => text === 'OK\n',
      20_000,
    );
  }, 60_000);
  afterEach(async () => {
    await running?.stop().catch(() => undefined);
    running = undefined;
  });
  afterAll(() => lab.destroy());

  interface Status {
    readonly header: { readonly member_id: unknown };
    readonly leader: unknown;
  }
  /**
   * Returns the current leader. Ids are compared as text: JSON numbers lose precision, but in the same way on both
   * sides.
   */
  async function leader(): Promise<EtcdMachine> {
    for (const machine of members) {
      const text = await lab
        .ctl([machine], 'endpoint', 'status', '-w', 'json', '--command-timeout=1s', '--dial-timeout=500ms')
        .catch(() => '[]');
      const status = (JSON.parse(text) as readonly { readonly Status: Status }[])[0]?.Status;
      if (status !== undefined && String(status.leader) === String(status.header.member_id)) return machine;
    }
    throw new Error('there is no leader');
  }
  const followers = async (): Promise<EtcdMachine[]> => {
    const leads = await leader();
    return members.filter((machine) => machine !== leads);
  };

  function load(targets: readonly EtcdMachine[] = members): void {
    running = lab.load(`run${run++}`, targets);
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
    for (const machine of members) await expectAll(machine, result);
    const hashes = await eventually(
      'all members have the same data',
      () => lab.ctl(members, 'endpoint', 'hashkv'),
      (text) =>
        new Set(
          text
            .trim()
            .split('\n')
            .map((line) => line.split(', ')[1]),
        ).size === 1,
      20_000,
    );
    expect(hashes.trim().split('\n')).toHaveLength(members.length);
    expect(await lab.ctl(members, 'alarm', 'list')).not.toContain('CORRUPT');
    return result;
  }
  async function expectAll(machine: EtcdMachine, { acknowledged }: ClientResult): Promise<void> {
    const prefix = acknowledged[0]?.key.replace(/own\/.*/, 'own/') ?? '';
    const { kvs } = await eventually(
      `${machine.name} answers`,
      async () =>
        JSON.parse(await lab.ctl([machine], 'get', prefix, '--prefix', '-w', 'json')) as {
          readonly kvs: readonly { readonly key: string; readonly value: string; readonly mod_revision: number }[];
        },
      () => true,
      20_000,
    );
    const held = new Map(kvs.map((kv) => [Buffer.from(kv.key, 'base64').toString(), kv]));
    const lost = acknowledged.filter(
      ({ key, value, revision }) =>
        held.get(key)?.mod_revision !== revision ||
        Buffer.from(held.get(key)?.value ?? '', 'base64').toString() !== value,
    );
    expect({ machine: machine.name, lost }).toEqual({ machine: machine.name, lost: [] });
  }

  test('kill -9 of each member in turn, the leader first', async () => {
    load();
    await delay(1000);
    const first = await leader();
    for (const victim of [first, ...members.filter((machine) => machine !== first)]) {
      await lab.end(victim, 'SIGKILL');
      await delay(1200);
      lab.start(victim, members);
      await delay(1500);
    }
    await stopAndCheck();
  }, 60_000);

  test('the leader is suspended for 10 s and resumed', async () => {
    load();
    await delay(500);
    const victim = await leader();
    lab.signal(victim, 'SIGSTOP');
    await delay(10_000);
    lab.signal(victim, 'SIGCONT');
    await delay(1500);
    expect((await stopAndCheck()).longestGapMs).toBeLessThan(9000);
  }, 60_000);

  test('partitions: the leader isolated; the leader receives nothing; the leader sends nothing; a follower receives nothing', async () => {
    load();
    const cuts: readonly [() => Promise<EtcdMachine>, readonly ('in' | 'out')[]][] = [
      [leader, ['in', 'out']],
      [leader, ['in']],
      [leader, ['out']],
      [async () => (await followers())[0] as EtcdMachine, ['in']],
    ];
    for (const [choose, directions] of cuts) {
      await delay(700);
      const victim = await eventually('a leader is elected', choose, () => true, 10_000);
      for (const direction of directions)
        await lab.cut(
          victim,
          direction,
          members.filter((machine) => machine !== victim),
        );
      await delay(3000);
      await lab.heal(victim);
    }
    await delay(1500);
    await stopAndCheck();
  }, 60_000);

  test('a member is replaced: removed, added as a learner with new data, promoted', async () => {
    load();
    await delay(500);
    const [victim] = (await followers()) as [EtcdMachine];
    const ids = async (): Promise<Map<string, string>> =>
      new Map(
        (
          await lab.ctl(
            members.filter((machine) => machine !== victim),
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
        lab.ctl(
          members.filter((machine) => machine !== victim),
          'member',
          'remove',
          (await ids()).get(lab.peerUrl(victim)) as string,
        ),
      (text) => text.includes('removed from cluster'),
      20_000,
    );
    await eventually(
      'the removed member has ended',
      async () => victim.process?.exitCode,
      (code) => code === 1,
      20_000,
    );
    await lab.on(victim, 'rm', '-rf', victim.dataDirectory);
    const rest = members.filter((machine) => machine !== victim);
    await eventually(
      'the member is added',
      () => lab.ctl(rest, 'member', 'add', victim.name, '--learner', `--peer-urls=${lab.peerUrl(victim)}`),
      (text) => text.includes('added to cluster'),
      20_000,
    );
    lab.start(victim, members, '--initial-cluster-state', 'existing');
    await eventually(
      'the learner is promoted',
      async () => lab.ctl(rest, 'member', 'promote', (await ids()).get(lab.peerUrl(victim)) as string),
      (text) => text.includes('promoted'),
      20_000,
    );
    await stopAndCheck();
  }, 60_000);

  test('rolling restart: writes pause for less than 5 s', async () => {
    load();
    await delay(500);
    for (const machine of members) {
      await lab.end(machine, 'SIGTERM');
      lab.start(machine, members);
      await eventually(
        `${machine.name} is back`,
        () => lab.ctl([machine], 'get', 'ready', '--command-timeout=2s'),
        (text) => text === 'ready\nyes\n',
        20_000,
      );
    }
    expect((await stopAndCheck()).longestGapMs).toBeLessThan(5000);
  }, 60_000);

  test('a full file system raises NOSPACE without data loss; writes continue when space is available again', async () => {
    const full = members.find((machine) => machine.name === 'e3') as EtcdMachine;
    load();
    await delay(500);
    await lab.on(full, 'sh', '-c', `cat /dev/zero > ${full.dataDirectory}/../filler 2>/dev/null || true`);
    await eventually(
      'NOSPACE is raised',
      async () => {
        for (let i = 0; i < 6; i++) await lab.putLarge(members, `big/${i}`, mebibyte).catch(() => undefined);
        return lab.ctl(members, 'alarm', 'list');
      },
      (text) => text.includes('NOSPACE'),
      30_000,
    );
    await expect(lab.ctl(members, 'put', 'refused', 'yes')).rejects.toThrow(
      'etcdserver: mvcc: database space exceeded',
    );
    await lab.on(full, 'rm', `${full.dataDirectory}/../filler`);
    await lab.ctl(members, 'del', 'big/', '--prefix');
    if (full.process?.exitCode !== null) lab.start(full, members);
    await eventually(
      'writes succeed again',
      () => lab.ctl(members, 'put', 'taken', 'yes'),
      (text) => text === 'OK\n',
      20_000,
    );
    await stopAndCheck();
  }, 90_000);
});
