import { cidrContains, type Cidr } from '../../api/addresses.ts';
import { type IpFamily, ipFamily } from '../../base/ip-address.ts';
import type { ServiceAddress } from './service-addresses.ts';

/** An IPVS real server. With weight 0 it gets no new connections. */
export interface RealServer {
  readonly weight: number;
  /** Connections that still use it, including those that have just ended. */
  readonly connections: number;
}

export interface VirtualServer {
  readonly scheduler: string;
  /** 0: without affinity. */
  readonly affinitySeconds: number;
  /** By address and port. */
  readonly backends: ReadonlyMap<string, RealServer>;
}

/** By protocol, address and port in ipvsadm's notation, such as "-t 10.96.0.1:443" or "-u [fd00::1]:53". */
export type VirtualServers = ReadonlyMap<string, VirtualServer>;

const flags = { TCP: '-t', UDP: '-u', SCTP: '--sctp-service' } as const;

/** 10.96.0.1:443 or [fd00::1]:443 */
const withPort = (ip: string, port: number): string => (ip.includes(':') ? `[${ip}]:${port}` : `${ip}:${port}`);

const addressOf = (key: string): string => key.slice(key.indexOf(' ') + 1).replace(/^\[?(.*?)\]?:\d+$/, '$1');

const isUdp = (key: string): boolean => key.startsWith('-u');

export function wantedServers(addresses: readonly ServiceAddress[], scheduler: string): VirtualServers {
  return new Map(
    addresses.map(({ ip, port, protocol, service, backends }) => [
      `${flags[protocol]} ${withPort(ip, port)}`,
      {
        scheduler,
        affinitySeconds: service.affinitySeconds,
        backends: new Map(
          backends.map((backend) => [withPort(backend.ip, backend.port), { weight: 1, connections: 0 }]),
        ),
      },
    ]),
  );
}

/**
 * Reads the output of `ipvsadm -Ln`, without servers of the other address family:
 *
 *   TCP  10.96.0.1:443 rr persistent 10800
 *     -> 192.168.1.10:6443            Masq    1      2          0
 */
export function parseServers(listing: string, family: IpFamily): VirtualServers {
  const servers = new Map<string, VirtualServer>();
  let backends: Map<string, RealServer> | undefined;
  for (const line of listing.split('\n')) {
    const [, protocol, address, scheduler = '', seconds = '0'] =
      /^(TCP|UDP|SCTP) +(\S+) (\S+)(?:.* persistent (\d+))?/.exec(line) ?? [];
    if (protocol !== undefined) {
      const key = `${flags[protocol as keyof typeof flags]} ${address}`;
      backends = new Map();
      if (ipFamily(addressOf(key)) === family)
        servers.set(key, { scheduler, affinitySeconds: Number(seconds), backends });
      continue;
    }
    // Skip firewall-mark servers, which kube-proxy never creates.
    if (!line.startsWith(' ')) backends = undefined;
    const [, backend, weight, active, inactive] = /^ +-> (\S+) +Masq +(\d+) +(\d+) +(\d+)/.exec(line) ?? [];
    if (backend !== undefined)
      backends?.set(backend, { weight: Number(weight), connections: Number(active) + Number(inactive) });
  }
  return servers;
}

/**
 * Returns the lines for `ipvsadm -R` that change `present` to `wanted`. A backend that is no longer wanted gets weight 0
 * while it has TCP or SCTP connections, and is removed by a later call. Servers in `excluded` ranges are never removed.
 */
export function serverChanges(
  present: VirtualServers,
  wanted: VirtualServers,
  excluded: readonly Cidr[],
): readonly string[] {
  const lines: string[] = [];
  for (const [key, { scheduler, affinitySeconds, backends }] of wanted) {
    const before = present.get(key);
    if (before?.scheduler !== scheduler || before.affinitySeconds !== affinitySeconds)
      lines.push(
        `${before === undefined ? '-A' : '-E'} ${key} -s ${scheduler}${affinitySeconds === 0 ? '' : ` -p ${affinitySeconds}`}`,
      );
    for (const [backend, { weight }] of backends) {
      const old = before?.backends.get(backend);
      if (old?.weight !== weight) lines.push(`${old === undefined ? '-a' : '-e'} ${key} -r ${backend} -m -w ${weight}`);
    }
    for (const [backend, { weight, connections }] of before?.backends ?? []) {
      if (backends.has(backend)) continue;
      if (connections === 0 || isUdp(key)) lines.push(`-d ${key} -r ${backend}`);
      else if (weight !== 0) lines.push(`-e ${key} -r ${backend} -m -w 0`);
    }
  }
  for (const key of present.keys())
    if (!wanted.has(key) && !excluded.some((range) => cidrContains(range, addressOf(key)))) lines.push(`-D ${key}`);
  return lines;
}

/** Whether any backend is draining. */
export function hasEndedBackends(present: VirtualServers, wanted: VirtualServers): boolean {
  return [...present].some(([key, { backends }]) =>
    [...backends.keys()].some((backend) => wanted.get(key)?.backends.has(backend) === false),
  );
}
