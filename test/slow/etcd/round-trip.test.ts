import { readdirSync, truncateSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { eventually } from '../../integration/etcd/test-cluster.ts';
import { dump, type Dump } from '../../integration/etcd/etcdutl/test-dump.ts';
import { load, loadUsers, runLoad } from '../../integration/etcd/etcdutl/test-load.ts';
import { realTools, TestServer } from '../../integration/etcd/etcdutl/test-server.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';

let directory: string;
let etcd: string;
let utility: string;
const servers: TestServer[] = [];
beforeAll(() => {
  directory = temporaryDirectory('etcdutl-test-');
  etcd = bundledBinary('etcd');
  utility = bundledBinary('etcdutl');
});
afterEach(async () => {
  await Promise.all(servers.splice(0).map((server) => server.stop('SIGKILL')));
});

async function server(name: string, command: readonly string[], flags: readonly string[] = []): Promise<TestServer> {
  const made = new TestServer(command, path.join(directory, name), (await freePorts(2)) as [number, number], flags);
  servers.push(made);
  return made;
}
function ours(name: string, flags: readonly string[] = []): Promise<TestServer> {
  return server(name, [process.execPath, etcd], flags);
}
function utl(...args: readonly string[]): string {
  return runLoad(process.execPath, [utility, ...args]);
}
function dumpOf(one: TestServer, compacted: number): Promise<Dump> {
  return eventually(() => dump(one.clientPort, compacted));
}

const describeReal = realTools.length > 0 ? describe : describe.skip;

describeReal.each(realTools)('with etcd $version', (tools) => {
  test("upstream's etcd starts from our snapshot with the same keys, users and leases", async () => {
    const source = await ours(`ours-${tools.version}`);
    source.start();
    await eventually(() => Promise.resolve(runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, 'put', 'a', '1'])));
    const compacted = await load(source.clientPort, 1);
    loadUsers(tools.etcdctl, source.clientUrl);
    const before = await dumpOf(source, compacted);
    const file = path.join(directory, `ours-${tools.version}.db`);
    runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, 'snapshot', 'save', file]);
    for (const format of ['simple', 'json', 'fields', 'table'])
      expect(utl('snapshot', 'status', file, '-w', format)).toBe(
        runLoad(tools.utility, ['snapshot', 'status', file, '-w', format]),
      );
    runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, 'auth', 'enable']);
    expect(() =>
      runLoad(tools.etcdctl, [
        '--endpoints',
        source.clientUrl,
        '--user',
        'ann:secret',
        'snapshot',
        'save',
        `${file}.ann`,
      ]),
    ).toThrow('permission denied');
    runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, '--user', 'root:top', 'snapshot', 'save', `${file}.root`]);
    await source.stop();

    const target = await server(`real-from-ours-${tools.version}`, [tools.etcd]);
    runLoad(tools.utility, ['snapshot', 'restore', file, ...target.restoreFlags]);
    target.start();
    expect(await dumpOf(target, compacted)).toEqual(before);
    expect(before.keys.length).toBeGreaterThan(150);
    expect(before.events.filter((event) => event.startsWith('DELETE')).length).toBeGreaterThan(20);
    expect(before.leases).toHaveLength(3);
    expect(before.users.length + before.roles.length).toBe(3);
    runLoad(tools.etcdctl, ['--endpoints', target.clientUrl, 'put', 'after', '1']);
    expect(
      JSON.parse(runLoad(tools.etcdctl, ['--endpoints', target.clientUrl, 'get', 'after', '-w', 'json'])),
    ).toMatchObject({ header: { revision: before.revision + 1 } });
    runLoad(tools.etcdctl, ['--endpoints', target.clientUrl, 'auth', 'enable']);
    expect(
      runLoad(tools.etcdctl, [
        '--endpoints',
        target.clientUrl,
        '--user',
        'ann:secret',
        'get',
        'a',
        '--print-value-only',
      ]),
    ).toBe('1\n');
  });

  test("our member starts from a snapshot of upstream's etcd with the same data, also after a kill", async () => {
    const source = await server(`real-${tools.version}`, [tools.etcd]);
    source.start();
    await eventually(() => Promise.resolve(runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, 'put', 'a', '1'])));
    const compacted = await load(source.clientPort, 2);
    loadUsers(tools.etcdctl, source.clientUrl);
    const before = await dumpOf(source, compacted);
    const file = path.join(directory, `real-${tools.version}.db`);
    runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, 'snapshot', 'save', file]);
    for (const format of ['simple', 'json', 'fields', 'table'])
      expect(utl('snapshot', 'status', file, '-w', format)).toBe(
        runLoad(tools.utility, ['snapshot', 'status', file, '-w', format]),
      );
    const [live] = JSON.parse(
      runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, 'endpoint', 'hashkv', '-w', 'json']),
    ) as [{ readonly HashKV: { readonly hash: number } }];
    expect(JSON.parse(utl('hashkv', file, '-w', 'json'))).toEqual({
      hash: live.HashKV.hash,
      hashRevision: before.revision,
      compactRevision: compacted,
    });
    await source.stop();

    const target = await ours(`ours-from-real-${tools.version}`);
    utl('snapshot', 'restore', file, ...target.restoreFlags);
    target.start();
    expect(await dumpOf(target, compacted)).toEqual(before);
    runLoad(tools.etcdctl, ['--endpoints', target.clientUrl, 'put', 'after', '1']);
    await target.stop('SIGKILL');
    target.start();
    const later = await dumpOf(target, compacted);
    expect(later.revision).toBe(before.revision + 1);
    expect(later.events.slice(0, -1)).toEqual(before.events);
    expect({
      ...later,
      keys: later.keys.filter((key) => !key.startsWith(Buffer.from('after ').toString('hex').slice(0, -2))),
    }).toMatchObject({ keys: before.keys, leases: before.leases, users: before.users, roles: before.roles });
  });

  test("converts the data directory of upstream's etcd; its kept files can be restored elsewhere", async () => {
    const source = await server(`foreign-${tools.version}`, [tools.etcd]);
    source.start();
    await eventually(() => Promise.resolve(runLoad(tools.etcdctl, ['--endpoints', source.clientUrl, 'put', 'a', '1'])));
    await source.stop();
    const successor = new TestServer([process.execPath, etcd], source.dataDirectory, [
      source.clientPort,
      source.peerPort,
    ]);
    servers.push(successor);
    successor.start();
    expect((await dumpOf(successor, 1)).keys).toHaveLength(1);
    const target = await ours(`in-place-${tools.version}`);
    const database = path.join(source.dataDirectory, 'member.replaced', 'snap', 'db');
    expect(() => utl('snapshot', 'restore', database, ...target.restoreFlags)).toThrow(
      'snapshot missing hash but --skip-hash-check=false',
    );
    utl('snapshot', 'restore', database, ...target.restoreFlags, '--skip-hash-check');
    target.start();
    expect((await dumpOf(target, 1)).keys).toHaveLength(1);
  });
});

