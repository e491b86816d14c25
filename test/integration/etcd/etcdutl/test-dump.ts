import { credentials, makeGenericClientConstructor, type ClientDuplexStream } from '@grpc/grpc-js';
import type {
  AuthRoleListResponse,
  AuthUserListResponse,
  KeyValue,
  LeaseLeasesResponse,
  LeaseTimeToLiveResponse,
  RangeResponse,
  WatchRequest,
  WatchResponse,
} from '../../../../pkg/generated/grpc/etcd.ts';
import { serviceDefinition } from '../../../../pkg/etcd/wire/codec.ts';
import { TestClient } from '../test-cluster.ts';

const everything = { key: Buffer.from([0]), range_end: Buffer.from([0]) };

/** For tests: everything that clients can read from a store, as comparable values. */
export interface Dump {
  readonly revision: number;
  /** The lowest revision that can be read. */
  readonly compactedBelow: number;
  readonly keys: readonly string[];
  /** The keys at some past revisions. */
  readonly past: readonly (readonly string[])[];
  /** All changes since the compaction, including deletions, in order. */
  readonly events: readonly string[];
  readonly leases: readonly string[];
  readonly users: readonly string[];
  readonly roles: readonly string[];
}

function describe(kv: KeyValue): string {
  const hex = (bytes: Uint8Array | undefined): string => Buffer.from(bytes ?? []).toString('hex');
  return `${hex(kv.key)} create ${Number(kv.create_revision ?? 0)} mod ${Number(kv.mod_revision ?? 0)} version ${Number(kv.version ?? 0)} lease ${BigInt(kv.lease ?? 0)} ${hex(kv.value)}`;
}

export async function dump(port: number, compactedBelow: number): Promise<Dump> {
  const [kv, lease, auth] = ['KV', 'Lease', 'Auth'].map(
    (service) => new TestClient(port, `etcdserverpb.${service}`),
  ) as [TestClient, TestClient, TestClient];
  try {
    const range = async (revision: number): Promise<string[]> =>
      ((await kv.call<RangeResponse>('Range', { ...everything, revision }, 20_000)).kvs ?? []).map(describe);
    const revision = Number(
      (await kv.call<RangeResponse>('Range', { key: Buffer.from('none') }, 10_000)).header?.revision,
    );
    const past: string[][] = [];
    for (let at = compactedBelow; at <= revision; at += Math.max(1, Math.floor((revision - compactedBelow) / 10)))
      past.push(await range(at));
    const { leases = [] } = await lease.call<LeaseLeasesResponse>('LeaseLeases', {});
    const described = await Promise.all(
      leases.map(async ({ ID = '0' }) => {
        const one = await lease.call<LeaseTimeToLiveResponse>('LeaseTimeToLive', { ID, keys: true });
        return `${BigInt(ID)} granted ${Number(one.grantedTTL)} keys ${(one.keys ?? [])
          .map((key) => Buffer.from(key).toString('hex'))
          .sort()
          .join()}`;
      }),
    );
    const { users = [] } = await auth.call<AuthUserListResponse>('UserList', {});
    const { roles = [] } = await auth.call<AuthRoleListResponse>('RoleList', {});
    const get = async (method: string, request: object): Promise<string> => {
      const { header: _, ...rest } = await auth.call<{ readonly header?: unknown }>(method, request);
      return JSON.stringify([request, rest]);
    };
    return {
      revision,
      compactedBelow,
      keys: await range(0),
      past,
      events: await history(port, compactedBelow, revision),
      leases: described.sort(),
      users: await Promise.all(users.map((name) => get('UserGet', { name }))),
      roles: await Promise.all(roles.map((role) => get('RoleGet', { role }))),
    };
  } finally {
    for (const client of [kv, lease, auth]) client.close();
  }
}

type WatchMethod = (this: unknown) => ClientDuplexStream<WatchRequest, WatchResponse>;

/** Returns all events from one revision to another. */
async function history(port: number, from: number, to: number): Promise<string[]> {
  if (from >= to) return [];
  const client = new (makeGenericClientConstructor(serviceDefinition('etcdserverpb.Watch'), 'Watch'))(
    `127.0.0.1:${port}`,
    credentials.createInsecure(),
    { 'grpc.max_receive_message_length': -1 },
  );
  const stream = (client.Watch as WatchMethod).call(client);
  try {
    return await new Promise((resolve, reject) => {
      const events: string[] = [];
      stream.on('error', reject);
      stream.on('data', (response: WatchResponse) => {
        if (response.canceled === true) reject(new Error(`the watch was canceled: ${response.cancel_reason}`));
        for (const event of response.events ?? []) events.push(`${event.type ?? 'PUT'} ${describe(event.kv ?? {})}`);
        if ((response.events ?? []).some((event) => Number(event.kv?.mod_revision) === to)) resolve(events);
      });
      stream.write({ create_request: { ...everything, start_revision: from } });
    });
  } finally {
    stream.cancel();
    client.close();
  }
}
