import {
  AUTHORITATIVE_ANSWER,
  CHECKING_DISABLED,
  DNSSEC_OK,
  encode,
  RECURSION_AVAILABLE,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
  type Answer,
  type Question,
} from 'dns-packet';
import { rcodes, type DnsRecord, type Reply } from '../message.ts';
import { compress, type CompressedMessage } from './compress.ts';
import type { Request } from './decode.ts';

/** Maximum size over UDP for a client without EDNS (RFC 1035). */
const plainUdpBytes = 512;
/**
 * Maximum size over UDP, whatever a client announces: fragmented packets are often lost. Clients retry truncated
 * answers over TCP.
 */
export const udpBytesMax = 1232;
const tcpBytesMax = 65_535;
const badVersion = 1;

/**
 * Encodes the answer within the size limit of the transport. If it is too long, additional records are omitted first,
 * then answers from the end, with the TC flag set.
 */
export function encodeReply(request: Request, reply: Reply): CompressedMessage {
  const limit =
    request.query.transport === 'tcp'
      ? tcpBytesMax
      : Math.min(udpBytesMax, Math.max(plainUdpBytes, request.edns?.udpBytes ?? 0));
  const whole = write(request, reply);
  if (whole.bytes.length <= limit) return whole;
  const bare = { ...reply, additionals: [] };
  const withoutAdditionals = write(request, bare);
  if (withoutAdditionals.bytes.length <= limit) return withoutAdditionals;
  let low = 0;
  let best = write(request, { ...bare, truncated: true, answers: [], authorities: [] });
  for (let high = reply.answers.length; low < high;) {
    const middle = (low + high + 1) >> 1;
    const attempt = write(request, {
      ...bare,
      truncated: true,
      answers: reply.answers.slice(0, middle),
      authorities: [],
    });
    if (attempt.bytes.length > limit) high = middle - 1;
    else [low, best] = [middle, attempt];
  }
  return best;
}

function write({ bytes, questionEnd, query, edns, fault }: Request, reply: Reply): CompressedMessage {
  const { question } = query;
  const option: readonly Answer[] =
    edns === undefined
      ? []
      : [
          {
            type: 'OPT',
            name: '.',
            udpPayloadSize: udpBytesMax,
            extendedRcode: fault === 'BADVERS' ? badVersion : 0,
            ednsVersion: 0,
            flags: edns.dnssecOk ? DNSSEC_OK : 0,
            flag_do: edns.dnssecOk,
            options: [],
          },
        ];
  const flag = (set: boolean | undefined, bit: number): number => (set === true ? bit : 0);
  const message = encode({
    type: 'response',
    id: bytes.readUInt16BE(0),
    flags:
      flag(reply.authoritative, AUTHORITATIVE_ANSWER) |
      flag(reply.truncated, TRUNCATED_RESPONSE) |
      flag(query.recursionDesired, RECURSION_DESIRED) |
      flag(reply.recursionAvailable, RECURSION_AVAILABLE) |
      flag(query.checkingDisabled, CHECKING_DISABLED) |
      rcodes[reply.rcode],
    questions: [question as Question],
    answers: reply.answers as DnsRecord[],
    authorities: reply.authorities as DnsRecord[],
    additionals: [...reply.additionals, ...option],
  });
  // dns-packet cannot distinguish a dot inside a label from one between labels and does not know every class, so the
  // question is copied from the query.
  bytes.copy(message, 12, 12, questionEnd);
  return compress(message);
}
