import { spawn, spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readdirSync, renameSync, rmSync, writeSync } from 'node:fs';
import path from 'node:path';
import { eventually, TestCluster, type TestMember } from '../../integration/etcd/test-cluster.ts';
import { tools34 } from '../../integration/etcd/test-tools.ts';

/**
 * A member whose data is corrupt, missing or not mounted must fail with the reason. It must never start empty, or vote
 * as if it had its data.
 */
const testMaxMs = 240_000;
let cluster: TestCluster;

beforeEach(async () => {
  cluster = await TestCluster.create();
});
afterEach(() => cluster.destroy());

function ctl(members: readonly TestMember[], ...args: readonly string[]): string {
  const endpoints = members.map((member) => cluster.url(member.clientPort)).join();
  const { status, stdout, stderr } = spawnSync(
    tools34.etcdctl,
    ['--endpoints', endpoints, '--command-timeout=3s', ...args],
    { encoding: 'utf8', env: { ...process.env, ETCDCTL_API: '3' } },
  );
  if (status !== 0) throw new Error(`etcdctl ${args.join(' ')}: ${stderr}`);
  return stdout;
}
/** Waits until the member has exited, and returns the last line of its log. */
async function rejection(member: TestMember): Promise<string> {
  expect(await cluster.exitCode(member)).toBeGreaterThan(0);
  return cluster.log(member).trimEnd().split('\n').at(-1) ?? '';
}

const describeReal = tools34.present ? describe : describe.skip;
describeReal('a single member', () => {
  test(
    'whose --wal-dir is not mounted',
    async () => {
      const [e1] = cluster.members.splice(0, 3) as [TestMember];
      cluster.members.push(e1);
      const disk = path.join(cluster.directory, 'disk');
      const flags = ['--wal-dir', path.join(disk, 'wal')];
      cluster.start(e1, ...flags);
      await eventually(() => Promise.resolve(ctl([e1], 'put', 'k', 'acknowledged')));
      await cluster.end(e1, 'SIGKILL');
      renameSync(disk, `${disk}-unmounted`);
      mkdirSync(disk);
      cluster.start(e1, ...flags);
      expect(await rejection(e1)).toMatch(/disk\/wal has no log, but \S+\/e1\/member\/begun shows .* mount that disk/);
      rmSync(disk, { recursive: true });
      renameSync(`${disk}-unmounted`, disk);
      cluster.start(e1, ...flags);
      expect(await eventually(() => Promise.resolve(ctl([e1], 'get', 'k')))).toContain('acknowledged');
    },
    testMaxMs,
  );

  test(
    'which started from a restored parent directory, and whose log is corrupt or gone',
    async () => {
      const [e1] = cluster.members.splice(0, 3) as [TestMember];
      cluster.members.push(e1);
      cluster.start(e1);
      await eventually(() => Promise.resolve(ctl([e1], 'put', 'k', 'from the backup')));
      const backup = path.join(cluster.directory, 'backup.db');
      ctl([e1], 'snapshot', 'save', backup);
      await cluster.end(e1, 'SIGTERM');
      const above = path.join(cluster.directory, 'above');
      ctl([], 'snapshot', 'restore', backup, `--data-dir=${above}`);
      const data = path.join(above, 'e1');
      const flags = ['--data-dir', data];
      cluster.start(e1, ...flags);
      await eventually(() => Promise.resolve(ctl([e1], 'put', 'k', 'later')));
      await cluster.end(e1, 'SIGKILL');

      const wal = path.join(data, 'member', 'wal');
      const first = path.join(wal, readdirSync(wal).sort()[0] ?? '');
      const file = openSync(first, 'r+');
      writeSync(file, Buffer.from([0xff]), 0, 1, 40);
      closeSync(file);
      cluster.start(e1, ...flags);
      expect(await rejection(e1)).toContain(`${first}: the record at offset 0 is damaged`);
      renameSync(data, `${data}-unmounted`);
      cluster.start(e1, ...flags);
      expect(await rejection(e1)).toMatch(/above\/e1 is empty, but \S+\/e1\.begun shows .* remove that file$/);
    },
    testMaxMs,
  );
});

