import type { TxnRequest, TxnResponse } from '../../generated/grpc/etcd.ts';
import type { Caller } from '../server/access-rules.ts';
import { isReadOnly, isSerializable, runReadOnlyTxn } from '../server/apply-txn.ts';
import { checkTxnRequest } from '../server/check-request.ts';
import { checkTxnAccess } from '../server/permissions.ts';
import { checkQuota, txnCost } from '../server/quota.ts';
import { rejectCorrupt } from '../server/state-machine.ts';
import type { RpcMember } from './member.ts';

/** Runs a transaction. A read-only one is served like a range request, without a log entry. */
export async function txn({ server }: RpcMember, request: TxnRequest, caller: Caller): Promise<TxnResponse> {
  checkTxnRequest(request, server.options.limits.txnOpsMax);
  if (isReadOnly(request)) {
    if (!isSerializable(request)) await server.linearize();
    rejectCorrupt(server.state.alarms);
    checkTxnAccess(server.state, caller, request);
    const response = runReadOnlyTxn(server.state.store, request);
    return { ...response, header: server.header(Number(response.header?.revision)) };
  }
  checkQuota(server, txnCost(request));
  return server.proposeFor(caller, { txn: request });
}
