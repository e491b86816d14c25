import type {
  LinuxSandboxSecurityContext,
  NamespaceOption,
  SecurityProfile,
  UserNamespace,
} from '../../generated/grpc/cri.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ContainerConfig, SandboxConfig } from '../../cri/client/messages.ts';
import { podLabels, podName, podNamespace, podUid } from '../contracts/labels.ts';
import { type QuotaRules, sandboxResources } from './resources.ts';
import { sandboxSysctls, withMappedGroups } from './sysctls.ts';

export interface DnsConfig {
  readonly servers: readonly string[];
  readonly searches: readonly string[];
  readonly options: readonly string[];
}

export interface SandboxInputs {
  readonly pod: Pod;
  readonly attempt: number;
  readonly cgroupParent: string;
  readonly logDirectory: string;
  readonly dns: DnsConfig;
  readonly hostname: string;
  readonly userNamespace: UserNamespace;
  readonly rules: QuotaRules;
  readonly defaultSysctls?: Readonly<Record<string, string>>;
  readonly mappedIds?: number | undefined;
}

/** Returns namespace_name_uid, the name of the pod's log directory. */
export function podLogDirectory(pod: Pod): string {
  return `${podNamespace(pod)}_${podName(pod)}_${podUid(pod)}`;
}

export function namespaceOptions(pod: Pod): NamespaceOption {
  const { spec } = pod;
  return {
    network: spec.hostNetwork === true ? 'NODE' : 'POD',
    pid: spec.hostPID === true ? 'NODE' : spec.shareProcessNamespace === true ? 'POD' : 'CONTAINER',
    ipc: spec.hostIPC === true ? 'NODE' : 'POD',
  };
}

export function seccompProfile(
  profile: { readonly type: string; readonly localhostProfile?: string | undefined } | undefined,
  root: string,
): SecurityProfile {
  if (profile?.type === 'RuntimeDefault') return { profile_type: 'RuntimeDefault' };
  if (profile?.type === 'Localhost') {
    // Runtimes treat an empty name as no profile and would run the container unconfined.
    if ((profile.localhostProfile ?? '') === '')
      throw new KubeletError('configError', 'localhostProfile must be set if seccompProfile type is Localhost.');
    return { profile_type: 'Localhost', localhost_ref: `${root}/${profile.localhostProfile}` };
  }
  return { profile_type: 'Unconfined' };
}

/** Returns the pod's supplemental groups, and whether the image's groups are merged in. */
export function supplementalGroups({
  spec: { securityContext },
}: Pod): Pick<LinuxSandboxSecurityContext, 'supplemental_groups' | 'supplemental_groups_policy'> {
  const { fsGroup, supplementalGroups: groups = [], supplementalGroupsPolicy: policy } = securityContext ?? {};
  return {
    supplemental_groups: [...new Set([...(fsGroup === undefined ? [] : [fsGroup]), ...groups])],
    ...(policy !== undefined && { supplemental_groups_policy: policy }),
  };
}

export function sandboxConfig({
  pod,
  attempt,
  cgroupParent,
  logDirectory,
  dns,
  hostname,
  userNamespace,
  rules,
  defaultSysctls = {},
  mappedIds,
}: SandboxInputs): SandboxConfig {
  const { spec } = pod;
  const security = spec.securityContext;
  // containerd checks a privileged container against the sandbox configuration that is sent with it.
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const privileged = containers.some(({ securityContext }) => securityContext?.privileged === true);
  const sysctls = withMappedGroups(sandboxSysctls(pod, defaultSysctls), mappedIds);
  const ports = spec.containers
    .flatMap(({ ports: list }) => list ?? [])
    .filter(({ hostPort }) => (hostPort ?? 0) > 0 && spec.hostNetwork !== true);
  return {
    metadata: { name: podName(pod), namespace: podNamespace(pod), uid: podUid(pod), attempt },
    ...(spec.hostNetwork === true ? {} : { hostname }),
    log_directory: logDirectory,
    dns_config: dns,
    port_mappings: ports.map((port) => ({
      protocol: port.protocol ?? 'TCP',
      container_port: port.containerPort,
      host_port: port.hostPort ?? 0,
      host_ip: port.hostIP ?? '',
    })),
    labels: { ...pod.metadata.labels, ...podLabels(pod) },
    annotations: pod.metadata.annotations ?? {},
    linux: {
      cgroup_parent: cgroupParent,
      ...sandboxResources(pod, rules),
      ...(Object.keys(sysctls).length > 0 && { sysctls }),
      security_context: {
        namespace_options: { ...namespaceOptions(pod), userns_options: userNamespace },
        privileged,
        seccomp: { profile_type: 'RuntimeDefault' },
        ...supplementalGroups(pod),
        ...(security?.seLinuxOptions === undefined ? {} : { selinux_options: security.seLinuxOptions }),
        // Runtimes reject a group without a user, and no pod process runs in the sandbox itself.
        ...(security?.runAsUser === undefined
          ? {}
          : {
              run_as_user: { value: security.runAsUser },
              ...(security.runAsGroup === undefined ? {} : { run_as_group: { value: security.runAsGroup } }),
            }),
      },
    },
  };
}

/**
 * Puts a container into its sandbox's user namespace. Volume mounts are ID-mapped, so that files owned by root on the
 * node are owned by root in the container. Mounts with their own mappings, or an empty list, are unchanged.
 */
export function inUserNamespace(config: ContainerConfig, sandbox: SandboxConfig): ContainerConfig {
  const namespace = sandbox.linux.security_context.namespace_options?.userns_options;
  if (namespace === undefined) return config;
  const { uids = [], gids = [] } = namespace;
  const security = config.linux.security_context;
  return {
    ...config,
    mounts: config.mounts.map((mount) =>
      uids.length === 0 || mount.uidMappings !== undefined ? mount : { ...mount, uidMappings: uids, gidMappings: gids },
    ),
    linux: {
      ...config.linux,
      security_context: {
        ...security,
        namespace_options: { ...security.namespace_options, userns_options: namespace },
      },
    },
  };
}
