import { allRanges } from '../../model/config/address-ranges.ts';
import { egressFilterRules, loopbackRanges } from '../../model/config/egress-rules.ts';
import { hostAddressOf, networkOf } from '../../model/contracts/topology.ts';
import { hostAddresses } from '../../host/host-networks.ts';
import { checkResult, runCommand } from '../../host/run-command.ts';
import { standardPath, toolboxFor } from '../../host/toolbox.ts';
import { isHostOnly } from '../../images/outbound/dial.ts';
import type { EngineHost } from '../../model/config/cluster-settings.ts';
import type { RegistryConfig } from '../../model/state/formats.ts';

/** The network between the sandbox and slirp4netns. It is link-local, so it hides no network of the host or cluster. */
export const uplinkNetwork = { cidr: '169.254.53.0/24', gateway: '169.254.53.2', resolver: '169.254.53.3' } as const;

export interface UplinkFirewall extends Pick<RegistryConfig, 'gateway' | 'engineHost'> {
  /** The pod and Service ranges. Packets for them never leave the cluster. */
  readonly clusterRanges: readonly string[];
  /** The ports of host.coxswain.internal that are served in the sandbox. See host-access.ts. */
  readonly loopbackPorts: readonly number[];
}

export function firewallOf({ gateway, engineHost, ranges, network }: RegistryConfig): UplinkFirewall {
  return { gateway, engineHost, clusterRanges: allRanges(ranges), loopbackPorts: network.hostLoopbackPorts ?? [] };
}

/** Returns the address to which host.coxswain.internal leads. A host without a network has none. */
function currentHostAddress(engine: EngineHost | undefined): string | undefined {
  if (engine?.isLoopback) return undefined;
  return engine?.address ?? hostAddresses().find(({ address }) => !isHostOnly(address))?.address;
}

/** Returns the input of iptables-restore for the sandbox, with the host's current address. */
export function firewallRules({ gateway, clusterRanges, loopbackPorts, engineHost: engine }: UplinkFirewall): string {
  const alias = hostAddressOf(gateway);
  const host = currentHostAddress(engine);
  const ipv4Ranges = clusterRanges.filter((cidr) => !cidr.includes(':'));
  const hostLoopback = [...loopbackRanges, ...(engine?.isLoopback && engine.address ? [`${engine.address}/32`] : [])];
  // The link-local range of the metadata services also covers `uplinkNetwork`.
  const rejectedRanges = [networkOf(gateway), ...ipv4Ranges, ...hostLoopback];
  const toPort = (address: string, port: number): readonly string[] =>
    ['udp', 'tcp'].map((protocol) => `-d ${address}/32 -p ${protocol} --dport ${port}`);
  // The host's own address may be inside one of the cluster's ranges.
  const exceptions = [...toPort(uplinkNetwork.resolver, 53), `-m conntrack --ctorigdst ${alias}/32`];
  return [
    '*nat',
    ...loopbackPorts.flatMap((port) => toPort(alias, port)).map((match) => `-A PREROUTING ${match} -j RETURN`),
    ...(host === undefined ? [] : [`-A PREROUTING -d ${alias}/32 -j DNAT --to-destination ${host}`]),
    '-A POSTROUTING -o uplink0 -j MASQUERADE',
    'COMMIT',
    '*filter',
    // deploy/node/init-sandbox.sh routes connections there while slirp4netns does not run.
    '-A FORWARD -o lo -p tcp -j REJECT --reject-with tcp-reset',
    ...egressFilterRules({ device: 'uplink0', exceptions, rejectedRanges }),
    'COMMIT\n',
  ].join('\n');
}

/** Runs a command in the network and mount namespaces of the sandbox with the PID 1 `sandbox`. */
export async function runInSandboxNetwork(
  root: string,
  sandbox: number,
  command: readonly string[],
  input: string,
): Promise<void> {
  const [program, ...args] = toolboxFor(root).enter(sandbox, ['net', 'mount'], command);
  checkResult(command, await runCommand(program, args, { input, env: { PATH: standardPath } }));
}

/** Replaces the sandbox's rules. Established connections continue. */
export async function applyFirewall(root: string, sandbox: number, rules: string): Promise<void> {
  const restore = (name: string): Promise<void> => runInSandboxNetwork(root, sandbox, [name, '-w'], rules);
  await restore('iptables-nft-restore').catch(() => restore('iptables-legacy-restore'));
}
