import { spawnSync } from 'node:child_process';
import { SeededRandom, randomInt } from '../../../../pkg/base/random.ts';
import type { PutResponse } from '../../../../pkg/generated/grpc/etcd.ts';
import { TestClient } from '../test-cluster.ts';

const keyCount = 300;

/**
 * For tests: writes a history with everything that a snapshot must preserve, which ends with a put. Returns the
 * compacted revision.
 */
export async function load(port: number, seed: number): Promise<number> {
  const kv = new TestClient(port, 'etcdserverpb.KV');
  const leases = new TestClient(port, 'etcdserverpb.Lease');
  const random = new SeededRandom(seed);
  const key = (i: number): Buffer =>
    Buffer.concat([Buffer.from([i % 7 === 0 ? 0xff : 0x61]), Buffer.from(`/${i}`), Buffer.alloc(i % 3, i)]);
  const leaseIds = ['7587872347432435', '-4611686018427387905', '42'];
  try {
    for (const [i, ID] of leaseIds.entries()) await leases.call('LeaseGrant', { ID, TTL: 1000 + 1000 * i }, 10_000);
    let compacted = 0;
    for (let i = 0; i < 1200; i++) {
      const k = key(randomInt(random, 0, keyCount));
      const value = Buffer.alloc(i % 97 === 0 ? 60_000 : randomInt(random, 0, 1500), i);
      const lease = i % 11 === 0 ? leaseIds[i % 3] : '0';
      if (i % 5 === 0) await kv.call('DeleteRange', { key: k });
      else if (i % 13 === 0) {
        const puts = [1, 2, 3].map((n) => ({ request_put: { key: key((i + n) % keyCount), value } }));
        await kv
          .call('Txn', {
            success: [
              ...puts,
              { request_delete_range: { key: key((i + 9) % keyCount), range_end: key(((i + 9) % keyCount) + 1) } },
            ],
          })
          .catch(() => undefined);
      } else await kv.call('Put', { key: k, value, lease });
      if (i === 700) {
        compacted = Number((await kv.call<PutResponse>('Put', { key: Buffer.from('mark'), value })).header?.revision);
        await kv.call('Compact', { revision: compacted, physical: true }, 20_000);
      }
    }
    await kv.call('Put', { key: Buffer.from('last'), value: Buffer.from('1') });
    return compacted;
  } finally {
    kv.close();
    leases.close();
  }
}

/** Creates users and roles. Auth stays disabled, so that `dump` can read them. */
export function loadUsers(etcdctl: string, endpoint: string): void {
  for (const line of [
    'user add root:top',
    'role add reader',
    'role grant-permission reader readwrite a b',
    'role grant-permission reader read --prefix=true x/',
    'user add ann:secret',
    'user grant-role ann reader',
    'user grant-role root root',
  ]) {
    runLoad(etcdctl, ['--endpoints', endpoint, ...line.split(' ')]);
  }
}

/** Runs a command and returns its output. Throws an Error with the output if it fails. */
export function runLoad(command: string, args: readonly string[]): string {
  const result = spawnSync(command, args, {
    encoding: 'utf8',
    env: { ...process.env, ETCDCTL_API: '3' },
    timeout: 60_000,
    maxBuffer: 1 << 28,
  });
  if (result.status !== 0)
    throw new Error(
      `${command} ${args.join(' ')} exited with ${result.status ?? result.signal}: ${result.stdout}${result.stderr}`,
    );
  return result.stdout;
}
