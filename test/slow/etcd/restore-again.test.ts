import { spawnSync } from 'node:child_process';
import path from 'node:path';
import { must } from '../../../pkg/base/assert.ts';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { openStorage } from '../../../pkg/apiserver/storage/open-storage.ts';
import { contractPod, contractPods } from '../../../pkg/apiserver/storage/storage.contract.ts';
import type { Storage } from '../../../pkg/apiserver/storage/storage.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { hostFeature, testWith } from '../../../pkg/base/testing/host-features.ts';
import { eventually, TestCluster, type TestMember } from '../../integration/etcd/test-cluster.ts';
import { tools34 } from '../../integration/etcd/test-tools.ts';

/**
 * Restores the same snapshot repeatedly under a running API server storage layer. It must never keep state from in
 * between, so every restore must start after all revisions of the previous one.
 */
const testMaxMs = 300_000;
const bump = ['--restored-bump-revision', '1000000000'];
const ending = new AbortController();
let cluster: TestCluster;

beforeAll(async () => {
  cluster = await TestCluster.create();
});
afterAll(async () => {
  ending.abort();
  await cluster.destroy();
});

function run(command: readonly string[], ...args: readonly string[]): string {
  const [executable = '', ...first] = command;
  const { status, stdout, stderr } = spawnSync(executable, [...first, ...args], {
    encoding: 'utf8',
    env: { ...process.env, ETCDCTL_API: '3' },
  });
  if (status !== 0) throw new Error(`${executable} ${args.join(' ')}: ${stderr}`);
  return stdout;
}
function ctl(members: readonly TestMember[], ...args: readonly string[]): string {
  const endpoints = members.map((member) => cluster.url(member.clientPort)).join();
  return run([tools34.etcdctl], '--endpoints', endpoints, '--command-timeout=5s', ...args);
}
function restore(command: readonly string[], directory: string, how: 'once' | 'for each member'): void {
  const snapshot = path.join(cluster.directory, 'backup.db');
  if (how === 'once') {
    run(command, 'snapshot', 'restore', snapshot, `--data-dir=${directory}`);
    return;
  }
  for (const { name, peerPort } of cluster.members)
    run(
      command,
      ...['snapshot', 'restore', snapshot, `--data-dir=${path.join(directory, name)}`, `--name=${name}`],
      `--initial-cluster=${cluster.members.map((one) => `${one.name}=${cluster.url(one.peerPort)}`).join()}`,
      `--initial-advertise-peer-urls=${cluster.url(peerPort)}`,
    );
}
function start(directory: string, members: readonly TestMember[]): void {
  for (const member of members) cluster.start(member, '--data-dir', path.join(directory, member.name), ...bump);
}
async function names(storage: Storage): Promise<string> {
  const { items } = await storage.list(contractPods, { match: 'latest' });
  return items.map(({ key }) => key.name).join();
}
async function create(storage: Storage, name: string): Promise<number> {
  return (await storage.create(contractPods, { namespace: 'a', name }, contractPod('a', name))).revision;
}
/** Watches from `revision`, and returns the code of the error that ends it. */
async function endOfWatch(storage: Storage, revision: number): Promise<unknown> {
  try {
    for await (const _ of storage.watch(contractPods, {
      fromRevision: revision,
      signal: new AbortController().signal,
    }));
  } catch (cause) {
    return (cause as { readonly code?: unknown }).code;
  }
  return undefined;
}

testWith(hostFeature('etcd 3.4', tools34.present))(
  'the same snapshot is restored four times: cached lists, watches and revisions never go back',
  async () => {
    const { members } = cluster;
    const [first, second, third] = members as [TestMember, TestMember, TestMember];
    const ours = [process.execPath, bundledBinary('etcdutl')];
    start(path.join(cluster.directory, 'first'), members);
    const storage = openStorage(
      {
        endpoints: members.map((member) => cluster.url(member.clientPort)),
        mediaType: 'application/json',
        compactionIntervalMs: 0,
      },
      { clock: new SystemClock(), logger: silentLogger, signal: ending.signal },
    );
    await eventually(() => create(storage, 'kept'));
    ctl([first], 'snapshot', 'save', path.join(cluster.directory, 'backup.db'));
    let seen = 0;
    for (const [i, [command, how]] of (
      [
        [[tools34.etcdctl], 'once'],
        [[tools34.etcdctl], 'for each member'],
        [ours, 'once'],
        [ours, 'for each member'],
      ] as const
    ).entries()) {
      for (let n = 0; n < 20; n++) seen = await create(storage, `lost-${i}-${n}`);
      expect(await names(storage)).toContain(`lost-${i}-19`);
      const watching = endOfWatch(storage, seen);
      await Promise.all(members.map((member) => cluster.end(member, 'SIGKILL')));

      const directory = path.join(cluster.directory, `restored-${i}`);
      restore(command, directory, how);
      start(directory, [first, second]);
      const next = await eventually(() => create(storage, 'next'));
      expect(next).toBeGreaterThan(seen + 1);
      expect(await names(storage)).toBe('kept,next');
      expect(await watching).toBe('compacted');
      expect(() => ctl([first], 'get', 'k', `--rev=${seen}`)).toThrow('has been compacted');

      // A member that starts later reaches the same revisions.
      start(directory, [third]);
      const held = await eventually(() => {
        const hashes = ctl(members, 'endpoint', 'hashkv', `--rev=${next}`).trim().split('\n');
        return Promise.resolve(hashes.map((line) => must(line.split(', ')[1], 'a hash')));
      });
      expect(held).toHaveLength(3);
      expect(new Set(held).size).toBe(1);
      seen = next;
    }
    await storage.close();
  },
  testMaxMs,
);
