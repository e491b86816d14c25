import * as fc from 'fast-check';
import { codec, plainCodec } from './codec.ts';
import { hotCodecs } from './hot-codecs.ts';

const bytes = fc.uint8Array({ maxLength: 300 }).map((array) => Buffer.from(array));
const int64 = fc
  .oneof(fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }), fc.bigInt({ min: 0n, max: 2n ** 40n }), fc.constant(0n))
  .map(String);
const uint64 = fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map(String);
const optional = { requiredKeys: [] };
const put = fc.record(
  {
    key: bytes,
    value: bytes,
    lease: int64,
    prev_kv: fc.boolean(),
    ignore_value: fc.boolean(),
    ignore_lease: fc.boolean(),
  },
  optional,
);
const keyValue = fc.record(
  { key: bytes, create_revision: int64, mod_revision: int64, version: int64, value: bytes, lease: int64 },
  optional,
);
const header = fc.record({ cluster_id: uint64, member_id: uint64, revision: int64, raft_term: fc.nat() }, optional);
const messages: Readonly<Record<string, fc.Arbitrary<object>>> = {
  'etcdserverpb.PutRequest': put,
  'etcdserverpb.PutResponse': fc.record({ header, prev_kv: keyValue }, optional),
  'etcdserverpb.RangeRequest': fc.record(
    {
      key: bytes,
      range_end: bytes,
      limit: int64,
      revision: int64,
      sort_order: fc.constantFrom('NONE', 'ASCEND', 'DESCEND'),
      sort_target: fc.constantFrom('KEY', 'VERSION', 'CREATE', 'MOD', 'VALUE'),
      serializable: fc.boolean(),
      keys_only: fc.boolean(),
      count_only: fc.boolean(),
      min_mod_revision: int64,
      max_mod_revision: int64,
      min_create_revision: int64,
      max_create_revision: int64,
    },
    optional,
  ),
  'etcdserverpb.RangeResponse': fc.record(
    { header, kvs: fc.array(keyValue, { maxLength: 5 }), more: fc.boolean(), count: int64 },
    optional,
  ),
  'etcdserverpb.InternalRaftRequest': fc.oneof(
    fc.record(
      {
        header: fc.record(
          { ID: uint64, username: fc.string(), auth_revision: int64.map((text) => text.replace('-', '')) },
          optional,
        ),
        put,
      },
      optional,
    ),
    fc.record({ ID: uint64, put, delete_range: fc.record({ key: bytes }) }, optional),
  ),
};

describe.each([...hotCodecs.keys()])('%s', (name) => {
  const hot = codec<object>(name);
  const plain = plainCodec<object>(name);
  const message = messages[name] as fc.Arbitrary<object>;

  test('encodes and decodes like the general codec', async () => {
    await fc.assert(
      fc.property(message, (value) => {
        const written = hot.encode(value);
        expect(plain.decode(written)).toEqual(plain.decode(plain.encode(value)));
        expect(hot.decode(plain.encode(value))).toEqual(plain.decode(plain.encode(value)));
        expect(hot.decode(written)).toEqual(plain.decode(written));
      }),
    );
  });

  test('decodes any bytes like the general codec', async () => {
    const tryDecode = (read: (input: Buffer) => object, input: Buffer): unknown => {
      try {
        return read(input);
      } catch {
        return 'refused';
      }
    };
    await fc.assert(
      fc.property(message, fc.nat(), fc.nat(255), (value, at, byte) => {
        const damaged = plain.encode(value);
        if (damaged.length > 0) damaged[at % damaged.length] = byte;
        const wanted = tryDecode(plain.decode, damaged);
        if (wanted !== 'refused') expect(tryDecode(hot.decode, damaged)).toEqual(wanted);
      }),
      { numRuns: 500 },
    );
  });
});
