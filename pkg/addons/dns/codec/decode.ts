import { decode, CHECKING_DISABLED, RECURSION_DESIRED, type OptAnswer, type Packet } from 'dns-packet';
import { rcodes, type Query, type Rcode } from '../message.ts';

/** The capabilities of the client, from its OPT record (RFC 6891). */
export interface Edns {
  readonly version: number;
  readonly udpBytes: number;
  readonly dnssecOk: boolean;
}

/** A decoded query. With a `fault` it is answered with that response code, otherwise by a plugin. */
export interface Request {
  readonly bytes: Buffer;
  /** Offset in `bytes` at which the question ends. */
  readonly questionEnd: number;
  readonly query: Query;
  readonly edns: Edns | undefined;
  readonly fault: Rcode | 'BADVERS' | undefined;
}

const headerBytes = 12;
/** The terminating zero of the name, the type and the class. */
const questionBytesMin = 5;

/**
 * Decodes a message. Returns undefined for a message that must not be answered, because it is not a query. Returns a
 * Buffer with the answer, a header with an error code, when the message is malformed or has an unsupported opcode.
 */
export function decodeQuery(
  bytes: Buffer,
  transport: Query['transport'],
  client: string,
): Request | Buffer | undefined {
  if (bytes.length < headerBytes || (bytes.readUInt8(2) & 0x80) !== 0) return undefined;
  const opcode = (bytes.readUInt8(2) >> 3) & 15;
  if (opcode !== 0) return headerOnly(bytes, 'NOTIMP');
  const questionEnd = endOfQuestion(bytes);
  if (questionEnd === undefined) return headerOnly(bytes, 'FORMERR');
  let packet: Packet;
  try {
    packet = decode(bytes);
  } catch {
    return headerOnly(bytes, 'FORMERR');
  }
  const [question] = packet.questions ?? [];
  // A label that is not valid UTF-8 could not be repeated unchanged in the answer.
  if (question === undefined || question.name.includes('\ufffd')) return headerOnly(bytes, 'FORMERR');
  const name = question.name === '.' ? '' : question.name;
  const edns = ednsOf(packet);
  const flags = packet.flags ?? 0;
  const query: Query = {
    question: { name, type: question.type, class: question.class ?? 'IN' },
    name: name.toLowerCase(),
    transport,
    client,
    recursionDesired: (flags & RECURSION_DESIRED) !== 0,
    checkingDisabled: (flags & CHECKING_DISABLED) !== 0,
    dnssecOk: edns?.dnssecOk === true,
  };
  const fault =
    edns !== undefined && edns.version !== 0 ? 'BADVERS' : query.question.class !== 'IN' ? 'REFUSED' : undefined;
  return { bytes, questionEnd, query, edns, fault };
}

function ednsOf(packet: Packet): Edns | undefined {
  const option = packet.additionals?.find((record): record is OptAnswer => record.type === 'OPT');
  return option === undefined
    ? undefined
    : { version: option.ednsVersion, udpBytes: option.udpPayloadSize, dnssecOk: option.flag_do };
}

/**
 * Returns the end of the question. Messages with several questions or with a compressed name are rejected; clients do
 * not send them.
 */
function endOfQuestion(bytes: Buffer): number | undefined {
  if (bytes.readUInt16BE(4) !== 1 || bytes.length < headerBytes + questionBytesMin) return undefined;
  let at = headerBytes;
  for (let length = bytes[at]; length !== 0; length = bytes[at]) {
    if (length === undefined || length > 63) return undefined;
    at += length + 1;
  }
  return at + questionBytesMin <= bytes.length ? at + questionBytesMin : undefined;
}

function headerOnly(bytes: Buffer, rcode: Rcode): Buffer {
  const response = Buffer.alloc(headerBytes);
  bytes.copy(response, 0, 0, 4);
  response.writeUInt8(0x80 | (bytes.readUInt8(2) & 0x79), 2);
  response.writeUInt8(rcodes[rcode], 3);
  return response;
}
