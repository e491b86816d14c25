import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import type { AlarmResponse, PutResponse, RangeResponse } from '../../../pkg/generated/grpc/etcd.ts';
import { eventually, TestClient } from '../../integration/etcd/test-cluster.ts';
import { TestServer } from '../../integration/etcd/etcdutl/test-server.ts';
import { bundledBinary } from '../../../pkg/base/testing/bundled-binary.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';

/** Mounts a small file system. Needs root. */
const mayMount = process.platform === 'linux' && process.getuid?.() === 0;
const testAsRoot = mayMount ? test : test.skip;
if (!mayMount) process.stderr.write("only root can mount a small file system: the full disk's test is skipped\n");

let directory: string;
let disk: string;
beforeAll(() => {
  directory = mkdtempSync(path.join(tmpdir(), 'full-disk-test-'));
  disk = path.join(directory, 'disk');
  mkdirSync(disk);
});
afterAll(() => {
  spawnSync('umount', [disk]);
  rmSync(directory, { recursive: true, force: true });
});

function fill(): void {
  // Fills the disk; fails at the end, as expected.
  spawnSync('dd', ['if=/dev/zero', `of=${path.join(disk, 'ballast')}`, 'bs=1M']);
}

testAsRoot('a full disk raises NOSPACE: only reads work until there is space, and nothing is lost', async () => {
  expect(spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=96m', 'tmpfs', disk]).status).toBe(0);
  const server = new TestServer(
    [process.execPath, bundledBinary('etcd')],
    path.join(disk, 'data'),
    (await freePorts(2)) as [number, number],
    ['--snapshot-count', '100000'],
  );
  const kv = new TestClient(server.clientPort, 'etcdserverpb.KV');
  const maintenance = new TestClient(server.clientPort, 'etcdserverpb.Maintenance');
  const put = (i: number): Promise<PutResponse> =>
    kv.call<PutResponse>('Put', { key: Buffer.from(`k${i}`), value: Buffer.alloc(1_000_000, i) });
  try {
    server.start();
    await eventually(() => put(0));
    fill();
    let acknowledged = 0;
    let rejection = '';
    for (let i = 1; i < 60 && rejection === ''; i++)
      await put(i).then(
        () => {
          acknowledged = i;
        },
        (err: unknown) => {
          rejection = String(err);
        },
      );
    expect(rejection).toContain('etcdserver: mvcc: database space exceeded');
    expect(acknowledged).toBeGreaterThan(5);
    await eventually(async () =>
      expect((await maintenance.call<AlarmResponse>('Alarm', {})).alarms).toEqual([
        expect.objectContaining({ alarm: 'NOSPACE' }),
      ]),
    );
    // Reads and operations that free space still work, beyond the end of the present segment.
    for (let i = 1; i <= 100; i++) await kv.call('DeleteRange', { key: Buffer.from('k1') });
    expect((await kv.call<RangeResponse>('Range', { key: Buffer.from('k2') })).kvs).toHaveLength(1);
    await kv.call('Compact', { revision: 3 });
    // An alarm that is disarmed too early is raised again.
    await maintenance.call('Alarm', { action: 'DEACTIVATE', alarm: 'NOSPACE' });
    await eventually(async () => expect((await maintenance.call<AlarmResponse>('Alarm', {})).alarms).toHaveLength(1));
    await expect(put(1)).rejects.toThrow('database space exceeded');
    // The same after a start on the full disk.
    await server.stop('SIGKILL');
    server.start();
    await eventually(async () =>
      expect((await kv.call<RangeResponse>('Range', { key: Buffer.from('k2') })).kvs).toHaveLength(1),
    );
    await expect(put(1)).rejects.toThrow('database space exceeded');

    rmSync(path.join(disk, 'ballast'));
    await eventually(() => put(1));
    expect((await maintenance.call<AlarmResponse>('Alarm', {})).alarms ?? []).toEqual([]);
    // The disk becomes larger while the member is down.
    fill();
    for (let i = 0; i < 60; i++) await put(2).catch(() => undefined);
    await eventually(async () => expect((await maintenance.call<AlarmResponse>('Alarm', {})).alarms).toHaveLength(1));
    await server.stop('SIGKILL');
    rmSync(path.join(disk, 'ballast'));
    server.start();
    await eventually(() => put(1));
    const all = await kv.call<RangeResponse>(
      'Range',
      { key: Buffer.from('k'), range_end: Buffer.from('l'), keys_only: true },
      20_000,
    );
    expect(Number(all.count)).toBe(acknowledged + 1);
  } catch (cause) {
    writeFileSync('/dev/stderr', readFileSync(server.logFile, 'utf8').slice(-3000));
    throw cause;
  } finally {
    kv.close();
    maintenance.close();
    await server.stop('SIGKILL');
  }
});
