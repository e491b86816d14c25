import { varintBytes, writeVarint } from '../../base/varints.ts';
import type { RangeResponse, ResponseHeader } from '../../generated/grpc/etcd.ts';
import { recordBytes, writeRecord } from '../mvcc/record.ts';
import type { FoundKeys } from '../server/apply-kv.ts';
import { codec } from '../wire/codec.ts';

const response = codec<RangeResponse>('etcdserverpb.RangeResponse');
const keyValueTag = 0x12;

/**
 * Encodes a RangeResponse directly from the store, because allocating an object, a key and a value for each KeyValue
 * costs more than encoding it.
 */
export function encodeRange(header: ResponseHeader, { versions, count, more }: FoundKeys): Buffer {
  const start = response.encode({ header });
  const end = response.encode({ ...(more ? { more } : {}), ...(count > 0 ? { count } : {}) });
  const sizes = versions.map((version) => recordBytes(version));
  const bytes = sizes.reduce((sum, size) => sum + 1 + varintBytes(size) + size, start.length + end.length);
  const out = Buffer.allocUnsafe(bytes);
  let at = start.copy(out);
  for (const [i, version] of versions.entries()) {
    const size = sizes[i] as number;
    out[at] = keyValueTag;
    at = writeVarint(out, at + 1, size);
    writeRecord(out, at, version);
    at += size;
  }
  end.copy(out, at);
  return out;
}
