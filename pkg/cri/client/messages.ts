/**
 * The messages of CRI `runtime.v1` that a kubelet needs, with the field names of the wire format. Empty and zero values
 * are not transmitted: an absent field means "", 0, false, [] or the first value of its enum. 64-bit numbers are
 * JavaScript numbers: times in nanoseconds are rounded to 256 ns.
 */
import type {
  Device,
  DNSConfig,
  IDMapping,
  LinuxContainerSecurityContext,
  LinuxSandboxSecurityContext,
  MountPropagation,
  PortMapping,
} from '../../generated/grpc/cri.ts';

/** SANDBOX_NOTREADY: the sandbox was stopped, or has lost its network or its pause process. */
export type SandboxState = 'SANDBOX_READY' | 'SANDBOX_NOTREADY';
/**
 * CONTAINER_CREATED: not started yet. CONTAINER_UNKNOWN: the runtime has lost it; the kubelet treats it as running
 * until it has stopped it.
 */
export type ContainerState = 'CONTAINER_CREATED' | 'CONTAINER_RUNNING' | 'CONTAINER_EXITED' | 'CONTAINER_UNKNOWN';
type StringMap = Readonly<Record<string, string>>;

export interface LinuxResources {
  readonly cpu_period?: number;
  readonly cpu_quota?: number;
  readonly cpu_shares?: number;
  readonly memory_limit_in_bytes?: number;
  readonly oom_score_adj?: number;
  /** The CPUs to run on, such as `0-2,5`. */
  readonly cpuset_cpus?: string;
  /** The NUMA nodes to take memory from, such as `0,1`. */
  readonly cpuset_mems?: string;
  /** Limits by page size, such as `2MB`. */
  readonly hugepage_limits?: readonly { readonly page_size: string; readonly limit: number }[];
  readonly unified?: StringMap;
}

export interface SandboxMetadata {
  readonly name: string;
  readonly uid: string;
  readonly namespace: string;
  readonly attempt?: number;
}

export interface SandboxConfig {
  readonly metadata: SandboxMetadata;
  readonly hostname?: string;
  readonly log_directory: string;
  readonly dns_config?: DNSConfig;
  readonly port_mappings?: readonly PortMapping[];
  readonly labels: StringMap;
  readonly annotations: StringMap;
  readonly linux: {
    readonly cgroup_parent: string;
    readonly security_context: LinuxSandboxSecurityContext;
    readonly sysctls?: StringMap;
    readonly resources?: LinuxResources;
    /** The resources of the sandbox itself, from the pod's RuntimeClass. */
    readonly overhead?: LinuxResources;
  };
}

export interface Mount {
  readonly container_path: string;
  readonly host_path: string;
  readonly readonly?: boolean;
  readonly propagation?: MountPropagation;
  /** Gives all files below host_path the container's SELinux label. */
  readonly selinux_relabel?: boolean;
  /** Mounts this image instead of host_path. Older runtimes ignore this field. */
  readonly image?: ImageSpec;
  readonly image_sub_path?: string;
  readonly uidMappings?: readonly IDMapping[];
  readonly gidMappings?: readonly IDMapping[];
}

export interface ImageSpec {
  readonly image: string;
  readonly annotations?: StringMap;
  readonly user_specified_image?: string;
}

export interface ContainerConfig {
  readonly metadata: { readonly name: string; readonly attempt: number };
  readonly image: ImageSpec;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly working_dir?: string;
  readonly envs: readonly { readonly key: string; readonly value: string | Buffer }[];
  readonly mounts: readonly Mount[];
  readonly devices?: readonly Device[];
  /** Devices that the runtime resolves from the node's CDI specs. */
  readonly CDI_devices?: readonly { readonly name: string }[];
  readonly labels: StringMap;
  readonly annotations: StringMap;
  readonly log_path: string;
  readonly stdin?: boolean;
  readonly stdin_once?: boolean;
  readonly tty?: boolean;
  /** Older runtimes ignore this field: see ContainerStatus.stopSignal. */
  readonly stop_signal?: string;
  readonly linux: { readonly resources: LinuxResources; readonly security_context: LinuxContainerSecurityContext };
}

/** A sandbox in a list; it has no addresses. */
export interface Sandbox {
  readonly id: string;
  readonly metadata: Required<SandboxMetadata>;
  readonly state: SandboxState;
  readonly createdAtNs: number;
  readonly labels: StringMap;
  readonly annotations: StringMap;
}

export interface SandboxStatus extends Sandbox {
  /** The first one is the pod's primary address; empty for a pod on the host's network. */
  readonly ips: readonly string[];
  readonly hostNetwork: boolean;
}

export interface Container {
  readonly id: string;
  readonly sandboxId: string;
  readonly name: string;
  readonly attempt: number;
  readonly state: ContainerState;
  readonly createdAtNs: number;
  readonly imageRef: string;
  readonly image: string;
  readonly labels: StringMap;
  readonly annotations: StringMap;
}

export interface ContainerStatus extends Omit<Container, 'sandboxId'> {
  readonly startedAtNs: number;
  readonly finishedAtNs: number;
  readonly exitCode: number;
  readonly reason: string;
  readonly message: string;
  readonly logPath: string;
  readonly mounts: readonly Mount[];
  /** The signal that stops the container; '' if the runtime does not report it. */
  readonly stopSignal: string;
  /** The limits in the container's cgroup; undefined if the runtime does not report them. */
  readonly resources?: LinuxResources | undefined;
  /** The user of the first process at start, or undefined if the runtime does not report it. */
  readonly user?: ContainerUser | undefined;
}

export interface ContainerUser {
  readonly uid: number;
  readonly gid: number;
  readonly groups: readonly number[];
}

export interface Image {
  readonly id: string;
  readonly tags: readonly string[];
  readonly digests: readonly string[];
  readonly sizeBytes: number;
  readonly uid: number | undefined;
  readonly username: string;
  readonly pinned: boolean;
}

export interface RuntimeVersion {
  readonly runtimeName: string;
  readonly runtimeVersion: string;
}

export interface RuntimeCondition {
  readonly type: string;
  readonly status: boolean;
  readonly reason: string;
  readonly message: string;
}

export interface RuntimeHandler {
  /** '' is the default handler, which is also listed under its name. */
  readonly name: string;
  readonly userNamespaces: boolean;
}

export interface RuntimeStatus {
  /** RuntimeReady and NetworkReady. */
  readonly conditions: readonly RuntimeCondition[];
  /** Empty if the runtime does not report its handlers. */
  readonly handlers: readonly RuntimeHandler[];
  /** Whether the runtime follows `supplemental_groups_policy`; undefined if it does not report it. */
  readonly supplementalGroupsPolicy?: boolean | undefined;
}

export interface ContainerStats {
  readonly containerId: string;
  readonly name: string;
  readonly labels: StringMap;
  readonly timestampNs: number;
  readonly cpuNs: number | undefined;
  readonly workingSetBytes: number | undefined;
  readonly usageBytes: number | undefined;
  readonly rssBytes: number | undefined;
  readonly pageFaults: number | undefined;
  readonly majorPageFaults: number | undefined;
  readonly writableLayerBytes: number | undefined;
  readonly writableLayerInodes: number | undefined;
}

export interface FilesystemUsage {
  readonly mountpoint: string;
  readonly timestampNs: number;
  readonly usedBytes: number;
  readonly inodesUsed: number;
}

export interface ExecResult {
  readonly stdout: Buffer;
  readonly stderr: Buffer;
  readonly exitCode: number;
}
