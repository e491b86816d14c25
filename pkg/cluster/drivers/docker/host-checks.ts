import { advice, setting } from '../../../base/advice.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { HostCheck } from '../../host/host-check.ts';
import type { Environment } from '../../host/host-user.ts';
import { logoutCheck } from '../../host/lingering.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { remoteHostOf, type EngineAddress } from './engine-address.ts';
import { connectEngine, engineFacts, type EngineFacts } from './engine.ts';

const memoryWantedBytes = 1.8 * 2 ** 30;
/** Docker 20.10 added private cgroup namespaces. */
const majorMin = { Docker: 20, Podman: 4 } as const;

export function engineChecks(facts: EngineFacts, address: EngineAddress): readonly HostCheck[] {
  const { url, origin } = address;
  const { product, version, osType, isRootless, cgroupVersion, missingControllers, memoryBytes } = facts;
  const host = remoteHostOf(address);
  const problems: readonly (HostCheck | false)[] = [
    Number.parseInt(version, 10) < majorMin[product] && {
      name: 'engine version',
      status: 'failed',
      detail: `${product} ${version} is too old`,
      fix: 'upgrade to Docker 20.10 or Podman 4, or later',
    },
    osType !== 'linux' && {
      name: 'Linux containers',
      status: 'failed',
      detail: `the engine runs ${osType} containers`,
      fix: 'choose "Switch to Linux containers" in the menu of Docker Desktop',
    },
    isRootless &&
      (cgroupVersion !== '2' || missingControllers.length > 0) && {
        name: 'cgroups',
        status: 'failed',
        detail: `rootless ${product} has no delegated cgroup v2 subtree with the cpu, memory and pids controllers`,
        fix: 'set Delegate=yes for user@.service (https://rootlesscontaine.rs/getting-started/common/cgroup2/)',
      },
    !isRootless &&
      osType === 'linux' &&
      missingControllers.length > 0 && {
        name: 'cgroups',
        status: 'warning',
        detail: `${product} lacks these cgroup controllers, which nodes need: ${missingControllers.join(', ')}`,
        fix: "enable them on the engine's host, for example with cgroup_enable=memory on the kernel command line",
      },
    host !== undefined && {
      name: 'engine address',
      status: 'warning',
      detail: `the engine runs on ${host}, so mounts and the local registry refer to that computer`,
      fix: 'use a local engine if you need these flags',
    },
    memoryBytes < memoryWantedBytes && {
      name: 'memory',
      status: 'warning',
      detail: `the engine has ${(memoryBytes / 2 ** 30).toFixed(1)} GiB of memory`,
      fix: advice`give its virtual machine at least 2 GiB, or create the cluster with ${setting('workers', '0')}`,
    },
  ];
  const detail = `${isRootless ? 'rootless ' : ''}${product} ${version} at ${url} (${origin})`;
  return [{ name: 'container engine', status: 'ok', detail }, ...problems.filter((check) => check !== false)];
}

/** Checks whether the Docker driver can start a cluster on this host. */
export async function dockerChecks(env: Environment = process.env): Promise<readonly HostCheck[]> {
  try {
    const { docker, address } = await connectEngine(env);
    return engineChecks(await engineFacts(docker), address);
  } catch (err) {
    const fix = err instanceof ClusterError && { fix: err.advice };
    // The message of a ClusterError already includes its cause.
    const detail = err instanceof ClusterError ? err.message : errorMessage(err);
    return [{ name: 'container engine', status: 'failed', detail, ...fix }];
  }
}

/** Whether the engine is a service of this user on this host, so that a logout can end its containers. */
export function isUserService({ isRootless, reachesHostLoopback }: EngineFacts, address: EngineAddress): boolean {
  return isRootless && !reachesHostLoopback && remoteHostOf(address) === undefined;
}

export async function engineLogoutCheck(): Promise<HostCheck | undefined> {
  const check = await logoutCheck();
  if (check === undefined) return undefined;
  const { docker, address } = await connectEngine(process.env);
  return isUserService(await engineFacts(docker), address) ? check : undefined;
}
