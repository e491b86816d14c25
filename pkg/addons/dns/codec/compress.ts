/**
 * Name compression (RFC 1035, 4.1.4), which dns-packet does not do. It reduces an address record of the cluster from 50
 * to 16 bytes, so that 29 instead of 9 fit into the 512 bytes that a client without EDNS accepts: several such clients
 * never retry over TCP.
 */

const headerBytes = 12;
/** type, class, ttl, length of the data */
const recordHeadBytes = 10;
/** Pointers have 14 bits. */
const pointerMax = 0x3fff;

const types = { A: 1, NS: 2, CNAME: 5, SOA: 6, PTR: 12, MX: 15, AAAA: 28 } as const;
/**
 * For each type whose data contains names: the number of bytes before the names and the number of names. Names in other
 * types must not be compressed (RFC 3597).
 */
const namesIn: ReadonlyMap<number, readonly [before: number, names: number]> = new Map([
  [types.NS, [0, 1]],
  [types.CNAME, [0, 1]],
  [types.PTR, [0, 1]],
  [types.MX, [2, 1]],
  [types.SOA, [0, 2]],
]);

export interface CompressedMessage {
  readonly bytes: Buffer;
  /** Offsets of the addresses in the answer section; all have `addressBytes` bytes. See `rotateAddresses`. */
  readonly addresses: readonly number[];
  readonly addressBytes: number;
}

/** Compresses the names of a message that contains no pointers. The question is copied unchanged. */
export function compress(message: Buffer): CompressedMessage {
  const writer = new Writer(message);
  const [questions, responses, cas, additionals] = [4, 6, 8, 10].map((at) => message.readUInt16BE(at)) as [
    number,
    number,
    number,
    number,
  ];
  for (let index = 0; index < questions; index++) {
    writer.name();
    writer.copy(4);
  }
  const addresses: number[] = [];
  let addressBytes = 0;
  for (let index = 0; index < responses + cas + additionals; index++) {
    const record = writer.record();
    if (index < responses && (record.type === types.A || record.type === types.AAAA)) {
      addresses.push(record.dataAt);
      addressBytes = record.type === types.A ? 4 : 16;
    }
  }
  return { bytes: writer.written(), addresses, addressBytes };
}

class Writer {
  readonly #from: Buffer;
  readonly #to: Buffer;
  /** Offsets of the names written so far and of their suffixes, by their bytes. */
  readonly #paths = new Map<string, number>();
  #read = headerBytes;
  #write = headerBytes;
  constructor(from: Buffer) {
    this.#from = from;
    this.#to = Buffer.allocUnsafe(from.length);
    from.copy(this.#to, 0, 0, headerBytes);
  }

  written(): Buffer {
    return this.#to.subarray(0, this.#write);
  }

  copy(length: number): void {
    this.#from.copy(this.#to, this.#write, this.#read, this.#read + length);
    this.#read += length;
    this.#write += length;
  }

  record(): { readonly type: number; readonly dataAt: number } {
    this.name();
    const type = this.#from.readUInt16BE(this.#read);
    const length = this.#from.readUInt16BE(this.#read + recordHeadBytes - 2);
    this.copy(recordHeadBytes);
    const dataAt = this.#write;
    const end = this.#read + length;
    const [before, names] = namesIn.get(type) ?? [0, 0];
    if (names > 0) {
      this.copy(before);
      for (let index = 0; index < names; index++) this.name();
    }
    this.copy(end - this.#read);
    this.#to.writeUInt16BE(this.#write - dataAt, dataAt - 2);
    return { type, dataAt };
  }

  name(): void {
    const start = this.#read;
    let end = start;
    while ((this.#from[end] ?? 0) !== 0) end += (this.#from[end] ?? 0) + 1;
    this.#read = end + 1;
    for (let at = start; at < end; at += (this.#from[at] ?? 0) + 1) {
      const tail = this.#from.toString('latin1', at, end);
      const place = this.#paths.get(tail);
      if (place !== undefined) {
        this.#write = this.#to.writeUInt16BE(0xc000 | place, this.#write);
        return;
      }
      if (this.#write <= pointerMax) this.#paths.set(tail, this.#write);
      const length = (this.#from[at] ?? 0) + 1;
      this.#write += this.#from.copy(this.#to, this.#write, at, at + length);
    }
    this.#write = this.#to.writeUInt8(0, this.#write);
  }
}

/**
 * Writes the addresses of `message` into `target`, a copy of its bytes, in an order that starts with the address at
 * index `first`.
 */
export function rotateAddresses(message: CompressedMessage, target: Buffer, first: number): void {
  const { bytes, addresses, addressBytes } = message;
  for (let index = 0; index < addresses.length; index++) {
    const from = addresses[(index + first) % addresses.length] ?? 0;
    bytes.copy(target, addresses[index], from, from + addressBytes);
  }
}
