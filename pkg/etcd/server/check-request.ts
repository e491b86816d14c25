import type { DeleteRangeRequest, PutRequest, RangeRequest, RequestOp, TxnRequest } from '../../generated/grpc/etcd.ts';
import { inRange, keyOfBytes, type KeyRange } from '../mvcc/types.ts';
import { EtcdError } from '../wire/errors.ts';
import { bigintOf, bytesOf, keyRangeOf } from './wire-values.ts';

/** The maximum nesting depth of transactions that the log codec can write. */
const txnDepthMax = 48;

/** Validates a request without the store; throws EtcdError. */
export function checkRangeRequest(request: RangeRequest): void {
  if (bytesOf(request.key).length === 0) throw new EtcdError('emptyKey');
  // Unknown enum values are decoded as numbers.
  if (typeof request.sort_order === 'number' || typeof request.sort_target === 'number')
    throw new EtcdError('invalidSortOption');
}

export function checkPutRequest(request: PutRequest): void {
  if (bytesOf(request.key).length === 0) throw new EtcdError('emptyKey');
  if (request.ignore_value === true && bytesOf(request.value).length > 0) throw new EtcdError('valueProvided');
  if (request.ignore_lease === true && bigintOf(request.lease) !== 0n) throw new EtcdError('leaseProvided');
}

export function checkDeleteRequest(request: DeleteRangeRequest): void {
  if (bytesOf(request.key).length === 0) throw new EtcdError('emptyKey');
}

export function checkTxnRequest(request: TxnRequest, opsMax: number): void {
  checkTxnShape(request, opsMax, 0);
  checkOverlap(request.success ?? []);
  checkOverlap(request.failure ?? []);
}

function checkTxnShape(request: TxnRequest, opsMax: number, depth: number): void {
  if (depth > txnDepthMax) throw new EtcdError('tooManyOps');
  const compares = request.compare ?? [];
  const success = request.success ?? [];
  const failure = request.failure ?? [];
  if (Math.max(compares.length, success.length, failure.length) > opsMax) throw new EtcdError('tooManyOps');
  if (compares.some((compare) => bytesOf(compare.key).length === 0)) throw new EtcdError('emptyKey');
  for (const op of [...success, ...failure]) checkOp(op, opsMax, depth);
}

function checkOp(op: RequestOp, opsMax: number, depth: number): void {
  if (op.request_range !== undefined) checkRangeRequest(op.request_range);
  else if (op.request_put !== undefined) checkPutRequest(op.request_put);
  else if (op.request_delete_range !== undefined) checkDeleteRequest(op.request_delete_range);
  else if (op.request_txn !== undefined) checkTxnShape(op.request_txn, opsMax, depth + 1);
  else throw new EtcdError('keyNotFound');
}

interface Writes {
  readonly puts: Set<string>;
  readonly deletes: KeyRange[];
}

/**
 * Throws duplicateKey when a key could be put twice, or both put and deleted. The two branches of a nested transaction
 * exclude each other.
 */
function checkOverlap(ops: readonly RequestOp[]): Writes {
  const deletes = ops.flatMap((op) =>
    op.request_delete_range === undefined
      ? []
      : [keyRangeOf(op.request_delete_range.key, op.request_delete_range.range_end)],
  );
  const puts = new Set<string>();
  for (const op of ops) {
    if (op.request_txn === undefined) continue;
    const branches = [checkOverlap(op.request_txn.success ?? []), checkOverlap(op.request_txn.failure ?? [])];
    for (const branch of branches) {
      for (const key of branch.puts)
        if (puts.has(key) || deletes.some((range) => inRange(range, key))) throw new EtcdError('duplicateKey');
      for (const range of branch.deletes)
        if ([...puts].some((key) => inRange(range, key))) throw new EtcdError('duplicateKey');
    }
    for (const branch of branches) {
      for (const key of branch.puts) puts.add(key);
      deletes.push(...branch.deletes);
    }
  }
  for (const op of ops) {
    if (op.request_put === undefined) continue;
    const key = keyOfBytes(bytesOf(op.request_put.key));
    if (puts.has(key) || deletes.some((range) => inRange(range, key))) throw new EtcdError('duplicateKey');
    puts.add(key);
  }
  return { puts, deletes };
}
