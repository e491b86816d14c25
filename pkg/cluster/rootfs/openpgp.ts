import { createPublicKey, verify, type KeyObject } from 'node:crypto';

// The part of OpenPGP (RFC 4880) that Debian's InRelease files need: cleartext messages with version 4 RSA signatures.
// Hosts need not have gpgv, and the first download precedes the nodes' root filesystem.

const tags = { signature: 2, publicKey: 6, publicSubkey: 14 } as const;
const [rsa, textSignature] = [1, 1];
const hashes: Readonly<Record<number, string>> = { 8: 'sha256', 9: 'sha384', 10: 'sha512' };

interface Packet {
  readonly tag: number;
  readonly body: Buffer;
}

/** Returns the size of a packet's header and that of its body (section 4.2). */
function packetSizes(bytes: Buffer): readonly [header: number, body: number] {
  const [first, second] = [bytes.readUInt8(0), bytes.readUInt8(1)];
  if ((first & 0x40) === 0) return [1 + 2 ** (first & 3), bytes.readUIntBE(1, 2 ** (first & 3))];
  if (second < 192) return [2, second];
  if (second < 224) return [3, (second - 192) * 256 + bytes.readUInt8(2) + 192];
  if (second === 255) return [6, bytes.readUInt32BE(2)];
  throw new RangeError('a packet has a partial length');
}

/** Decodes an armored block. Its headers and its checksum are not Base64 lines, so they are skipped. */
function packetsOf(armored: string): readonly Packet[] {
  const lines = armored.split(/\r?\n/).filter((line) => /^[A-Za-z0-9+/]+={0,2}$/.test(line));
  const packets: Packet[] = [];
  for (let rest = Buffer.from(lines.join(''), 'base64'); rest.length > 0;) {
    const [first, [header, size]] = [rest.readUInt8(0), packetSizes(rest)];
    const tag = (first & 0x40) === 0 ? (first >> 2) & 0xf : first & 0x3f;
    packets.push({ tag, body: rest.subarray(header, header + size) });
    rest = rest.subarray(header + size);
  }
  return packets;
}

/** Reads a multiprecision integer, which starts with its length in bits. */
function integerAt(bytes: Buffer, offset: number): Buffer {
  return bytes.subarray(offset + 2, offset + 2 + Math.ceil(bytes.readUInt16BE(offset) / 8));
}

function rsaKeys(keyring: string): readonly KeyObject[] {
  return packetsOf(keyring)
    .filter(
      ({ tag, body }) => (tag === tags.publicKey || tag === tags.publicSubkey) && body[0] === 4 && body[5] === rsa,
    )
    .map(({ body }) => {
      const modulus = integerAt(body, 6);
      const [n, e] = [modulus.toString('base64url'), integerAt(body, 8 + modulus.length).toString('base64url')];
      return createPublicKey({ format: 'jwk', key: { kty: 'RSA', n, e } });
    });
}

/** Sections 5.2.3 and 5.2.4. */
function isSignedBy(key: KeyObject, text: Buffer, { tag, body }: Packet): boolean {
  const hash = hashes[body[3] ?? 0];
  if (tag !== tags.signature || body[0] !== 4 || body[1] !== textSignature || body[2] !== rsa || !hash) return false;
  const hashed = body.subarray(0, 6 + body.readUInt16BE(4));
  const trailer = Buffer.from([4, 0xff, 0, 0, 0, 0]);
  trailer.writeUInt32BE(hashed.length, 2);
  // The unhashed subpackets and two bytes of the hash precede the signature, which has lost its leading zeros.
  const value = integerAt(body, hashed.length + 2 + body.readUInt16BE(hashed.length) + 2);
  const padding = Math.ceil((key.asymmetricKeyDetails?.modulusLength ?? 0) / 8) - value.length;
  if (padding < 0) return false;
  return verify(hash, Buffer.concat([text, hashed, trailer]), key, Buffer.concat([Buffer.alloc(padding), value]));
}

/**
 * Returns the text of a cleartext message if a key of the armored keyring has signed it, and otherwise undefined. Every
 * key and subkey in the keyring is trusted, regardless of expiry.
 */
export function signedText(message: string, keyring: string): string | undefined {
  const lines = message.split(/\r?\n/);
  const [start, end] = [lines.indexOf('') + 1, lines.indexOf('-----BEGIN PGP SIGNATURE-----')];
  if (lines[0] !== '-----BEGIN PGP SIGNED MESSAGE-----' || start === 0 || end < start) return undefined;
  // Section 7.1. Only these exact lines are returned, so no unsigned text can pass.
  const text = lines.slice(start, end).map((line) => line.replace(/^- /, '').replace(/(?<![ \t])[ \t]+$/, ''));
  const [signed, keys] = [Buffer.from(text.join('\r\n')), rsaKeys(keyring)];
  try {
    const signatures = packetsOf(lines.slice(end).join('\n'));
    return signatures.some((each) => keys.some((key) => isSignedBy(key, signed, each))) ? text.join('\n') : undefined;
  } catch (err) {
    // A truncated or malformed packet.
    if ((err as Error).name === 'RangeError') return undefined;
    throw err;
  }
}
