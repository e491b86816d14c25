import type Docker from 'dockerode';
import { errorMessage } from '../../../base/errors.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { isConflict, hasStatus } from './engine.ts';

const mtuOption = 'com.docker.network.driver.mtu';
const createAttempts = 5;

interface NetworkDetails {
  readonly IPAM: { readonly Config: readonly { readonly Subnet: string }[] };
  readonly Options?: Readonly<Record<string, string>> | null;
}

type NetworkEngine = Pick<Docker, 'createNetwork' | 'getNetwork'>;

export async function subnetOf(docker: NetworkEngine, id: string): Promise<string> {
  const { IPAM } = (await docker.getNetwork(id).inspect()) as NetworkDetails;
  return IPAM.Config.find(({ Subnet }) => !Subnet.includes(':'))?.Subnet ?? '';
}

/** The MTU of the engine's default network, which users lower for a VPN. New networks do not inherit it. */
async function defaultMtu(docker: NetworkEngine): Promise<string | undefined> {
  try {
    const { Options } = (await docker.getNetwork('bridge').inspect()) as NetworkDetails;
    return Options?.[mtuOption] ?? Options?.['mtu'];
  } catch (err) {
    if (hasStatus(err, 404)) return undefined;
    throw err;
  }
}

/** Creates a bridge network in a free range that the engine chooses, and returns that range. */
export async function createNetwork(
  docker: NetworkEngine,
  name: string,
  labels: Readonly<Record<string, string>>,
): Promise<string> {
  const mtu = await defaultMtu(docker);
  const options = { Name: name, Labels: labels, CheckDuplicate: true, Options: mtu ? { [mtuOption]: mtu } : {} };
  for (let attempt = 1; ; attempt++)
    try {
      // A container can have a fixed address only in a range that was requested explicitly.
      const probe = await docker.createNetwork(options);
      const subnet = await subnetOf(docker, probe.id);
      await probe.remove();
      await docker.createNetwork({ ...options, IPAM: { Driver: 'default', Config: [{ Subnet: subnet }] } });
      return subnet;
    } catch (cause) {
      // Another cluster that is created at the same time can take the range in between.
      if (attempt < createAttempts && isConflict(cause, 'subnet')) continue;
      throw new ClusterError(
        'boot-failed',
        `cannot create the network ${name}: ${errorMessage(cause)}`,
        'list the networks with "docker network ls", and remove unused ones with "docker network prune"',
        { cause },
      );
    }
}
