import { encodeEtcd } from './wire.ts';

export interface RangeRequest {
  readonly key: string;
  /** The end of the range [key, rangeEnd); absent for the single key. */
  readonly rangeEnd?: Buffer;
  readonly limit?: number;
  /** The revision to read at; absent for the current one. */
  readonly revision?: number;
  readonly countOnly?: boolean;
  readonly keysOnly?: boolean;
  /** Leaves out the keys whose last change precedes this revision. */
  readonly minModRevision?: number;
  /** Returns only the most recently changed key, without its value; `count` includes all. */
  readonly newestOnly?: boolean;
}

interface Comparison {
  readonly key: string;
  readonly target: 'modRevision' | 'version';
  readonly equals: number;
}

export type TxnOperation =
  | { readonly kind: 'put'; readonly key: string; readonly value: Buffer; readonly lease?: bigint | undefined }
  | { readonly kind: 'delete'; readonly key: string }
  | { readonly kind: 'get'; readonly key: string };

export interface Txn {
  readonly compare: readonly Comparison[];
  readonly success: readonly TxnOperation[];
  readonly failure: readonly TxnOperation[];
}

function rangeMessage(request: RangeRequest): object {
  const { key, rangeEnd, limit, revision, countOnly, keysOnly, minModRevision, newestOnly } = request;
  const range = {
    key: Buffer.from(key),
    range_end: rangeEnd,
    limit,
    revision,
    count_only: countOnly,
    keys_only: keysOnly,
    min_mod_revision: minModRevision,
  };
  return newestOnly === true
    ? { ...range, limit: 1, sort_order: 'DESCEND', sort_target: 'MOD', keys_only: true }
    : range;
}

function comparisonMessage({ key, target, equals }: Comparison): object {
  return target === 'modRevision'
    ? { key: Buffer.from(key), target: 'MOD', mod_revision: equals }
    : { key: Buffer.from(key), target: 'VERSION', version: equals };
}

function operationMessage(operation: TxnOperation): object {
  const key = Buffer.from(operation.key);
  if (operation.kind === 'put') return { request_put: { key, value: operation.value, lease: operation.lease } };
  return operation.kind === 'get' ? { request_range: { key } } : { request_delete_range: { key } };
}

export const rangeRequest = (request: RangeRequest): Buffer => encodeEtcd('RangeRequest', rangeMessage(request));

export function txnRequest({ compare, success, failure }: Txn): Buffer {
  return encodeEtcd('TxnRequest', {
    compare: compare.map(comparisonMessage),
    success: success.map(operationMessage),
    failure: failure.map(operationMessage),
  });
}

/** Returns a transaction that reads all the ranges at one revision. */
export function rangesRequest(requests: readonly RangeRequest[]): Buffer {
  return encodeEtcd('TxnRequest', { success: requests.map((request) => ({ request_range: rangeMessage(request) })) });
}

/** The watch gets progress notifications, and large revisions in fragments. */
export function createWatchRequest(id: number, key: string, rangeEnd: Buffer | undefined, revision: number): Buffer {
  const range = { key: Buffer.from(key), range_end: rangeEnd, start_revision: revision };
  return encodeEtcd('WatchRequest', {
    create_request: { ...range, watch_id: id, progress_notify: true, fragment: true },
  });
}

export const cancelWatchRequest = (id: number): Buffer =>
  encodeEtcd('WatchRequest', { cancel_request: { watch_id: id } });

/** Field 3, an empty message. */
export const progressRequest = Buffer.from([0x1a, 0]);
