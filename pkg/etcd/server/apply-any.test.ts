import * as fc from 'fast-check';
import { sweepSize } from '../../base/testing/sweep-size.ts';
import type { InternalRaftRequest } from '../../generated/grpc/etcd.ts';
import { ReplicatedUsers } from '../users/replicated-users.ts';
import { Lessor } from '../lease/lessor.ts';
import { Store } from '../mvcc/store.ts';
import { codec } from '../wire/codec.ts';
import { releaseAuth } from '../users/stored-users.ts';
import { checkDeleteRequest, checkPutRequest, checkTxnRequest } from './check-request.ts';
import { EtcdError } from '../wire/errors.ts';
import { Membership } from '../snapshot/membership.ts';
import { applyRequest, type ReplicatedState } from './state-machine.ts';

/**
 * An entry that throws when it is applied crashes every member, again after every restart. No client request may cause
 * that.
 */

const number = fc.constantFrom(
  '0',
  '1',
  '2',
  '5',
  '-1',
  '9007199254740993',
  '9223372036854775807',
  '-9223372036854775808',
);
const oneOf = (...names: readonly string[]): fc.Arbitrary<string | number> => fc.constantFrom(...names, 9, -1);
const key = fc.constantFrom('', '\0', 'a', 'b', 'c').map((text) => Buffer.from(text));
const flag = fc.boolean();
const some = (fields: Record<string, fc.Arbitrary<unknown>>): fc.Arbitrary<object> =>
  fc.record(fields, { requiredKeys: [] });

const put = some({ key, value: key, lease: number, prev_kv: flag, ignore_value: flag, ignore_lease: flag });
const deletion = some({ key, range_end: key, prev_kv: flag });
const range = some({
  key,
  range_end: key,
  limit: number,
  revision: number,
  sort_order: fc.constantFrom('ASCEND', 'DESCEND'),
  sort_target: fc.constantFrom('VERSION', 'CREATE', 'MOD', 'VALUE'),
  keys_only: flag,
  count_only: flag,
  min_mod_revision: number,
  max_create_revision: number,
});
const compare = fc
  .tuple(
    some({
      key,
      range_end: key,
      result: oneOf('GREATER', 'LESS', 'NOT_EQUAL'),
      target: oneOf('CREATE', 'MOD', 'VALUE', 'LEASE'),
    }),
    fc.oneof(some({ version: number }), some({ lease: number }), some({ value: key })),
  )
  .map(([one, union]) => ({ ...one, ...union }));
const { txn } = fc.letrec<{ txn: object; op: object }>((tie) => ({
  txn: some({
    compare: fc.array(compare, { maxLength: 2 }),
    success: fc.array(tie('op'), { maxLength: 3 }),
    failure: fc.array(tie('op'), { maxLength: 3 }),
  }),
  op: fc.oneof(
    { maxDepth: 2 },
    put.map((one) => ({ request_put: one })),
    deletion.map((one) => ({ request_delete_range: one })),
    range.map((one) => ({ request_range: one })),
    tie('txn').map((one) => ({ request_txn: one })),
  ),
}));
const name = fc.constantFrom('', 'root', 'u', 'r');
const request = fc.oneof(
  ...Object.entries({
    put,
    delete_range: deletion,
    txn,
    compaction: some({ revision: number, physical: flag }),
    lease_grant: some({ ID: number, TTL: number }),
    lease_revoke: some({ ID: number }),
    alarm: some({
      action: oneOf('ACTIVATE', 'DEACTIVATE'),
      memberID: number.map((text) => text.replace('-', '')),
      alarm: oneOf('NOSPACE', 'CORRUPT'),
    }),
    auth_role_add: some({ name }),
    auth_role_grant_permission: some({
      name,
      perm: some({ permType: oneOf('WRITE', 'READWRITE'), key, range_end: key }),
    }),
    auth_role_revoke_permission: some({ role: name, key, range_end: key }),
    auth_user_add: some({ name, hashedPassword: name, options: some({ no_password: flag }) }),
    auth_user_grant_role: some({ user: name, role: name }),
    auth_user_change_password: some({ name, hashedPassword: name }),
  }).map(([kind, message]) => message.map((one) => ({ [kind]: one }) as InternalRaftRequest)),
);
const requestCodec = codec<InternalRaftRequest>('etcdserverpb.InternalRaftRequest');

/** Filters out requests that the RPCs reject before proposing them. */
function isOffered(one: InternalRaftRequest): boolean {
  try {
    if (one.put !== undefined) checkPutRequest(one.put);
    if (one.delete_range !== undefined) checkDeleteRequest(one.delete_range);
    if (one.txn !== undefined) checkTxnRequest(one.txn, 128);
    return true;
  } catch (cause) {
    if (cause instanceof EtcdError) return false;
    throw cause;
  }
}

test('no request throws when it is applied or when the state is saved', async () => {
  await fc.assert(
    fc.property(fc.array(request, { minLength: 1, maxLength: 12 }), (requests) => {
      const state: ReplicatedState = {
        store: new Store(() => undefined),
        lessor: new Lessor(2),
        membership: new Membership(1n),
        alarms: new Set(),
        auth: new ReplicatedUsers(),
      };
      for (const one of requests.map((sent) => requestCodec.decode(requestCodec.encode(sent)))) {
        if (isOffered(one)) applyRequest(state, one, 0);
      }
      releaseAuth(state.auth.capture());
    }),
    { numRuns: sweepSize({ quick: 250, full: 1000 }) },
  );
});
