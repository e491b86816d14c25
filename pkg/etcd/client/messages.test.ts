import * as fc from 'fast-check';
import { plainCodec } from '../wire/codec.ts';
import {
  cancelWatchRequest,
  createWatchRequest,
  progressRequest,
  rangeRequest,
  rangesRequest,
  txnRequest,
} from './requests.ts';
import { rangeResultOf, rangeResultsOf, txnResultOf, watchResponseOf } from './responses.ts';

const decode = (type: string, bytes: Buffer): unknown => plainCodec(`etcdserverpb.${type}`).decode(bytes);
const encode = (type: string, message: object): Buffer => plainCodec(`etcdserverpb.${type}`).encode(message);

const key = '/registry/pods/é';
const keyBytes = Buffer.from(key);
const value = Buffer.alloc(300, 1);
/** A restored store has revisions of this size. */
const revision = 2 ** 52 + 1;
const header = { cluster_id: '14841639068965178418', member_id: '10276657743932975437', revision, raft_term: 2 };
const kv = { key: keyBytes, value, create_revision: 2, mod_revision: revision, version: 3, lease: '-5' };
const item = { key, value, modRevision: revision, version: 3 };

describe('the general codec reads', () => {
  test('a range', () => {
    const request = { key, rangeEnd: Buffer.from('z'), limit: 500, revision, countOnly: true };
    expect(decode('RangeRequest', rangeRequest(request))).toEqual({
      key: keyBytes,
      range_end: Buffer.from('z'),
      limit: '500',
      revision: String(revision),
      count_only: true,
    });
    expect(decode('RangeRequest', rangeRequest({ key, newestOnly: true }))).toEqual({
      key: keyBytes,
      limit: '1',
      sort_order: 'DESCEND',
      sort_target: 'MOD',
      keys_only: true,
    });
  });

  test('a transaction, with comparisons to zero', () => {
    const bytes = txnRequest({
      compare: [
        { key, target: 'modRevision', equals: 0 },
        { key, target: 'version', equals: 0 },
      ],
      success: [
        { kind: 'put', key, value, lease: 7587862143298471937n },
        { kind: 'delete', key },
      ],
      failure: [{ kind: 'get', key }],
    });
    expect(decode('TxnRequest', bytes)).toEqual({
      compare: [
        { target: 'MOD', key: keyBytes, mod_revision: '0' },
        { key: keyBytes, version: '0' },
      ],
      success: [
        { request_put: { key: keyBytes, value, lease: '7587862143298471937' } },
        { request_delete_range: { key: keyBytes } },
      ],
      failure: [{ request_range: { key: keyBytes } }],
    });
    expect(decode('TxnRequest', rangesRequest([{ key }, { key: 'b', countOnly: true }]))).toMatchObject({
      success: [{ request_range: { key: keyBytes } }, { request_range: { key: Buffer.from('b'), count_only: true } }],
    });
  });

  test('the requests of a watch', () => {
    expect(decode('WatchRequest', createWatchRequest(200, key, Buffer.from('z'), 9))).toEqual({
      create_request: {
        key: keyBytes,
        range_end: Buffer.from('z'),
        start_revision: '9',
        watch_id: '200',
        progress_notify: true,
        fragment: true,
        filters: [],
      },
    });
    expect(decode('WatchRequest', cancelWatchRequest(200))).toEqual({ cancel_request: { watch_id: '200' } });
    expect(decode('WatchRequest', progressRequest)).toEqual({ progress_request: {} });
  });
});

describe('responses of the general codec', () => {
  const range = { header, kvs: [kv, kv], more: true, count: 700 };
  const rangeResult = { items: [item, item], more: true, count: 700, revision };
  const responses = [{ response_put: { header } }, { response_range: range }, { response_range: {} }];
  const txn = encode('TxnResponse', { header, succeeded: true, responses });
  const watch = encode('WatchResponse', {
    header,
    watch_id: 300,
    fragment: true,
    events: [
      { kv, prev_kv: kv },
      { kv: { key: keyBytes, mod_revision: 2 } },
      { type: 'DELETE', kv: { key: keyBytes, mod_revision: 3 } },
    ],
  });

  test('ranges and transactions', () => {
    expect(rangeResultOf(encode('RangeResponse', range))).toEqual(rangeResult);
    expect(txnResultOf(txn)).toEqual({ succeeded: true, revision, found: [item, undefined] });
    expect(rangeResultsOf(txn)).toEqual([rangeResult, { items: [], more: false, count: 0, revision: 0 }]);
  });

  test('events, in which a deletion differs from an empty value', () => {
    expect(watchResponseOf(watch)).toMatchObject({
      watchId: 300,
      revision,
      fragment: true,
      events: [
        { key, value, revision },
        { key, value: Buffer.alloc(0), revision: 2 },
        { key, value: undefined, revision: 3 },
      ],
    });
  });

  test('the end of a watch', () => {
    const response = { watch_id: -1, created: true, canceled: true, compact_revision: 5, cancel_reason: 'why' };
    expect(watchResponseOf(encode('WatchResponse', response))).toMatchObject({
      watchId: -1,
      created: true,
      canceled: true,
      compactRevision: 5,
      cancelReason: 'why',
    });
  });

  test('a truncated response is rejected, and no bytes make the decoder fail otherwise', async () => {
    expect(() => txnResultOf(txn.subarray(0, 100))).toThrow('malformed response');
    expect(watchResponseOf(watch.subarray(0, -1))).toBeUndefined();
    await fc.assert(
      fc.property(fc.nat(watch.length - 1), fc.nat(255), (at, byte) => {
        const damaged = Buffer.from(watch).fill(byte, at, at + 1);
        expect(() => watchResponseOf(damaged)).not.toThrow();
      }),
    );
  });
});
