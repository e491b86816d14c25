import type Docker from 'dockerode';
import { parseCidr } from '../../../api/addresses.ts';
import { errorMessage } from '../../../base/errors.ts';
import { rangesOverlap } from '../../model/config/address-ranges.ts';
import { chooseNodeNetwork } from '../../model/config/node-network.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { isConflict, unlessMissing } from './engine.ts';

const mtuOption = 'com.docker.network.driver.mtu';
const createAttempts = 5;

type NetworkEngine = Pick<Docker, 'createNetwork' | 'getNetwork' | 'listNetworks'>;

function subnetsOf({ IPAM }: Docker.NetworkInspectInfo): readonly string[] {
  return (IPAM?.Config ?? []).flatMap(({ Subnet }) => Subnet ?? []);
}

async function subnetOf(docker: NetworkEngine, id: string): Promise<string> {
  return subnetsOf(await docker.getNetwork(id).inspect()).find((subnet) => !subnet.includes(':')) ?? '';
}

/** The MTU of the engine's default network, which users lower for a VPN. New networks do not inherit it. */
async function defaultMtu(docker: NetworkEngine): Promise<string | undefined> {
  const options = (await unlessMissing(docker.getNetwork('bridge').inspect()))?.Options;
  return options?.[mtuOption] ?? options?.['mtu'];
}

export interface NetworkRequest {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The ranges of the cluster's nodes, pods and Services. */
  readonly reserved: readonly string[];
  /** An engine in a virtual machine does not know the host's routes. */
  readonly hostRoutes: readonly string[];
}

/** Returns the range that the engine would choose, or undefined if its pools are exhausted. */
async function engineChoice(docker: NetworkEngine, options: Docker.NetworkCreateOptions): Promise<string | undefined> {
  const probe = await docker.createNetwork(options).catch((err: unknown) => {
    if (isConflict(err, 'pools')) return undefined;
    throw err;
  });
  return probe && subnetOf(docker, probe.id).finally(() => probe.remove());
}

/** Routes that are shorter than /8 only stand in for the default route. */
const isRouted = (subnet: string, routes: readonly string[]): boolean =>
  routes.some((cidr) => rangesOverlap(cidr, subnet) && (parseCidr(cidr)?.prefix ?? 0) >= 8);

/**
 * Creates a bridge network for a cluster's container. The engine chooses the range, unless its choice overlaps
 * the cluster's ranges or the host's routes.
 */
export async function createNetwork(docker: NetworkEngine, request: NetworkRequest): Promise<void> {
  const { name, labels, reserved, hostRoutes } = request;
  const mtu = await defaultMtu(docker);
  const options = { Name: name, Labels: labels, CheckDuplicate: true, Options: mtu ? { [mtuOption]: mtu } : {} };
  const choose = async (): Promise<string> => {
    const offered = await engineChoice(docker, options);
    const fits =
      offered !== undefined && !reserved.some((cidr) => rangesOverlap(cidr, offered)) && !isRouted(offered, hostRoutes);
    if (fits) return offered;
    const others = (await docker.listNetworks()).flatMap(subnetsOf);
    return chooseNodeNetwork([...reserved, ...others], hostRoutes);
  };
  for (let attempt = 1; ; attempt++)
    try {
      await docker.createNetwork({ ...options, IPAM: { Driver: 'default', Config: [{ Subnet: await choose() }] } });
      return;
    } catch (cause) {
      // Another cluster that is created at the same time can take the range in between.
      if (isConflict(cause, 'subnet') && attempt < createAttempts) continue;
      throw new ClusterError(
        'boot-failed',
        `cannot create the network ${name}: ${errorMessage(cause)}`,
        'list the networks with "docker network ls", and remove unused ones with "docker network prune"',
        { cause },
      );
    }
}
