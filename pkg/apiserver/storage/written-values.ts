import type { JsonObject } from '../../base/json.ts';
import type { ValueCodec } from './value-codec.ts';

/**
 * The number of written values that are remembered at least, and their largest size: at most 1 MiB together. Other
 * values are decoded twice.
 */
const writesMin = 16;
const valueBytesMax = 32 * 1024;

interface Write {
  readonly value: Buffer;
  object?: JsonObject;
}

/**
 * Returns a codec that decodes each value it has encoded only once. A written value comes back twice, in the response
 * to the transaction and as a watch event, in either order: the second decode returns the object of the first.
 */
export function decodingWritesOnce(inner: ValueCodec): ValueCodec {
  // Alternate between two maps instead of constantly trimming one; see BriefMap.
  let [writes, earlier] = [new Map<string, Write>(), new Map<string, Write>()];
  return {
    ...inner,
    encode(resource, storeKey, object) {
      const value = inner.encode(resource, storeKey, object);
      if (writes.size >= writesMin) [writes, earlier] = [new Map(), writes];
      if (value.length <= valueBytesMax) writes.set(storeKey, { value });
      else writes.delete(storeKey);
      return value;
    },
    decode(resource, storeKey, value) {
      const write = writes.get(storeKey) ?? earlier.get(storeKey);
      if (write?.value.equals(value) !== true) return inner.decode(resource, storeKey, value);
      if (write.object === undefined) return (write.object = inner.decode(resource, storeKey, value));
      writes.delete(storeKey);
      earlier.delete(storeKey);
      return write.object;
    },
  };
}
