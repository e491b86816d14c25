import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { eventually, TestCluster, type TestMember } from '../../integration/etcd/test-cluster.ts';
import { tools34, tools35 } from '../../integration/etcd/test-tools.ts';

/**
 * The procedure that tutorials teach: `etcdctl snapshot restore --data-dir=NEW`, then members whose directories are
 * under NEW. Members must start with the restored data or report an error, but never start empty.
 */
/** Long, because many processes start at once. */
const leaderTimeoutMs = 90_000;
const testMaxMs = 240_000;
const environment = { ...process.env, ETCDCTL_API: '3' };
let cluster: TestCluster;
let snapshot: string;
let snapshotRevision: number;
let ours: string;

function run(command: string, ...args: readonly string[]): string {
  const { status, stdout, stderr } = spawnSync(command, args, { encoding: 'utf8', env: environment });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${stderr}`);
  return stdout;
}
function ctl(members: readonly TestMember[], ...args: readonly string[]): string {
  return run(
    tools34.etcdctl,
    '--endpoints',
    members.map((member) => cluster.url(member.clientPort)).join(),
    '--command-timeout=5s',
    ...args,
  );
}
function start(directory: string, members: readonly TestMember[] = cluster.members, ...flags: readonly string[]): void {
  for (const member of members) cluster.start(member, '--data-dir', path.join(directory, member.name), ...flags);
}
async function stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
  await Promise.all(cluster.members.map((member) => cluster.end(member, signal)));
}
/** The flags of `etcdctl snapshot restore` for one member of the cluster. */
function flagsOf(member: TestMember): string[] {
  return [
    '--name',
    member.name,
    '--initial-cluster',
    cluster.members.map((one) => `${one.name}=${cluster.url(one.peerPort)}`).join(),
    '--initial-advertise-peer-urls',
    cluster.url(member.peerPort),
  ];
}
interface Status {
  readonly Status: { readonly header: { readonly cluster_id: unknown; readonly revision: number } };
}
/** Reads from each member without consensus, because a linearizable read would hide an empty one. */
async function heldByEach(): Promise<readonly { readonly revision: number; readonly keys: string }[]> {
  return Promise.all(
    cluster.members.map((member) =>
      eventually(async () => {
        ctl([member], 'get', 'ready');
        const [status] = JSON.parse(ctl([member], 'endpoint', 'status', '-w', 'json')) as [Status];
        return Promise.resolve({
          revision: status.Status.header.revision,
          keys: ctl([member], 'get', 'k', '--prefix', '--consistency=s'),
        });
      }, leaderTimeoutMs),
    ),
  );
}
async function rejection(member: TestMember): Promise<string> {
  expect(await cluster.exitCode(member)).toBe(2);
  const lines = cluster.log(member).trimEnd().split('\n');
  return lines.at(-1) ?? '';
}

beforeAll(async () => {
  cluster = await TestCluster.create();
  ours = bundledBinary('etcdutl');
  snapshot = path.join(cluster.directory, 'backup', 'snap.db');
  mkdirSync(path.dirname(snapshot));
  start(path.join(cluster.directory, 'first'));
  await eventually(() => Promise.resolve(ctl(cluster.members, 'put', 'k1', 'one')), leaderTimeoutMs);
  await cluster.waitUntilPublished();
  // A snapshot has only what its member has applied, so the last write goes through the same member.
  const source = cluster.members.slice(0, 1);
  // A put that timed out above may have been applied as well.
  snapshotRevision = JSON.parse(ctl(source, 'put', 'k2', 'two', '-w', 'json')).header.revision;
  ctl(source, 'snapshot', 'save', snapshot);
  for (let i = 0; i < 20; i++) ctl(cluster.members, 'put', 'k3', `later ${i}`);
  await stop();
}, testMaxMs);
afterEach(() => stop('SIGKILL'));
afterAll(() => cluster.destroy());

const restorers: readonly (readonly [string, () => readonly string[]])[] = [
  ['etcdctl 3.4', () => [tools34.etcdctl]],
  ...(tools35.present ? [['etcdutl 3.5', () => [tools35.etcdutl as string]] as const] : []),
  ['coxswain etcdutl', () => [process.execPath, ours]],
];

const describeReal = tools34.present ? describe : describe.skip;
describeReal('restored as it is taught', () => {
  test.each(restorers)(
    'restored once by %s into the parent directory: all three members start with the data',
    async (name, command) => {
      const directory = path.join(cluster.directory, `above-${name.replace(/\W/g, '-')}`);
      const [executable = '', ...first] = command();
      run(executable, ...first, 'snapshot', 'restore', snapshot, `--data-dir=${directory}`);
      start(directory, cluster.members, '--restored-bump-revision', '1000');
      const held = await heldByEach();
      expect(new Set(held.map(({ keys }) => keys))).toEqual(new Set(['k1\none\nk2\ntwo\n']));
      expect(new Set(held.map(({ revision }) => revision)).size).toBe(1);
      expect(held[0]?.revision).toBeGreaterThan(1003);
      const hashes = ctl(cluster.members, 'endpoint', 'hashkv')
        .trim()
        .split('\n')
        .map((line) => line.split(', ')[1]);
      expect(new Set(hashes).size).toBe(1);
      // Clients that have seen later revisions than the snapshot's must get an error that makes them list again.
      expect(() => ctl(cluster.members, 'get', 'k1', '--rev=20')).toThrow('has been compacted');
      ctl(cluster.members, 'put', 'k3', 'anew');
      await stop('SIGKILL');
      start(directory);
      expect(new Set((await heldByEach()).map(({ keys }) => keys))).toEqual(new Set(['k1\none\nk2\ntwo\nk3\nanew\n']));
    },
    testMaxMs,
  );

  test.each(restorers.slice(0, 2))(
    'restored for each member by %s: each converts its directory',
    async (name, command) => {
      const directory = path.join(cluster.directory, `each-${name.replace(/\W/g, '-')}`);
      const [executable = '', ...first] = command();
      for (const member of cluster.members)
        run(
          executable,
          ...first,
          'snapshot',
          'restore',
          snapshot,
          `--data-dir=${path.join(directory, member.name)}`,
          ...flagsOf(member),
        );
      start(directory);
      const held = await heldByEach();
      expect(held.map(({ keys }) => keys)).toEqual(Array(3).fill('k1\none\nk2\ntwo\n'));
      expect(new Set(held.map(({ revision }) => revision))).toEqual(new Set([snapshotRevision]));
      expect(ctl(cluster.members, 'member', 'list').trim().split('\n')).toHaveLength(3);
    },
    testMaxMs,
  );
});

describeReal('restored on two machines of three', () => {
  test(
    'the third member is empty and gets the data from the others',
    async () => {
      const [e1, e2, e3] = cluster.members as [TestMember, TestMember, TestMember];
      const hostDirectory = (member: TestMember): string => path.join(cluster.directory, `machine-of-${member.name}`);
      for (const member of [e1, e2])
        run(
          tools34.etcdctl,
          'snapshot',
          'restore',
          snapshot,
          `--data-dir=${path.join(hostDirectory(member), member.name)}`,
          ...flagsOf(member),
        );
      for (const member of [e1, e2]) start(hostDirectory(member), [member]);
      await eventually(() => Promise.resolve(ctl([e1], 'put', 'k3', 'anew')), leaderTimeoutMs);
      start(hostDirectory(e3), [e3]);
      expect((await heldByEach()).map(({ keys }) => keys)).toEqual(Array(3).fill('k1\none\nk2\ntwo\nk3\nanew\n'));
    },
    testMaxMs,
  );
});

describeReal('never empty where there was data', () => {
  let number = 0;
  let directory: string;
  beforeEach(() => {
    directory = path.join(cluster.directory, `refused-${number++}`);
    mkdirSync(directory);
  });
  const [e1, e2] = [
    (): TestMember => cluster.members[0] as TestMember,
    (): TestMember => cluster.members[1] as TestMember,
  ];

  test(
    'restored for one member only',
    async () => {
      run(
        tools34.etcdctl,
        'snapshot',
        'restore',
        snapshot,
        `--data-dir=${path.join(directory, 'e1')}`,
        ...flagsOf(e1()),
      );
      start(directory, [e2()]);
      expect(await rejection(e2())).toMatch(
        /e2 is empty, but \S+\/e1 contains data that was restored from a snapshot: restore the same snapshot for "e2" too, or restore it once into \S+ for all members$/,
      );
      start(directory, [e1()]);
      await eventually(() => {
        expect(cluster.log(e1())).toContain('converted an upstream etcd data directory');
        return Promise.resolve();
      }, leaderTimeoutMs);
      start(directory, [e2()]);
      expect(await rejection(e2())).toContain('restored from a snapshot');
    },
    testMaxMs,
  );

  test(
    'restored for a member of another name',
    async () => {
      run(tools34.etcdctl, 'snapshot', 'restore', snapshot, `--data-dir=${path.join(directory, 'e1')}`);
      start(directory, [e1()]);
      expect(await rejection(e1())).toMatch(
        /was restored for a member named "default", and this one is "e1": restore it with --name=e1 .*, or restore once into \S+ for all members$/,
      );
    },
    testMaxMs,
  );

  test(
    'an unfinished restore, and invalid files',
    async () => {
      run(tools34.etcdctl, 'snapshot', 'restore', snapshot, `--data-dir=${path.join(directory, 'whole')}`);
      const cases: readonly (readonly [change: (member: string) => void, printed: RegExp])[] = [
        [
          (member) => rmSync(path.join(member, 'wal'), { recursive: true }),
          /without its log, member\/wal, because of an incomplete restore/,
        ],
        [
          (member) => rmSync(path.join(member, 'snap', 'db')),
          /without its database, member\/snap\/db: keep this directory, and restore/,
        ],
        [(member) => writeFileSync(path.join(member, 'snap', 'db'), 'no database'), /not a bbolt database/],
        [
          (member) => {
            for (const name of ['snap', 'wal']) renameSync(path.join(member, name), path.join(member, '..', name));
            rmSync(member, { recursive: true });
          },
          /is inside a data directory/,
        ],
      ];
      for (const [i, [change, printed]] of cases.entries()) {
        const parent = path.join(directory, `case-${i}`);
        cpSync(path.join(directory, 'whole'), parent, { recursive: true });
        change(path.join(parent, 'member'));
        start(parent, [e1()]);
        expect(await rejection(e1())).toMatch(printed);
        expect(existsSync(path.join(parent, 'e1', 'member', 'wal'))).toBe(false);
      }
      mkdirSync(path.join(directory, 'e1'));
      cpSync(snapshot, path.join(directory, 'e1', 'snap.db'));
      start(directory, [e1()]);
      expect(await rejection(e1())).toMatch(
        /contains snap.db, which a member cannot start from: restore the snapshot into a new directory first/,
      );
    },
    testMaxMs,
  );

  test(
    'a former member has lost its directory, and no other member runs',
    async () => {
      cpSync(path.join(cluster.directory, 'first'), directory, { recursive: true });
      rmSync(path.join(directory, 'e2'), { recursive: true });
      start(directory, [e2()]);
      expect(await rejection(e2())).toMatch(
        /e2 is empty, but \S+ shows that "e2" has run in this cluster: its data is lost; remove the member/,
      );
      expect(readdirSync(path.join(directory, 'e2'))).toEqual([]);
    },
    testMaxMs,
  );
});
