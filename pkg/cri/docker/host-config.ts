import type { ContainerInspectInfo, HostConfig } from 'dockerode';
import type {
  Int64Value,
  LinuxContainerResources,
  LinuxContainerSecurityContext,
  LinuxSandboxSecurityContext,
  Mount,
  SecurityProfile,
} from '../../generated/grpc/cri.ts';
import { RuntimeError } from './runtime-error.ts';
import { otherCapabilities } from '../client/capabilities.ts';
import type { HostEnvironment } from './host-environment.ts';

/** Docker 20.10 ignores zero values. */
export function resourceConfig(
  resources: LinuxContainerResources | undefined,
  environment: HostEnvironment,
): HostConfig {
  if (resources === undefined) return {};
  const swap = resources.unified?.['memory.swap.max'];
  // Docker limits swap only together with memory. The host's total memory amounts to no limit.
  const memory = Number(resources.memory_limit_in_bytes ?? 0) || (swap === undefined ? 0 : environment.memoryBytes);
  const hugePages = (resources.hugepage_limits ?? []).filter(({ limit }) => Number(limit ?? 0) > 0);
  if (hugePages.length > 0) throw new RuntimeError('unimplemented', 'Docker cannot limit huge pages');
  return {
    CpuPeriod: Number(resources.cpu_period ?? 0),
    CpuQuota: Number(resources.cpu_quota ?? 0),
    CpuShares: Number(resources.cpu_shares ?? 0),
    CpusetCpus: resources.cpuset_cpus ?? '',
    CpusetMems: resources.cpuset_mems ?? '',
    Memory: memory,
    // If unset, Docker allows as much swap as memory.
    MemorySwap:
      swap === undefined ? Number(resources.memory_swap_limit_in_bytes ?? 0) || memory : memory + Number(swap),
    OomScoreAdj: Math.max(Number(resources.oom_score_adj ?? 0), environment.oomScoreMin),
  };
}

type SecurityContext = LinuxContainerSecurityContext & LinuxSandboxSecurityContext;

/** Capabilities, profiles, groups and paths of a container or a sandbox. */
export function securityConfig(context: SecurityContext | undefined, environment: HostEnvironment): HostConfig {
  if (context?.supplemental_groups_policy === 'Strict')
    throw new RuntimeError(
      'unimplemented',
      'Docker always adds the groups of the image: supplementalGroupsPolicy Strict is not supported',
    );
  const common: HostConfig = {
    ReadonlyRootfs: context?.readonly_rootfs === true,
    GroupAdd: (context?.supplemental_groups ?? []).map(String),
  };
  if (context?.privileged === true) return { ...common, ...privilegedConfig(environment) };
  const { seccomp, seccomp_profile_path: seccompPath, apparmor, apparmor_profile: apparmorProfile } = context ?? {};
  const { add_capabilities: add = [], drop_capabilities: drop = [] } = context?.capabilities ?? {};
  const names = (list: readonly string[]): string[] => list.map((name) => name.toUpperCase().replace(/^CAP_/, ''));
  const { CapAdd, CapDrop } = capabilities(names(add), names(drop), environment);
  return {
    ...common,
    CapAdd,
    CapDrop,
    SecurityOpt: [
      ...seccompOption(seccomp ?? profileOfPath(seccompPath), environment),
      ...apparmorOption(apparmor ?? profileOfPath(apparmorProfile)),
      ...selinuxOptions(context),
      ...(context?.no_new_privs === true ? ['no-new-privileges'] : []),
    ],
    // An empty list masks nothing. Only an absent list selects Docker's defaults.
    ...(context?.masked_paths === undefined ? {} : { MaskedPaths: [...context.masked_paths] }),
    ...(context?.readonly_paths === undefined ? {} : { ReadonlyPaths: [...context.readonly_paths] }),
  };
}

/**
 * If root lacks some capabilities, "all" lists the ones that it has by name. Docker 25 and later fail to drop a missing
 * capability, and earlier versions fail to grant it.
 */
function capabilities(
  add: readonly string[],
  drop: readonly string[],
  { missingCapabilities: missing, unknownCapabilities: unknown }: HostEnvironment,
): { CapAdd: string[]; CapDrop: string[] } {
  if (!add.includes('ALL') || missing.length === 0) return { CapAdd: [...add], CapDrop: [...drop] };
  return { CapAdd: [...otherCapabilities([...missing, ...unknown, ...drop])], CapDrop: ['ALL'] };
}

