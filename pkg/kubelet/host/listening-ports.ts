import { readFile } from 'node:fs/promises';
import { ifMissing } from '../../base/errors.ts';

/** A row of /proc/net/tcp in the state LISTEN. The groups are the local address and port, in hexadecimal. */
const listeningRow = /^ *\d+: (\w+):(\w+) \w+:\w+ 0A /gm;
/** 127.0.0.0/8, also mapped to IPv6, and ::1. Each group of four bytes is little-endian. */
const loopbackAddress = /^(0{16}FFFF0000)?\w{6}7F$|^0{24}01000000$/;

/** Returns the ports that listen on more than a loopback address, given the text of /proc/net/tcp or tcp6. */
export function parseListeningPorts(table: string): ReadonlySet<number> {
  const ports = new Set<number>();
  for (const [, address = '', port = ''] of table.matchAll(listeningRow)) {
    if (!loopbackAddress.test(address)) ports.add(Number.parseInt(port, 16));
  }
  return ports;
}

/** Returns the TCP ports that other pods can reach in the network namespace of a process. */
export async function listeningPorts(pid: number): Promise<ReadonlySet<number>> {
  const tables = await Promise.all(
    ['tcp', 'tcp6'].map((name) => readFile(`/proc/${pid}/net/${name}`, 'utf8').catch(ifMissing(''))),
  );
  return parseListeningPorts(tables.join(''));
}
