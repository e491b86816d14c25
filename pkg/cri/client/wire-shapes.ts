import { attempt } from '../../base/errors.ts';
import type {
  Container as WireContainer,
  ContainerStats as WireStats,
  ContainerStatus as WireContainerStatus,
  Image as WireImage,
  LinuxContainerResources as WireResources,
  PodSandbox as WireSandbox,
  PodSandboxStatus as WireSandboxStatus,
  UInt64Value,
} from '../../generated/grpc/cri.ts';
import type {
  Container,
  ContainerState,
  ContainerStats,
  ContainerStatus,
  ContainerUser,
  Image,
  LinuxResources,
  Mount,
  RuntimeVersion,
  Sandbox,
  SandboxState,
  SandboxStatus,
} from './messages.ts';

/** Converts wire messages to our types. Absent fields are interpreted only here. */
export function readSandbox(wire: WireSandbox | WireSandboxStatus): Sandbox {
  return {
    id: wire.id ?? '',
    metadata: {
      name: wire.metadata?.name ?? '',
      uid: wire.metadata?.uid ?? '',
      namespace: wire.metadata?.namespace ?? '',
      attempt: wire.metadata?.attempt ?? 0,
    },
    state: (wire.state ?? 'SANDBOX_READY') as SandboxState,
    createdAtNs: Number(wire.created_at ?? 0),
    labels: wire.labels ?? {},
    annotations: wire.annotations ?? {},
  };
}

export function readSandboxStatus(wire: WireSandboxStatus): SandboxStatus {
  const more = wire.network?.additional_ips ?? [];
  return {
    ...readSandbox(wire),
    ips: [wire.network?.ip, ...more.map(({ ip }) => ip)].filter((ip): ip is string => ip !== undefined && ip !== ''),
    hostNetwork: wire.linux?.namespaces?.options?.network === 'NODE',
  };
}

function readCommonFields(wire: WireContainer | WireContainerStatus): Omit<Container, 'sandboxId'> {
  return {
    id: wire.id ?? '',
    name: wire.metadata?.name ?? '',
    attempt: wire.metadata?.attempt ?? 0,
    state: (wire.state ?? 'CONTAINER_CREATED') as ContainerState,
    createdAtNs: Number(wire.created_at ?? 0),
    imageRef: wire.image_ref ?? '',
    image: wire.image?.image ?? '',
    labels: wire.labels ?? {},
    annotations: wire.annotations ?? {},
  };
}

export function readContainer(wire: WireContainer): Container {
  return { ...readCommonFields(wire), sandboxId: wire.pod_sandbox_id ?? '' };
}

export function readContainerStatus(wire: WireContainerStatus): ContainerStatus {
  return {
    ...readCommonFields(wire),
    startedAtNs: Number(wire.started_at ?? 0),
    finishedAtNs: Number(wire.finished_at ?? 0),
    exitCode: wire.exit_code ?? 0,
    reason: wire.reason ?? '',
    message: wire.message ?? '',
    logPath: wire.log_path ?? '',
    mounts: (wire.mounts ?? []).map(
      (mount): Mount => ({
        container_path: mount.container_path ?? '',
        host_path: mount.host_path ?? '',
        readonly: mount.readonly ?? false,
      }),
    ),
    stopSignal: wire.stop_signal === undefined || wire.stop_signal === 'RUNTIME_DEFAULT' ? '' : wire.stop_signal,
    resources:
      wire.resources?.linux === undefined || wire.resources.linux === null
        ? undefined
        : readLinuxResources(wire.resources.linux),
    user: readUser(wire),
  };
}

function readUser({ user }: WireContainerStatus): ContainerUser | undefined {
  const linux = user?.linux;
  if (linux === undefined || linux === null) return undefined;
  return {
    uid: Number(linux.uid ?? 0),
    gid: Number(linux.gid ?? 0),
    groups: (linux.supplemental_groups ?? []).map(Number),
  };
}

function readLinuxResources(wire: WireResources): LinuxResources {
  return {
    cpu_period: Number(wire.cpu_period ?? 0),
    cpu_quota: Number(wire.cpu_quota ?? 0),
    cpu_shares: Number(wire.cpu_shares ?? 0),
    memory_limit_in_bytes: Number(wire.memory_limit_in_bytes ?? 0),
  };
}

export function readImage(wire: WireImage): Image {
  return {
    id: wire.id ?? '',
    tags: wire.repo_tags ?? [],
    digests: wire.repo_digests ?? [],
    sizeBytes: Number(wire.size ?? 0),
    uid: wire.uid === undefined || wire.uid === null ? undefined : Number(wire.uid.value ?? 0),
    username: wire.username ?? '',
    pinned: wire.pinned ?? false,
  };
}

function count(value: UInt64Value | null | undefined): number | undefined {
  return value === undefined || value === null ? undefined : Number(value.value ?? 0);
}

export function readStats(wire: WireStats): ContainerStats {
  return {
    containerId: wire.attributes?.id ?? '',
    name: wire.attributes?.metadata?.name ?? '',
    labels: wire.attributes?.labels ?? {},
    timestampNs: Number(wire.cpu?.timestamp ?? wire.memory?.timestamp ?? 0),
    cpuNs: count(wire.cpu?.usage_core_nano_seconds),
    workingSetBytes: count(wire.memory?.working_set_bytes),
    usageBytes: count(wire.memory?.usage_bytes),
    rssBytes: count(wire.memory?.rss_bytes),
    pageFaults: count(wire.memory?.page_faults),
    majorPageFaults: count(wire.memory?.major_page_faults),
    writableLayerBytes: count(wire.writable_layer?.used_bytes),
    writableLayerInodes: count(wire.writable_layer?.inodes_used),
  };
}

/**
 * Reads one value from a runtime's verbose info, which is JSON of unspecified form. Returns undefined if it is absent.
 */
export function readInfo(info: string | undefined, ...path: readonly string[]): unknown {
  return path.reduce(
    (value: unknown, key) =>
      typeof value === 'object' && value !== null ? (value as Readonly<Record<string, unknown>>)[key] : undefined,
    attempt((): unknown => JSON.parse(info ?? '')),
  );
}

/**
 * Reports whether a runtime injects CDI devices. containerd supports them since 1.7 and enables them by default since
 * 2.0. When they are disabled, it silently starts containers without them.
 */
export function looksUpCdi({ runtimeName, runtimeVersion }: RuntimeVersion, config: string | undefined): boolean {
  if (runtimeName !== 'containerd') return true;
  const isEnabled = readInfo(config, 'enableCDI');
  return /^v?1\./.test(runtimeVersion) ? isEnabled === true : isEnabled !== false;
}

/** Returns the pid of a container's first process. */
export function readPid(info: string | undefined): number | undefined {
  const pid = readInfo(info, 'pid');
  return typeof pid === 'number' && Number.isSafeInteger(pid) && pid > 1 ? pid : undefined;
}