/** Everything that Docker's privileged mode grants, except what root itself lacks on this host. */
function privilegedConfig(environment: HostEnvironment): HostConfig {
  if (environment.missingCapabilities.length === 0) return { Privileged: true };
  return {
    ...capabilities(['ALL'], [], environment),
    SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
    MaskedPaths: [],
    ReadonlyPaths: [],
    Devices: environment
      .devices()
      .map((device) => ({ PathOnHost: device, PathInContainer: device, CgroupPermissions: 'rwm' })),
    DeviceCgroupRules: ['a *:* rwm'],
  };
}

/** The form that kubelets before 1.25 send. */
function profileOfPath(path: string | undefined): SecurityProfile | undefined {
  switch (path ?? '') {
    case '':
      return undefined;
    case 'runtime/default':
    case 'docker/default':
      return { profile_type: 'RuntimeDefault' };
    case 'unconfined':
      return { profile_type: 'Unconfined' };
    default:
      return { profile_type: 'Localhost', localhost_ref: path };
  }
}

function localReference(profile: SecurityProfile): string {
  return (profile.localhost_ref ?? '').replace(/^localhost\//, '');
}

function seccompOption(profile: SecurityProfile | undefined, environment: HostEnvironment): readonly string[] {
  if (profile === undefined || profile.profile_type === 'Unconfined') return ['seccomp=unconfined'];
  if (profile.profile_type !== 'Localhost') return [];
  const file = localReference(profile);
  try {
    return [`seccomp=${JSON.stringify(JSON.parse(environment.readProfile(file)))}`];
  } catch (cause) {
    throw new RuntimeError('invalid', `cannot load seccomp profile "${file}": ${(cause as Error).message}`, { cause });
  }
}

function apparmorOption(profile: SecurityProfile | undefined): readonly string[] {
  if (profile?.profile_type === 'Unconfined') return ['apparmor=unconfined'];
  return profile?.profile_type === 'Localhost' ? [`apparmor=${localReference(profile)}`] : [];
}

function selinuxOptions(context: SecurityContext | undefined): readonly string[] {
  return Object.entries(context?.selinux_options ?? {})
    .filter(([, value]) => value !== '')
    .map(([name, value]) => `label=${name}:${String(value)}`);
}

/** Returns the user in Docker's format: "uid", "uid:gid" or a user name from the image. */
export function userOf(
  uid: Int64Value | undefined,
  gid: Int64Value | undefined,
  name: string | undefined,
): string | undefined {
  const user = uid === undefined ? (name ?? '') : String(uid.value ?? 0);
  if (gid === undefined) return user === '' ? undefined : user;
  if (user === '') throw new RuntimeError('invalid', 'user group is specified without user');
  return `${user}:${String(gid.value ?? 0)}`;
}

const propagations = new Map<Mount['propagation'], 'rslave' | 'rshared'>([
  ['PROPAGATION_HOST_TO_CONTAINER', 'rslave'],
  ['PROPAGATION_BIDIRECTIONAL', 'rshared'],
]);

export type DockerMount = NonNullable<HostConfig['Mounts']>[number];

/** `host_path` must exist. */
export function bindMount(mount: Mount): DockerMount {
  if (mount.recursive_read_only === true)
    throw new RuntimeError('unimplemented', `recursive read-only mount of ${mount.container_path} is not supported`);
  return {
    Type: 'bind',
    Source: mount.host_path ?? '',
    Target: mount.container_path ?? '',
    ReadOnly: mount.readonly === true,
    BindOptions: {
      Propagation: propagations.get(mount.propagation) ?? 'rprivate',
      // Since API version 1.44, Docker makes read-only mounts recursive by default.
      ...(mount.readonly === true ? { ReadOnlyNonRecursive: true } : {}),
    },
  };
}

/** The reverse of `bindMount`, for a container's status. */
export function mountStatus(mount: ContainerInspectInfo['Mounts'][number]): Mount {
  const [propagation = 'PROPAGATION_PRIVATE'] = [...propagations].find(([, name]) => name === mount.Propagation) ?? [];
  return { container_path: mount.Destination, host_path: mount.Source, readonly: !mount.RW, propagation };
}
