import type { RangeRequest, RangeResponse } from '../../generated/grpc/etcd.ts';
import type { Caller } from '../server/access-rules.ts';
import { findKeys, rangeKeys } from '../server/apply-kv.ts';
import { checkRangeRequest } from '../server/check-request.ts';
import type { EtcdServer } from '../server/etcd-server.ts';
import { checkRangeAccess } from '../server/permissions.ts';
import { rejectCorrupt } from '../server/state-machine.ts';
import type { RpcMember } from './member.ts';
import { encodeRange } from './range-encoding.ts';

export function range({ server }: RpcMember, request: RangeRequest, caller: Caller): Promise<RangeResponse> {
  return readWhenAllowed(server, request, caller, () => {
    const response = rangeKeys(server.state.store, request);
    return { ...response, header: server.header(Number(response.header?.revision)) };
  });
}

/** As `range`, but returns the encoded response. The records of the store always have their values. */
export function encodedRange(
  member: RpcMember,
  request: RangeRequest,
  caller: Caller,
): Promise<Buffer | RangeResponse> {
  if (request.keys_only === true) return range(member, request, caller);
  const { server } = member;
  return readWhenAllowed(server, request, caller, () => {
    const found = findKeys(server.state.store, request);
    return encodeRange(server.header(found.revision), found);
  });
}

/** Reads in the same step in which the permissions are checked. */
async function readWhenAllowed<T>(
  server: EtcdServer,
  request: RangeRequest,
  caller: Caller,
  read: () => T,
): Promise<T> {
  checkRangeRequest(request);
  if (request.serializable !== true) await server.linearize();
  const { auth, alarms } = server.state;
  rejectCorrupt(alarms);
  checkRangeAccess(auth, caller, request);
  return read();
}
