import type { JsonObject } from '../../base/json.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { type HostInfo, swapCapacityBytes } from '../host/host-info.ts';
import type { ManagedCgroups } from './systemd-cgroups.ts';

/** Throws KubeletError if the host has no cgroups, or not the version that the settings require. */
export function assertUsableCgroups(
  { present, version }: Pick<ManagedCgroups, 'present' | 'version'>,
  {
    failCgroupV1,
    limitedSwap,
    limitPods,
    source,
  }: {
    readonly failCgroupV1: boolean;
    readonly limitedSwap: boolean;
    readonly limitPods?: boolean;
    readonly source: JsonObject;
  },
): void {
  if (source['cgroupsPerQOS'] === false && limitPods === true)
    throw new KubeletError(
      'badConfig',
      'invalid kubelet configuration: enforceNodeAllocatable (--enforce-node-allocatable) is not supported unless cgroupsPerQOS (--cgroups-per-qos) is set to true',
    );
  const problem = !present
    ? 'no cgroup file system is mounted: mount cgroup v1 controllers or cgroup2 below /sys/fs/cgroup'
    : version === 1 && failCgroupV1
      ? 'kubelet is configured to not run on a host using cgroup v1: set failCgroupV1 to false, or use cgroup v2'
      : version === 1 && source['singleProcessOOMKill'] === false
        ? 'invalid kubelet configuration: singleProcessOOMKill: must not be false with cgroup v1'
        : version === 1 && limitedSwap
          ? 'swap feature is enabled and LimitedSwap but it is only supported with cgroupv2'
          : undefined;
  if (problem !== undefined) throw new KubeletError('badConfig', problem);
}

/** Throws KubeletError if the host has swap and the settings do not allow it. */
export function assertUsableSwap(
  hostInfo: Pick<HostInfo, 'info'>,
  { failSwapOn }: { readonly failSwapOn: boolean },
): void {
  if (failSwapOn && swapCapacityBytes(hostInfo) > 0)
    throw new KubeletError(
      'badConfig',
      'running with swap on is not supported, please disable swap or set --fail-swap-on flag to false',
    );
}
