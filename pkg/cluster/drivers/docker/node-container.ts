import type { HostConfig } from 'dockerode';
import type { EngineFacts } from './engine.ts';
import { engineHostName } from '../../model/contracts/topology.ts';

/**
 * The permissions that a node's container needs for its own mounts, cgroups and iptables, and that its pods may ask
 * for. They do not confine root in a node, which can create device files for the host's disks.
 */
export const nodeContainer = {
  HostConfig: {
    CapAdd: ['ALL'],
    SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
    CgroupnsMode: 'private',
    // As --security-opt systempaths=unconfined: /proc/sys is writable.
    MaskedPaths: [],
    ReadonlyPaths: [],
  },
} as const;

/** The part of a node's HostConfig that depends on the engine. */
export function engineSettings({ product, version, isRootless, reachesHostLoopback }: EngineFacts): HostConfig {
  return {
    SecurityOpt: [...nodeContainer.HostConfig.SecurityOpt, ...(product === 'Podman' ? ['unmask=ALL'] : [])],
    // Before version 23, "ALL" includes what the engine itself lacks, which in a container is often this capability.
    ...(product === 'Docker' && Number.parseInt(version, 10) < 23 && { CapDrop: ['SYS_RESOURCE'] }),
    // A pod's devices are a subset of its node's. A rootless engine cannot set device rules.
    ...(!isRootless && { DeviceCgroupRules: ['a *:* rwm'] }),
    // Podman ignores device rules in Docker's API, and limits a container to 2048 threads by default.
    ...(product === 'Podman' && { Privileged: true, PidsLimit: -1 }),
    // The other engines define this name by themselves.
    ...(product === 'Docker' && !reachesHostLoopback && { ExtraHosts: [`${engineHostName}:host-gateway`] }),
  };
}
