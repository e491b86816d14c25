import { must } from '../../base/assert.ts';
import type {
  Compare,
  RangeRequest,
  RequestOp,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from '../../generated/grpc/etcd.ts';
import type { Lessor } from '../lease/lessor.ts';
import type { Store, WriteTxn } from '../mvcc/store.ts';
import type { Version } from '../mvcc/types.ts';
import { checkPut, currentOf, deleteKeys, putKey, rangeKeys, type Reader } from './apply-kv.ts';
import { bigintOf, bytesOf, clampedNumberOf, keyRangeOf } from './wire-values.ts';

/** The branch that a transaction takes. It is chosen for all nested transactions before anything changes. */
interface Path {
  readonly succeeded: boolean;
  readonly ops: readonly RequestOp[];
  /** The branches of the nested transactions, in order. */
  readonly nested: readonly Path[];
}

export function isReadOnly(txn: TxnRequest): boolean {
  return [...(txn.success ?? []), ...(txn.failure ?? [])].every((op) => {
    if (op.request_txn !== undefined) return isReadOnly(op.request_txn);
    return op.request_range !== undefined;
  });
}

/**
 * Returns true if the client accepts stale data: the transaction has reads, and all are `serializable`. A compare-only
 * transaction has no such field, and is typically an ownership check.
 */
export function isSerializable(txn: TxnRequest): boolean {
  const reads = readsOf(txn);
  return reads.length > 0 && reads.every((read) => read.serializable === true);
}

function readsOf(txn: TxnRequest): RangeRequest[] {
  return [...(txn.success ?? []), ...(txn.failure ?? [])].flatMap((op) => [
    ...(op.request_txn === undefined ? [] : readsOf(op.request_txn)),
    ...(op.request_range === undefined ? [] : [op.request_range]),
  ]);
}

export function runReadOnlyTxn(store: Store, request: TxnRequest): TxnResponse {
  const path = choosePath(store, request);
  checkPath(store, undefined, path);
  return { ...runPath(store, undefined, undefined, path), header: { revision: store.revision } };
}

/** Runs a transaction atomically: it throws an EtcdError or MvccError before the first change, or makes all changes. */
export function runTxn(store: Store, lessor: Lessor, request: TxnRequest): TxnResponse {
  const path = choosePath(store, request);
  checkPath(store, lessor, path);
  return store.write((txn) => Object.assign(runPath(txn, txn, lessor, path), { header: { revision: txn.revision } }));
}

function choosePath(store: Store, request: TxnRequest): Path {
  const succeeded = (request.compare ?? []).every((compare) => holds(store, compare));
  const ops = (succeeded ? request.success : request.failure) ?? [];
  return {
    succeeded,
    ops,
    nested: ops.flatMap((op) => (op.request_txn === undefined ? [] : [choosePath(store, op.request_txn)])),
  };
}

function checkPath(store: Store, lessor: Lessor | undefined, path: Path): void {
  for (const op of path.ops) {
    if (op.request_put !== undefined)
      checkPut(currentOf(store), must(lessor, 'a put needs a write transaction'), op.request_put);
    if (op.request_range !== undefined) store.checkRevision(clampedNumberOf(op.request_range.revision));
  }
  for (const nested of path.nested) checkPath(store, lessor, nested);
}

function runPath(reader: Reader, txn: WriteTxn | undefined, lessor: Lessor | undefined, path: Path): TxnResponse {
  let nextNested = 0;
  const responses = path.ops.map((op): ResponseOp => {
    if (op.request_range !== undefined) return { response_range: rangeKeys(reader, op.request_range) };
    if (op.request_put !== undefined)
      return { response_put: putKey(must(txn, 'write'), must(lessor, 'lessor'), op.request_put) };
    if (op.request_delete_range !== undefined)
      return { response_delete_range: deleteKeys(must(txn, 'write'), must(lessor, 'lessor'), op.request_delete_range) };
    if (op.request_txn !== undefined)
      return {
        response_txn: {
          header: {},
          ...runPath(reader, txn, lessor, must(path.nested[nextNested++], 'a path for every nested transaction')),
        },
      };
    return {};
  });
  return path.succeeded ? { succeeded: true, responses } : { responses };
}

/**
 * Evaluates a comparison. For a range it must hold for each key. A missing key has the revisions, version and lease 0,
 * and no comparison of its value holds.
 */
function holds(store: Store, compare: Compare): boolean {
  const range = keyRangeOf(compare.key, compare.range_end);
  const { versions } = store.range({ revision: 0, limit: 0, ...range });
  if (versions.length > 0) return versions.every((version) => compareHolds(compare, version));
  if (compare.target === 'VALUE') return false;
  return compareHolds(compare, undefined);
}

/**
 * Evaluates a comparison for one key. As in upstream, an unknown result holds, and an unknown target compares as equal:
 * this runs when an entry is applied, and must not throw.
 */
function compareHolds(compare: Compare, version: Version | undefined): boolean {
  const sign = compareTarget(compare, version);
  const result = compare.result ?? 'EQUAL';
  switch (result) {
    case 'EQUAL':
      return sign === 0;
    case 'NOT_EQUAL':
      return sign !== 0;
    case 'GREATER':
      return sign > 0;
    case 'LESS':
      return sign < 0;
    default:
      return true;
  }
}

function compareTarget(compare: Compare, version: Version | undefined): number {
  const target = compare.target ?? 'VERSION';
  switch (target) {
    case 'VERSION':
      return (version?.version ?? 0) - clampedNumberOf(compare.version);
    case 'CREATE':
      return (version?.createRevision ?? 0) - clampedNumberOf(compare.create_revision);
    case 'MOD':
      return (version?.modRevision ?? 0) - clampedNumberOf(compare.mod_revision);
    case 'VALUE':
      return Buffer.compare(version?.value ?? Buffer.alloc(0), bytesOf(compare.value));
    case 'LEASE': {
      const own = version?.lease ?? 0n;
      const other = bigintOf(compare.lease);
      return own === other ? 0 : own < other ? -1 : 1;
    }
    default:
      return 0;
  }
}
