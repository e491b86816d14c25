import { type Clock, sleep } from '../../base/clock.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { Cgroups } from './pod-cgroups.ts';
import { type ManagedCgroups, SystemdCgroups } from './systemd-cgroups.ts';
import type { SliceUnits } from './systemd-units.ts';

/** Attempts to query the runtime, which may still be starting. */
const triesMax = 3;
const retryMs = 1000;

export interface CgroupDriverDeps {
  readonly cri: Pick<ContainerRuntime, 'usesSystemdCgroups'>;
  readonly cgroups: ManagedCgroups;
  /** Undefined if the host does not run systemd. */
  readonly slices: SliceUnits | undefined;
  readonly clock: Clock;
}

/**
 * Returns the cgroup driver for pods. As upstream does, it prefers the driver that the runtime reports over the
 * configured one, since both must use the same tree. Rejects with KubeletError `badConfig` if the driver is systemd and
 * systemd is not running.
 */
export async function cgroupDriver(
  deps: CgroupDriverDeps,
  configured: unknown,
  { signal }: { readonly signal: AbortSignal },
): Promise<Cgroups> {
  const usesSystemd = (await queryRuntime(deps, signal)) ?? configured === 'systemd';
  if (!usesSystemd) return deps.cgroups;
  if (deps.slices === undefined)
    throw new KubeletError(
      'badConfig',
      'invalid kubelet configuration: cgroupDriver: "systemd" requires a host that runs systemd; use cgroupfs for both the kubelet and the runtime (containerd: SystemdCgroup = false)',
    );
  return new SystemdCgroups(deps.cgroups, deps.slices, deps.clock);
}

async function queryRuntime({ cri, clock }: CgroupDriverDeps, signal: AbortSignal): Promise<boolean | undefined> {
  for (let tries = 1; ; tries++) {
    try {
      return await cri.usesSystemdCgroups({ signal });
    } catch {
      if (tries === triesMax || signal.aborted) return undefined;
      await sleep(clock, retryMs, { signal }).catch(() => undefined);
    }
  }
}
