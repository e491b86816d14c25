import type { EtcdServer } from './etcd-server.ts';
import { checkQuota, fitsQuota } from './quota.ts';
import { put, Servers } from './testing/servers.ts';
import { until } from '../../base/testing/until.ts';

const small = { limits: { heapQuotaBytes: 2000 } };
let servers: Servers;
let large: EtcdServer;
beforeEach(async () => {
  servers = new Servers([1n, 2n, 3n]);
  large = await servers.start(1n);
  await servers.start(2n);
  await servers.start(3n, small);
});
afterEach(() => servers.destroy());

const alarms = (): string[] => [...servers.running.values()].map(({ state }) => [...state.alarms].join());

/** Writes through the large member until the small one has raised the alarm. */
async function fill(): Promise<void> {
  for (let n = 0; fitsQuota(servers.running.get(3n) as EtcdServer, 0); n++)
    await put(large, `key-${n}`).catch(() => {});
  await until('all members have the alarm', () => alarms().every((alarm) => alarm === '3/NOSPACE'));
}

async function freeAndDisarm(): Promise<void> {
  await large.propose({ delete_range: { key: Buffer.from('key-'), range_end: Buffer.from('key.') } });
  await large.propose({ compaction: { revision: large.state.store.revision } });
  await large.propose({ alarm: { action: 'DEACTIVATE', alarm: 'NOSPACE', memberID: '3' } });
}

test('a member with less memory raises NOSPACE for writes through another, and all members stay equal', async () => {
  await fill();
  expect(() => checkQuota(large, 1)).toThrow('database space exceeded');
  await expect(put(large, 'rejected')).rejects.toMatchObject({ code: 'noSpace' });
  await freeAndDisarm();
  await put(large, 'accepted');
  for (const server of servers.running.values()) await server.linearize();
  expect(alarms()).toEqual(['', '', '']);
  expect(new Set([...servers.running.values()].map(({ state }) => state.store.revision)).size).toBe(1);
});

test('replaying a log that once exceeded the quota raises no alarm', async () => {
  await fill();
  await freeAndDisarm();
  await servers.stop(3n);
  const restarted = await servers.start(3n, small);
  await restarted.linearize();
  await put(restarted, 'first');
  await put(restarted, 'second');
  expect(alarms()).toEqual(['', '', '']);
});
