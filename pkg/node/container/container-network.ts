/** Does for a container what the sandbox and the uplink process do for other nodes. */
import { appendFile, mkdir, readFile, writeFile } from 'node:fs/promises';
import { isDualStack, type ClusterRanges } from '../../cluster/model/config/address-ranges.ts';
import { isOfflineEnvironment } from '../../cluster/model/config/cluster-settings.ts';
import { imageScriptsDirectory } from '../../cluster/model/config/node-image-paths.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import { hostNames, engineHostName } from '../../cluster/model/contracts/topology.ts';
import { mustRun, runCommand } from '../../cluster/host/run-command.ts';
import { containerFirewallRules, gatewayRejection, isHostInPodRange } from './container-firewall.ts';

const loadModules = "run 'sudo modprobe -a nf_tables nft_compat' on the Docker host";

/** Calls the functions with which every node sets up its network. An error names `feature`. */
async function runNetworkFunctions(script: string, feature: string, fix: string): Promise<void> {
  const { code, stderr } = await runCommand('bash', ['-c', `. ${imageScriptsDirectory}/network.sh; ${script}`]);
  if (code === 0) return;
  process.stderr.write(stderr);
  throw new ClusterError('boot-failed', `${feature} does not work in this container`, fix);
}

async function defaultGateways(family: '-4' | '-6'): Promise<readonly string[]> {
  const routes = await mustRun('ip', [family, 'route', 'show', 'default']);
  return routes.match(/(?<= via )\S+/g) ?? [];
}

async function rejectGateways(family: 'ip' | 'ip6', gateways: readonly string[]): Promise<void> {
  for (const gateway of gateways) {
    const { code } = await runCommand('nft', [gatewayRejection(family, gateway)]);
    if (code === 0) continue;
    const fix = "check that the Docker host's kernel has nf_tables, or unset COXSWAIN_OFFLINE";
    throw new ClusterError('boot-failed', 'nft cannot isolate this container', fix);
  }
}

/** A lookup in this process could not be cancelled, and a network without DNS never answers. */
async function findHostAddress(): Promise<string | undefined> {
  const { stdout } = await runCommand('timeout', ['10', 'getent', 'ahostsv4', engineHostName]);
  return /^[\d.]+/.exec(stdout)?.[0];
}

/** Docker's DNS server listens on the loopback interface, which pods cannot reach. They query the node instead. */
async function writePodResolver(address: string): Promise<void> {
  const ofNode = await readFile('/etc/resolv.conf', 'utf8');
  const ofPods = ofNode.replace(/^nameserver 127.*/gm, `nameserver ${address}`);
  if (ofPods === ofNode) return;
  await mkdir('/run/systemd/resolve', { recursive: true });
  await writeFile('/run/systemd/resolve/resolv.conf', ofPods);
}

/** Sets up the routes, the firewall and the names of the host. `address` is the node's. */
export async function connectContainer(address: string, ranges: ClusterRanges): Promise<void> {
  const [hostAddress, gateways] = await Promise.all([
    findHostAddress(),
    defaultGateways('-4'),
    runNetworkFunctions(`route_pods ${ranges.services[0]}`, 'iptables', loadModules),
    mustRun('ip', ['route', 'replace', 'unreachable', ranges.pods[0], 'metric', '4000']),
    writePodResolver(address),
  ]);
  const uplink = { ranges, hostAddress, reachesHostLoopback: Boolean(process.env['COXSWAIN_HOST_LOOPBACK']) };
  await mustRun('iptables-restore', ['--noflush', '-w'], { input: containerFirewallRules(uplink), fix: loadModules });
  if (hostAddress !== undefined) {
    // Cluster DNS takes the host's names from this line.
    await appendFile('/etc/hosts', `${hostAddress} ${hostNames.join(' ')}\n`);
    const [gateway] = gateways;
    const needsRoute = gateway !== undefined && isHostInPodRange(uplink) && !(await hasRoute(hostAddress));
    if (needsRoute) await mustRun('ip', ['route', 'replace', hostAddress, 'via', gateway]);
  }
  if (isOfflineEnvironment(process.env)) await rejectGateways('ip', gateways);
  if (isDualStack(ranges)) {
    await runNetworkFunctions('enable_ipv6', 'IPv6', 'omit the IPv6 ranges');
    await rejectGateways('ip6', await defaultGateways('-6'));
  }
}

async function hasRoute(address: string): Promise<boolean> {
  return (await runCommand('ip', ['route', 'get', address])).code === 0;
}
