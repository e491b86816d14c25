import protobuf from 'protobufjs/light.js';
import { randomInt, type Random } from '../../../../pkg/base/random.ts';
import { gatewayRoutes } from '../../../../pkg/etcd/gateway/routes.ts';
import { messageType, methodTypes } from '../../../../pkg/etcd/wire/codec.ts';

/** A request as a client sends it. */
export type RandomRequest =
  | { readonly by: 'grpc'; readonly method: string; readonly bytes: Buffer }
  | { readonly by: 'http'; readonly path: string; readonly bytes: Buffer };

/** The mutating methods by gateway path, with their weights. */
const weights: readonly (readonly [path: string, weight: number])[] = [
  ['/v3/kv/put', 8],
  ['/v3/kv/txn', 16],
  ['/v3/kv/deleterange', 4],
  ['/v3/kv/range', 1],
  ['/v3/kv/compaction', 2],
  ['/v3/lease/grant', 5],
  ['/v3/lease/revoke', 3],
  ['/v3/maintenance/alarm', 1],
  ['/v3/cluster/member/add', 1],
  ['/v3/cluster/member/update', 1],
  ['/v3/auth/enable', 1],
  ['/v3/auth/disable', 1],
  ['/v3/auth/authenticate', 1],
  ['/v3/auth/user/add', 3],
  ['/v3/auth/user/delete', 1],
  ['/v3/auth/user/changepw', 1],
  ['/v3/auth/user/grant', 3],
  ['/v3/auth/user/revoke', 1],
  ['/v3/auth/role/add', 3],
  ['/v3/auth/role/delete', 1],
  ['/v3/auth/role/grant', 3],
  ['/v3/auth/role/revoke', 1],
  ['/v3/lock/lock', 1],
  ['/v3/lock/unlock', 1],
  ['/v3/election/campaign', 1],
  ['/v3/election/proclaim', 1],
  ['/v3/election/resign', 1],
];
const paths = weights.flatMap(([path, weight]) => Array.from({ length: weight }, () => path));

const texts = [
  ...['', 'root', 'root', 'bob', 'bob', 'r', 'w', '\u0000', 'é', '\u{1f600}', '__proto__', 'constructor'],
  // Halves of surrogate pairs, alone and in the wrong order; JSON can escape them.
  ...['\ud800', 'r\udc00', '\udc00\ud800', '\ufffd', '\ufeffr', 'x'.repeat(300), 'http://127.0.0.1:2380'],
];
const someBytes = ['', '00', '0000', '61', '61', '62', '63', '6162', 'ff', 'ffff', '612f', 'c3', 'eda080'].map((hex) =>
  Buffer.from(hex, 'hex'),
);
const numbers = [
  ...['0', '0', '1', '2', '3', '5', '7', '60', '-1', '-7', '2147483647', '2147483648', '-2147483649', '4294967296'],
  ...['9000000000', '9000000001', '9007199254740991', '9007199254740993', '9223372036854775807'],
  ...['-9223372036854775808', '18446744073709551615', '9223372036854775808'],
];
const depthMax = 6;
/** The maximum depth of nested transactions. */
const deepMax = 120;

/** Generates requests that are mostly well-formed, with unusual strings and numbers in every field. */
export class RandomRequests {
  readonly #random: Random;
  constructor(random: Random) {
    this.#random = random;
  }

  next(): RandomRequest {
    const path = this.#pick(paths);
    const [service, name] = gatewayRoutes.get(path) as readonly [string, string];
    const type = messageType(methodTypes(service, name).request);
    if (name === 'Txn' && this.#chance(0.02)) return this.#deep(path, `${service}/${name}`);
    const fields = this.#message(type, 0);
    // A second voter that never starts would leave the member without a majority.
    if (name === 'MemberAdd') fields.isLearner = true;
    if (this.#chance(0.5)) return { by: 'http', path, bytes: this.#json(fields) };
    return { by: 'grpc', method: `${service}/${name}`, bytes: this.#wire(type, fields) };
  }

  #below(limit: number): number {
    return randomInt(this.#random, 0, limit);
  }
  #chance(probability: number): boolean {
    return this.#random.next() < probability;
  }
  #pick<T>(from: readonly T[]): T {
    return from[this.#below(from.length)] as T;
  }

  #message(type: protobuf.Type, depth: number): Record<string, unknown> {
    const fields: Record<string, unknown> = {};
    const chosen = new Set<protobuf.OneOf>();
    const order = [...type.fieldsArray].sort(() => this.#random.next() - 0.5);
    for (const field of order) {
      const isMessage = field.resolve().resolvedType !== null && 'fields' in (field.resolvedType as object);
      const share = field.name === 'key' || field.name === 'name' ? 0.95 : 0.6;
      if (!this.#chance(share) || (isMessage && depth >= depthMax)) continue;
      if (field.partOf !== null && (chosen.has(field.partOf) || !chosen.add(field.partOf))) continue;
      fields[field.name] = field.repeated
        ? Array.from({ length: this.#below(3) }, () => this.#value(field, depth))
        : this.#value(field, depth);
    }
    return fields;
  }
  #value(field: protobuf.Field, depth: number): unknown {
    const type = field.resolvedType;
    if (type !== null && 'fields' in type) return this.#message(type, depth + 1);
    if (type !== null) return this.#pick([...Object.keys(type.values), ...Object.keys(type.values), 7, -1]);
    if (field.type === 'string') return this.#pick(texts);
    if (field.type === 'bool') return this.#chance(0.3);
    return field.type === 'bytes' ? this.#pick(someBytes) : this.#pick(numbers);
  }
  /** Transactions that contain nothing but one another, with a put inside. */
  #deep(path: string, method: string): RandomRequest {
    const depth = this.#below(deepMax);
    let json = '{"success":[{"request_put":{"key":"YQ=="}}]}';
    let wire: Buffer = Buffer.from('120512030a0161', 'hex');
    for (let i = 0; i < depth; i++) {
      json = `{"failure":[{"request_txn":${json}}]}`;
      wire = lengthDelimited(3, lengthDelimited(4, wire));
    }
    return this.#chance(0.5) ? { by: 'http', path, bytes: Buffer.from(json) } : { by: 'grpc', method, bytes: wire };
  }

  #json(fields: unknown): Buffer {
    const text = JSON.stringify(fields, (_, value: unknown) => {
      const bytes = value as { readonly type?: unknown; readonly data?: readonly number[] } | null;
      return bytes?.type === 'Buffer' ? Buffer.from(bytes.data ?? []).toString('base64') : value;
    });
    return this.#spoil(Buffer.from(text));
  }
  #wire(type: protobuf.Type, fields: Record<string, unknown>): Buffer {
    const encoded = type.encode(type.fromObject(fields)).finish() as Buffer;
    // Protobuf joins messages that follow each other: a field may come twice, and two of a oneof.
    const more = this.#chance(0.05) ? type.encode(type.fromObject(this.#message(type, depthMax - 1))).finish() : [];
    return this.#spoil(Buffer.concat([encoded, Buffer.from(more)]));
  }
  /** Changes a byte of some requests. */
  #spoil(bytes: Buffer): Buffer {
    if (bytes.length > 0 && this.#chance(0.05)) bytes[this.#below(bytes.length)] = this.#below(256);
    return bytes;
  }
}

/** Encodes a length-delimited protobuf field. */
function lengthDelimited(id: number, message: Buffer): Buffer {
  return Buffer.from(
    protobuf.Writer.create()
      .uint32((id << 3) | 2)
      .bytes(message)
      .finish(),
  );
}
