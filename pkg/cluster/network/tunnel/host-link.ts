/** The veth pair between the host and a sandbox's bridge. The kernel removes it, and its routes, with the sandbox. */
import { writeFileSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';
import { isIpv6 } from '../../model/config/address-ranges.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { sandboxMtu } from '../../model/contracts/topology.ts';
import { hostRoutes } from '../../host/host-networks.ts';
import { readValue } from '../../host/proc.ts';
import { mustRun } from '../../host/run-command.ts';
import { standardPath } from '../../host/toolbox.ts';
import { conflictingRoute, routableAddresses, tunnelLinkOf, type TunnelPlan } from './tunnel-plan.ts';

const sandboxEnd = 'tunnel0';
/** A bridge without an address of its own takes the lowest of its ports. */
const sandboxEndAddress = 'fe:ff:ff:ff:ff:ff';

/** Root runs only the host's programs, because the cluster's owner can replace those of the root filesystem. */
async function run(program: string, ...args: readonly string[]): Promise<void> {
  await mustRun(program, args, { env: { PATH: standardPath } });
}

export function hasLink(link: string): boolean {
  return new RegExp(`^\\s*${link}:`, 'm').test(readValue('/proc/net/dev'));
}

/** Throws if a route to the node network would hide one of the host's networks. */
export function requireUnusedNetwork({ network }: TunnelPlan): void {
  const route = conflictingRoute(network, hostRoutes());
  if (route === undefined) return;
  throw new ClusterError(
    'command-failed',
    `cannot route the node network ${network}: this host already uses ${route}`,
    'create a cluster with another --node-network; if the route is the tunnel of another cluster, you can stop that',
  );
}

/**
 * A routing rule that directly follows the one for the host's own addresses. The link's `forwarding` is not enough:
 * Linux overwrites it when net.ipv4.ip_forward changes, and ignores it for IPv6. systemd-networkd removes the rules of
 * other programs, unless they have the protocol `kernel`.
 */
const forwardingRule = (link: string): readonly string[] => [
  'iif',
  link,
  'priority',
  '1',
  'protocol',
  'kernel',
  'prohibit',
];

/** Also removes the link's routing rules, which outlive it. */
export async function removeHostLink(link: string): Promise<void> {
  if (hasLink(link)) {
    await run('ip', 'link', 'del', link).catch((err: unknown) => {
      // The kernel may have been removing it too.
      if (hasLink(link)) throw err;
    });
  }
  for (const family of ['-4', '-6']) {
    // This fails if there is no such rule.
    await run('ip', family, 'rule', 'del', ...forwardingRule(link)).catch(() => undefined);
  }
}

async function prohibitForwarding(link: string, hasIpv6: boolean): Promise<void> {
  await run('ip', '-4', 'rule', 'add', ...forwardingRule(link));
  // A change of net.ipv6.conf.all.disable_ipv6 gives IPv6 to any link, unless the kernel has none.
  await run('ip', '-6', 'rule', 'add', ...forwardingRule(link)).catch((err: unknown) => {
    if (hasIpv6) throw err;
  });
}

/** Keeps pods from routing through the host, and from announcing routes. A container has a read-only /proc/sys. */
function restrictLink(link: string, hasIpv6: boolean): void {
  const settings = {
    [`ipv4/conf/${link}/forwarding`]: '0',
    [`ipv6/conf/${link}/accept_ra`]: '0',
    [`ipv6/conf/${link}/accept_dad`]: '0',
    [`ipv6/conf/${link}/disable_ipv6`]: hasIpv6 ? '0' : '1',
  };
  for (const [name, value] of Object.entries(settings)) {
    attempt(() => writeFileSync(`/proc/sys/net/${name}`, value));
  }
}

/** Makes `routed`, the addresses that have a route through the link, follow those of the load balancers. */
export async function updateBalancerRoutes(
  link: string,
  routed: Set<string>,
  wanted: readonly unknown[],
): Promise<void> {
  for (const address of [...routed].filter((each) => !wanted.includes(each))) {
    routed.delete(address);
    await run('ip', 'route', 'del', address, 'dev', link);
  }
  for (const address of wanted.length === 0 ? [] : routableAddresses(wanted, hostRoutes())) {
    await run('ip', 'route', 'add', address, 'dev', link);
    routed.add(address);
  }
}

/** Connects the host to the sandbox with the PID 1 `sandbox`. It leaves nothing if it fails. */
export async function addHostLink(plan: TunnelPlan, sandbox: number): Promise<void> {
  const { addresses, balancerRange } = plan;
  const link = tunnelLinkOf(plan.stateDirectory);
  requireUnusedNetwork(plan);
  const isBalancerRangeFree =
    balancerRange !== undefined && conflictingRoute(balancerRange, hostRoutes()) === undefined;
  // A bridge drops the frames that are too large for a link, without telling their sender.
  const mtu = ['mtu', `${sandboxMtu}`];
  const peer = ['peer', 'name', sandboxEnd, ...mtu, 'address', sandboxEndAddress, 'netns', `${sandbox}`];
  await run('ip', 'link', 'add', link, ...mtu, 'type', 'veth', ...peer);
  try {
    restrictLink(link, addresses.some(isIpv6));
    await prohibitForwarding(link, addresses.some(isIpv6));
    await run('nsenter', `--net=/proc/${sandbox}/ns/net`, 'ip', 'link', 'set', sandboxEnd, 'master', 'lab0', 'up');
    for (const address of addresses) await run('ip', 'address', 'add', address, 'dev', link);
    await run('ip', 'link', 'set', link, 'up');
    if (isBalancerRangeFree) await run('ip', 'route', 'replace', balancerRange, 'dev', link);
  } catch (err) {
    await removeHostLink(link);
    throw err;
  }
}