describe('etcdutl', () => {
  test('raises the revision and compacts all earlier ones', async () => {
    const source = await ours('bump-source', ['--snapshot-count', '100']);
    source.start();
    await eventually(() => dump(source.clientPort, 1));
    await load(source.clientPort, 3);
    await source.stop();
    // The snapshots in a member's data directory have the same format.
    const snapshots = path.join(source.dataDirectory, 'member', 'snap');
    const file = path.join(snapshots, readdirSync(snapshots).sort().at(-1) as string);
    const { revision } = JSON.parse(utl('snapshot', 'status', file, '-w', 'json')) as { readonly revision: number };
    const walDirectory = path.join(directory, 'bump-wal');
    const target = await ours('bump-target', ['--wal-dir', walDirectory]);
    const restore = ['snapshot', 'restore', file, ...target.restoreFlags];
    expect(() => utl(...restore, '--bump-revision', '1000')).toThrow('--mark-compacted required');
    utl(...restore, '--bump-revision', '1000', '--mark-compacted', '--wal-dir', walDirectory);
    expect(() => utl(...restore)).toThrow('not empty');
    target.start();
    const after = await dumpOf(target, revision + 1000);
    expect(after.revision).toBe(revision + 1000);
    expect(after.keys.length).toBeGreaterThan(100);
    await expect(dump(target.clientPort, revision + 999)).rejects.toThrow('required revision has been compacted');
  });

  test('rejects a corrupt snapshot with an error that names it', () => {
    const file = path.join(directory, 'damaged.db');
    writeFileSync(file, Buffer.alloc(12_288 + 32));
    const restore = (...flags: readonly string[]): string =>
      utl('snapshot', 'restore', file, '--data-dir', path.join(directory, 'never'), ...flags);
    expect(() => restore()).toThrow(/expected sha256 \[0 0.*damaged\.db is damaged/);
    expect(() => restore('--skip-hash-check')).toThrow(/damaged\.db: not a bbolt database/);
    truncateSync(file, 5000);
    expect(() => utl('snapshot', 'status', file)).toThrow('not a bbolt database');
    expect(() => utl('snapshot', 'status', `${file}.none`)).toThrow('no such file');
    expect(() => utl('defrag', '--data-dir', 'x')).toThrow('never need defragmentation');
    expect(() => utl('migrate')).toThrow('no migration');
    expect(() => utl('snapshot', 'status', file, '-w', 'xml')).toThrow('unsupported output format');
    expect(utl('version')).toMatch(/^etcdutl version: 3\.\d+\.\d+\nAPI version: 3\.\d+\n$/);
  });
});
