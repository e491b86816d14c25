import { getSystemErrorName } from 'node:util';
import { ignoreErrno } from '../../../base/errors.ts';
import { ProbeError, type ProbeProcess } from './probe-process.ts';

// The numbers in this file are those of the kernel's headers linux/netlink.h, if_link.h, netfilter/nf_tables.h,
// netfilter/nf_tables_compat.h and netfilter_ipv4/ip_tables.h. Both architectures are little-endian.

const [inet, netlink] = [2, 16];
const [rawSocket, nonBlocking] = [3, 0o4000];
const [routeProtocol, netfilterProtocol] = [0, 12];
const [requestFlag, createFlag] = [0x1, 0x400];
const errorMessageType = 2;

/** The iptables extensions that nodes, kube-proxy and the CNI plugins use, each with its kernel module. */
export const extensions = {
  addrtype: 'xt_addrtype',
  comment: 'xt_comment',
  conntrack: 'xt_conntrack',
  mark: 'xt_mark',
  statistic: 'xt_statistic',
  tcp: 'xt_tcpudp',
  DNAT: 'xt_nat',
  MASQUERADE: 'xt_MASQUERADE',
  REJECT: 'ipt_REJECT',
} as const;

/** Extensions that only some workloads need. */
export const optionalExtensions = {
  multiport: { module: 'xt_multiport', feature: 'host ports' },
  recent: { module: 'xt_recent', feature: 'session affinity' },
} as const;

/** The names of targets are in upper case, and those of matches in lower case. */
const isTarget = (extension: string): boolean => extension === extension.toUpperCase();

const text = (value: string): Buffer => Buffer.from(`${value}\0`);

function bigEndian(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function attribute(type: number, ...parts: readonly Buffer[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(4), ...parts]);
  bytes.writeUInt16LE(bytes.length);
  bytes.writeUInt16LE(type, 2);
  return Buffer.concat([bytes, Buffer.alloc(-bytes.length & 3)]);
}

function message(type: number, flags: number, ...parts: readonly Buffer[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(16), ...parts]);
  bytes.writeUInt32LE(bytes.length);
  bytes.writeUInt16LE(type, 4);
  bytes.writeUInt16LE(requestFlag | flags, 6);
  return bytes;
}

/** The kernel handles a request during the write, and reports only failures. */
async function send(probe: ProbeProcess, action: string, protocol: number, request: Buffer): Promise<void> {
  const socket = await probe.call(action, 'socket', netlink, rawSocket | nonBlocking, protocol);
  await probe.call(action, 'write', socket, request, request.length);
  const reply = Buffer.alloc(20);
  await probe.call(action, 'read', socket, reply, reply.length).catch(ignoreErrno('EAGAIN'));
  if (reply.readUInt16LE(4) === errorMessageType)
    throw new ProbeError(action, getSystemErrorName(reply.readInt32LE(16)));
}

/** Creates a network device, whose kind is also the name of its kernel module. */
export function addLink(probe: ProbeProcess, kind: string): Promise<void> {
  const [newLink, linkInfo, infoKind] = [16, 18, 1];
  const request = message(newLink, createFlag, Buffer.alloc(16), attribute(linkInfo, attribute(infoKind, text(kind))));
  return send(probe, `create a ${kind} device`, routeProtocol, request);
}

/** Adds a masquerading rule as iptables-nft does: in a NAT chain of nftables, with the target of iptables. */
export function addNftablesRule(probe: ProbeProcess): Promise<void> {
  const [subsystem, batchBegin, batchEnd, newTable, newChain, newRule, postrouting] = [10, 16, 17, 0, 3, 6, 4];
  const batch = (type: number): Buffer => message(type, 0, Buffer.of(0, 0, 0, subsystem));
  const create = (type: number, ...parts: readonly Buffer[]): Buffer =>
    message((subsystem << 8) | type, createFlag, Buffer.of(inet, 0, 0, 0), attribute(1, text('nat')), ...parts);
  const hook = attribute(4, attribute(1, bigEndian(postrouting)), attribute(2, bigEndian(100)));
  const oneEmptyRange = Buffer.concat([Buffer.of(1), Buffer.alloc(23)]);
  const target = [attribute(1, text('MASQUERADE')), attribute(2, bigEndian(0)), attribute(3, oneEmptyRange)];
  const expression = attribute(1, attribute(1, text('target')), attribute(2, ...target));
  const request = Buffer.concat([
    batch(batchBegin),
    create(newTable),
    create(newChain, attribute(3, text('POSTROUTING')), hook, attribute(7, text('nat'))),
    create(newRule, attribute(2, text('POSTROUTING')), attribute(4, expression)),
    batch(batchEnd),
  ]);
  return send(probe, 'add a NAT rule with nftables', netfilterProtocol, request);
}

/** Looks an extension up as iptables-nft does, which loads its module. */
export function findNftablesExtension(probe: ProbeProcess, name: string): Promise<void> {
  const query = [attribute(1, text(name)), attribute(2, bigEndian(0)), attribute(3, bigEndian(Number(isTarget(name))))];
  const request = message(11 << 8, 0, Buffer.of(inet, 0, 0, 0), ...query);
  return send(probe, `use the iptables extension ${name}`, netfilterProtocol, request);
}

async function queryLegacy(
  probe: ProbeProcess,
  action: string,
  option: number,
  name: string,
  bytes: number,
): Promise<void> {
  const socket = await probe.call(action, 'socket', inet, rawSocket, 255);
  const query = Buffer.alloc(bytes);
  query.write(name);
  await probe.call(action, 'getsockopt', socket, 0, option, query, Buffer.of(bytes, 0, 0, 0));
}

/** Opens the tables of iptables-legacy. The kernel does not load their module, ip_tables, on demand. */
export async function openLegacyTables(probe: ProbeProcess): Promise<void> {
  for (const table of ['filter', 'nat', 'mangle']) await queryLegacy(probe, `open the ${table} table`, 64, table, 84);
}

export function findLegacyExtension(probe: ProbeProcess, name: string): Promise<void> {
  return queryLegacy(probe, `use the iptables extension ${name}`, isTarget(name) ? 67 : 66, name, 30);
}