describeReal('a voter that lost its disk', () => {
  test(
    'is not readmitted under its old ID by a minority or a majority, and can be replaced as its error describes',
    async () => {
      const [e1, e2, e3] = cluster.members as [TestMember, TestMember, TestMember];
      cluster.startAll();
      await cluster.waitUntilPublished();
      await cluster.end(e3, 'SIGKILL');
      await eventually(() => Promise.resolve(ctl([e1], 'put', 'k', 'acknowledged by e1 and e2')));
      await Promise.all([e1, e2].map((member) => cluster.end(member, 'SIGKILL')));
      rmSync(path.join(cluster.directory, 'e2'), { recursive: true });

      // Only e3 responds, and it does not have the key.
      const listened = (): number => cluster.log(e3).split('listening for clients').length;
      const before = listened();
      cluster.start(e3);
      await eventually(() => {
        expect(listened()).toBeGreaterThan(before);
        return Promise.resolve();
      });
      cluster.start(e2, '--initial-cluster-state', 'existing');
      expect(await rejection(e2)).toMatch(/has already been bootstrapped|start a majority of the others first/);
      cluster.start(e1);
      await eventually(() => Promise.resolve(ctl([e1], 'get', 'k')));
      for (const state of ['existing', 'new']) {
        cluster.start(
          e2,
          '--data-dir',
          path.join(cluster.directory, `empty-${state}`),
          '--initial-cluster-state',
          state,
        );
        expect(await rejection(e2)).toMatch(/has already been bootstrapped.* member remove.* member add/);
      }
      const id = /^(\w+), started, e2,/m.exec(ctl([e1], 'member', 'list'))?.[1] ?? '';
      ctl([e1], 'member', 'remove', id);
      await eventually(() =>
        Promise.resolve(ctl([e1], 'member', 'add', 'e2', `--peer-urls=${cluster.url(e2.peerPort)}`)),
      );
      cluster.start(e2, '--initial-cluster-state', 'existing');
      expect(await eventually(() => Promise.resolve(ctl([e2], 'get', 'k')))).toContain('acknowledged by e1 and e2');
    },
    testMaxMs,
  );
});

describeReal('a directory that another process uses', () => {
  test(
    'a replacement that starts before its predecessor has exited waits for it, and has all of its writes',
    async () => {
      const [e1, successor] = cluster.members.splice(0, 3) as [TestMember, TestMember];
      cluster.members.push(e1);
      const flags = ['--data-dir', path.join(cluster.directory, 'shared')];
      cluster.start(e1, ...flags);
      await eventually(() => Promise.resolve(ctl([e1], 'put', 'k', 'before')));
      cluster.members.push(successor);
      cluster.start(successor, '--initial-cluster', `e2=${cluster.url(successor.peerPort)}`, ...flags);
      await eventually(() => {
        expect(cluster.log(successor)).toContain('is in use by another etcd process');
        return Promise.resolve();
      });
      ctl([e1], 'put', 'k', 'meanwhile');
      await cluster.end(e1, 'SIGKILL');
      expect(await eventually(() => Promise.resolve(ctl([successor], 'get', 'k')))).toContain('meanwhile');
    },
    testMaxMs,
  );

  test(
    "a member that replaces upstream's etcd also waits for it and has all of its writes",
    async () => {
      const [e1] = cluster.members.splice(0, 3) as [TestMember];
      cluster.members.push(e1);
      const [client, peer] = [cluster.url(e1.clientPort), cluster.url(e1.peerPort)];
      const upstream = spawn(
        tools34.etcd,
        [
          ...['--name', 'e1', '--data-dir', path.join(cluster.directory, 'e1'), '--initial-cluster', `e1=${peer}`],
          ...['--listen-client-urls', client, '--advertise-client-urls', client],
          ...['--listen-peer-urls', peer, '--initial-advertise-peer-urls', peer],
        ],
        { stdio: 'ignore' },
      );
      const gone = new Promise((resolve) => {
        upstream.once('exit', resolve);
      });
      try {
        await eventually(() => Promise.resolve(ctl([e1], 'put', 'k', 'before')));
        cluster.start(e1);
        await eventually(() => {
          expect(cluster.log(e1)).toContain('is in use by another etcd process');
          return Promise.resolve();
        });
        ctl([e1], 'put', 'k', 'meanwhile');
      } finally {
        upstream.kill('SIGKILL');
        await gone;
      }
      await eventually(() => {
        expect(cluster.log(e1)).toContain('converted an upstream etcd data directory');
        return Promise.resolve();
      });
      expect(await eventually(() => Promise.resolve(ctl([e1], 'get', 'k')))).toContain('meanwhile');
    },
    testMaxMs,
  );
});
