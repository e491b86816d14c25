import type { PutRequest, TxnRequest } from '../../generated/grpc/etcd.ts';
import { EtcdError } from '../wire/errors.ts';
import type { EtcdServer } from './etcd-server.ts';
import { rejectWhenFull } from './state-machine.ts';
import { bytesOf } from './wire-values.ts';

/** The estimated size of a put in the database besides its key and value, the same as in upstream. */
const keyOverheadBytes = 256;
export const leaseOverheadBytes = 64;

export function putCost(request: PutRequest | undefined): number {
  return request === undefined ? 0 : keyOverheadBytes + bytesOf(request.key).length + bytesOf(request.value).length;
}

/** Returns the cost of the larger branch, because only one runs; 0 for a transaction without puts. */
export function txnCost(request: TxnRequest): number {
  const branch = (ops: TxnRequest['success']): number =>
    (ops ?? []).reduce(
      (sum, op) => sum + putCost(op.request_put) + (op.request_txn === undefined ? 0 : txnCost(op.request_txn)),
      0,
    );
  return Math.max(branch(request.success), branch(request.failure));
}

/**
 * Throws noSpace if the request would exceed the quota, and raises NOSPACE. All members then reject such requests until
 * it is disarmed.
 */
export function checkQuota(server: EtcdServer, requestBytes: number): void {
  if (requestBytes === 0) return;
  const { state, memberId } = server;
  const { limits, disk, logger } = server.options;
  // Reject it here, so that it takes no space in the log.
  rejectWhenFull(state);
  if (!disk.wal.hasSpare) throw new EtcdError('noSpace');
  const { databaseBytes } = state.store;
  if (databaseBytes + requestBytes < limits.quotaBytes) return;
  if (!state.alarms.has(`${memberId}/NOSPACE`)) {
    logger.error(
      { bytes: databaseBytes, quota: limits.quotaBytes },
      'the storage quota (--quota-backend-bytes) is exceeded: compact, or delete keys and compact, then disarm the alarm',
    );
    server
      .propose({ alarm: { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: memberId.toString() } })
      .catch(() => undefined);
  }
  throw new EtcdError('noSpace');
}
