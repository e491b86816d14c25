// Converts the responses of the KV and Watch services to what the client returns. Values are views of their bytes.
import { attempt } from '../../base/errors.ts';
import type * as wire from '../../generated/grpc/etcd.ts';
import { EtcdError } from './errors.ts';
import { decodeEtcd } from './wire.ts';

export interface KeyValue {
  readonly key: string;
  readonly value: Buffer;
  readonly modRevision: number;
  readonly version: number;
}

export interface RangeResult {
  readonly items: readonly KeyValue[];
  readonly more: boolean;
  readonly count: number;
  /** The revision of the store at the time of the response. */
  readonly revision: number;
}

export interface TxnResult {
  readonly succeeded: boolean;
  readonly revision: number;
  /** The result of each `get` in the executed branch, in order. */
  readonly found: readonly (KeyValue | undefined)[];
}

/** One change of one key. A deletion has no value. */
export interface KeyEvent {
  readonly key: string;
  readonly value: Buffer | undefined;
  readonly revision: number;
}

export interface WatchResponse {
  /** -1 for a response about the whole stream. */
  readonly watchId: number;
  /** The revision of the store at the time of the response. */
  readonly revision: number;
  readonly created: boolean;
  readonly canceled: boolean;
  readonly cancelReason: string | undefined;
  /** 0 unless the watch has ended because of compaction. */
  readonly compactRevision: number;
  /** More events of the last revision follow. */
  readonly fragment: boolean;
  readonly events: readonly KeyEvent[];
}

const empty = Buffer.alloc(0);

function keyValueOf({ key = empty, value = empty, mod_revision = 0, version = 0 }: wire.KeyValue): KeyValue {
  // The codec returns Buffers.
  return { key: key.toString(), value: value as Buffer, modRevision: Number(mod_revision), version: Number(version) };
}

function rangeOf({ header, kvs = [], more = false, count = 0 }: wire.RangeResponse): RangeResult {
  return { items: kvs.map(keyValueOf), more, count: Number(count), revision: Number(header?.revision ?? 0) };
}

const rangesOf = ({ responses = [] }: wire.TxnResponse): readonly RangeResult[] =>
  responses.flatMap(({ response_range: range }) => (range === undefined ? [] : [rangeOf(range)]));

/** Throws EtcdError if the bytes are malformed. */
function decoded<Message>(type: string, bytes: Buffer): Message {
  const message = attempt(() => decodeEtcd<Message>(type, bytes));
  if (message === undefined) throw new EtcdError('other', 'the etcd member sent a malformed response', true);
  return message;
}

export const rangeResultOf = (bytes: Buffer): RangeResult => rangeOf(decoded('RangeResponse', bytes));

export function txnResultOf(bytes: Buffer): TxnResult {
  const response = decoded<wire.TxnResponse>('TxnResponse', bytes);
  const found = rangesOf(response).map(({ items }) => items[0]);
  return { succeeded: response.succeeded ?? false, revision: Number(response.header?.revision ?? 0), found };
}

/** Returns the results of the ranges in a transaction. */
export const rangeResultsOf = (bytes: Buffer): readonly RangeResult[] => rangesOf(decoded('TxnResponse', bytes));

function eventOf({ type, kv = {} }: wire.Event): KeyEvent {
  const { key, value, modRevision } = keyValueOf(kv);
  return { key, value: type === undefined ? value : undefined, revision: modRevision };
}

/** Returns undefined if the bytes are malformed. */
export function watchResponseOf(bytes: Buffer): WatchResponse | undefined {
  const response = attempt(() => decodeEtcd<wire.WatchResponse>('WatchResponse', bytes));
  const events = response?.events?.map(eventOf) ?? [];
  if (response === undefined || events.some(({ key, revision }) => key === '' || revision === 0)) return undefined;
  return {
    watchId: Number(response.watch_id ?? 0),
    revision: Number(response.header?.revision ?? 0),
    created: response.created ?? false,
    canceled: response.canceled ?? false,
    cancelReason: response.cancel_reason,
    compactRevision: Number(response.compact_revision ?? 0),
    fragment: response.fragment ?? false,
    events,
  };
}
