import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import type { RangeResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { eventually, TestClient, TestCluster, type TestMember } from './test-cluster.ts';

/**
 * This version must open everything that released versions stored: their snapshots, and the data of a member after a
 * power loss.
 */
const testMaxMs = 120_000;
const stores = path.resolve(__dirname, '../../repository/releases/stores');
let cluster: TestCluster;
let member: TestMember;

beforeEach(async () => {
  cluster = await TestCluster.create();
  [member] = cluster.members as [TestMember];
});
afterEach(async () => cluster.destroy());

function run(command: string, ...args: readonly string[]): void {
  const { status, stderr } = spawnSync(command, args, { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${command} ${args.join(' ')}: ${stderr}`);
}

/** The number of keys, and a hash of keys, values, revisions and versions. */
async function held(): Promise<string> {
  const client = new TestClient(member.clientPort, 'etcdserverpb.KV');
  try {
    const everything = { key: Buffer.from([0]), range_end: Buffer.from([0]) };
    const { kvs = [] } = await eventually(() => client.call<RangeResponse>('Range', everything));
    const hash = createHash('sha256');
    for (const { key, value, create_revision, mod_revision, version } of kvs)
      hash.update(
        JSON.stringify([
          ...[key, value].map((bytes) => Buffer.from(bytes ?? []).toString('hex')),
          ...[create_revision, mod_revision, version].map(Number),
        ]),
      );
    return `${kvs.length} ${hash.digest('hex').slice(0, 16)}`;
  } finally {
    client.close();
  }
}

test.each([
  ['a06d570', '610 7ffad8519d2213ae'],
  ['9c4cfd53', '745 1ec71f9c02bbc845'],
  ['29933703', '471 5fffb1b216ef6a4a'],
  ['dfcad222', '424 993b9d260ca824d5'],
])(
  'the snapshot of %s',
  async (release, keys) => {
    const file = path.join(cluster.directory, 'snapshot.db');
    writeFileSync(file, gunzipSync(readFileSync(path.join(stores, release, 'snapshot.db.gz'))));
    const data = path.join(cluster.directory, 'restored');
    const self = [`--name=${member.name}`, `--initial-cluster=${member.name}=${cluster.url(member.peerPort)}`];
    run(
      process.execPath,
      ...[bundledBinary('etcdutl'), 'snapshot', 'restore', file, `--data-dir=${data}`, ...self],
      `--initial-advertise-peer-urls=${cluster.url(member.peerPort)}`,
    );
    cluster.start(member, '--data-dir', data, '--initial-cluster', `${member.name}=${cluster.url(member.peerPort)}`);
    expect(await held()).toBe(keys);
  },
  testMaxMs,
);

test.each([
  ['a06d570', '610 d0d8eb4e12dd6fae'],
  ['9c4cfd53', '745 fad79be20bfa4bae'],
  ['29933703', '471 07f39ddabee44641'],
  ['dfcad222', '424 ad72e7186ee8d3d2'],
])(
  'the data of a member of %s',
  async (release, keys) => {
    run('tar', '-xzf', path.join(stores, release, 'members.tgz'), '-C', cluster.directory);
    // Start without the other members, whose addresses are on another network.
    cluster.start(member, '--data-dir', path.join(cluster.directory, 'etcd/etcd-0'), '--force-new-cluster');
    expect(await held()).toBe(keys);
  },
  testMaxMs,
);
