import { readFileSync, writeFileSync } from 'node:fs';
import { attempt, errorMessage } from '../base/errors.ts';
import type { Logger } from '../base/log.ts';
import type { ProxySettings } from './settings.ts';

const seconds = (ms: number): string => String(Math.round(ms / 1000));

const liberal = 'net/netfilter/nf_conntrack_tcp_be_liberal';

/** Merges in the sysctls that an administrator has set, which have the same effect as the fields of the same name. */
export function withKernelsOwn(settings: ProxySettings, root = '/proc/sys'): ProxySettings {
  const { conntrack } = settings;
  if (conntrack.tcpBeLiberal || !isOn(`${root}/${liberal}`)) return settings;
  return { ...settings, conntrack: { ...conntrack, tcpBeLiberal: true } };
}

function isOn(file: string): boolean {
  // Without the conntrack module, the file is missing and no connections are tracked.
  return attempt(() => Number(readFileSync(file, 'utf8')) !== 0) ?? false;
}

/** Returns the values to write below /proc/sys. Settings that are 0 keep the kernel's value. */
export function kernelValues(
  { conntrack, localhostNodePorts, mode, ipvs }: ProxySettings,
  cores: number,
): readonly (readonly [name: string, value: string])[] {
  const tracked = conntrack.maxPerCore === 0 ? 0 : Math.max(conntrack.maxPerCore * cores, conntrack.min);
  const wanted: readonly (readonly [string, string, boolean])[] = [
    ['net/netfilter/nf_conntrack_max', String(tracked), tracked > 0],
    [
      'net/netfilter/nf_conntrack_tcp_timeout_established',
      seconds(conntrack.tcpEstablishedMs),
      conntrack.tcpEstablishedMs > 0,
    ],
    [
      'net/netfilter/nf_conntrack_tcp_timeout_close_wait',
      seconds(conntrack.tcpCloseWaitMs),
      conntrack.tcpCloseWaitMs > 0,
    ],
    [liberal, '1', conntrack.tcpBeLiberal],
    ['net/netfilter/nf_conntrack_udp_timeout', seconds(conntrack.udpMs), conntrack.udpMs > 0],
    ['net/netfilter/nf_conntrack_udp_timeout_stream', seconds(conntrack.udpStreamMs), conntrack.udpStreamMs > 0],
    ['net/ipv4/conf/all/route_localnet', '1', localhostNodePorts],
    ['net/ipv4/ip_forward', '1', mode === 'ipvs'],
    // Move clients off a removed or zero-weight backend on their next packet.
    ['net/ipv4/vs/expire_nodest_conn', '1', mode === 'ipvs'],
    ['net/ipv4/vs/expire_quiescent_template', '1', mode === 'ipvs'],
    // kube-ipvs0 holds load balancer addresses, which another host may announce.
    ['net/ipv4/conf/all/arp_ignore', '1', mode === 'ipvs' && ipvs.strictArp],
    ['net/ipv4/conf/all/arp_announce', '2', mode === 'ipvs' && ipvs.strictArp],
  ];
  return wanted.filter(([, , requested]) => requested).map(([name, value]) => [name, value]);
}

/**
 * Writes the values. Failures are only logged: in a network namespace some values belong to the host, and Services work
 * without them.
 */
export function applyKernelValues(
  values: readonly (readonly [name: string, value: string])[],
  logger: Logger,
  root = '/proc/sys',
): void {
  for (const [name, value] of values) {
    try {
      if (readFileSync(`${root}/${name}`, 'utf8').trim() !== value) writeFileSync(`${root}/${name}`, value);
    } catch (err) {
      logger.info({ setting: name, value, cause: errorMessage(err) }, 'failed to set a sysctl');
    }
  }
}
