import type { Image, RuntimeCondition, RuntimeStatus, RuntimeVersion } from '../../cri/client/messages.ts';
import type { NodeCondition, NodeStatus } from '../../generated/types/core-v1.ts';
import { quantityOfInteger, quantityOfMilli } from '../../api/quantity.ts';
import { type NodeSettings, reserved } from './node-settings.ts';
import { formatTime } from '../../api/meta/time.ts';
import { hugePagesName } from '../pod/resources.ts';
import type { HostInfo } from '../host/host-info.ts';
import type { ExternalCloud } from './external-cloud.ts';
import type { Pressure } from './node-pressure.ts';
import { type Signal, thresholdAmount } from './thresholds.ts';
import { declaredFeatures } from '../../api/features/kubelet-features.ts';

export interface NodeStatusInputs {
  readonly settings: NodeSettings;
  readonly hostInfo: HostInfo;
  readonly hostname: string;
  readonly addresses: readonly string[];
  readonly externalCloud?: ExternalCloud | undefined;
  readonly runtime: RuntimeVersion | undefined;
  readonly runtimeStatus: RuntimeStatus;
  readonly pleg: string | undefined;
  readonly images: readonly Image[];
  /** Undefined until the volumes are known. Until then, the previous kubelet's list is kept. */
  readonly volumesInUse: readonly string[] | undefined;
  readonly previous: NodeStatus | undefined;
  readonly pressure: Pressure;
  /** Whether the node is shutting down. */
  readonly isShuttingDown: boolean;
  readonly nowMs: number;
}

/** Returns the node's resources and the part that is allocatable to pods. */
export function nodeResources(
  settings: NodeSettings,
  hostInfo: HostInfo,
): { readonly capacity: Record<string, string>; readonly allocatable: Record<string, string> } {
  const kib = (bytes: number): string => `${Math.floor(bytes / 1024)}Ki`;
  const huge = [...(hostInfo.hugePages ?? [])];
  const hugeBytes = huge.reduce((sum, [, bytes]) => sum + bytes, 0);
  const capacity = {
    cpu: hostInfo.cpuMilli % 1000 === 0 ? String(hostInfo.cpuMilli / 1000) : quantityOfMilli(hostInfo.cpuMilli),
    'ephemeral-storage': (settings.features?.atLeast('1.37') === true ? quantityOfInteger : kib)(hostInfo.diskBytes),
    'hugepages-1Gi': '0',
    'hugepages-2Mi': '0',
    ...Object.fromEntries(
      huge.map(([pageBytes, bytes]) => [hugePagesName(pageBytes), quantityOfInteger(bytes, 'BinarySI')]),
    ),
    memory: kib(hostInfo.memoryBytes),
    pods: String(podsMax(settings, hostInfo)),
  };
  const cpu = Math.max(0, hostInfo.cpuMilli - reserved('cpu', settings.systemReserved, settings.kubeReserved));
  const memory = allocatableOf('memory', 'memory.available', hostInfo.memoryBytes, settings);
  const disk = allocatableOf('ephemeral-storage', 'nodefs.available', hostInfo.diskBytes, settings);
  return {
    capacity,
    allocatable: {
      ...capacity,
      cpu: cpu % 1000 === 0 ? String(cpu / 1000) : quantityOfMilli(cpu),
      // Huge pages are preallocated, so nothing else can use that memory.
      memory: kib(Math.max(0, memory - hugeBytes)),
      'ephemeral-storage': quantityOfInteger(disk),
    },
  };
}

/** Returns the memory limit for all pods together, including the eviction threshold. */
export function podsMemoryBytes({ systemReserved, kubeReserved }: NodeSettings, { memoryBytes }: HostInfo): number {
  return Math.max(0, memoryBytes - reserved('memory', systemReserved, kubeReserved));
}

/** Returns the capacity minus reservations and the hard eviction threshold. */
function allocatableOf(
  resource: 'memory' | 'ephemeral-storage',
  signal: Signal,
  capacity: number,
  { systemReserved, kubeReserved, hardThresholds }: NodeSettings,
): number {
  const kept = hardThresholds
    .filter((threshold) => threshold.signal === signal)
    .reduce((sum, { amount }) => sum + thresholdAmount(amount, capacity), 0);
  return Math.max(0, Math.floor(capacity - reserved(resource, systemReserved, kubeReserved) - kept));
}

/** Returns the memory that pods cannot use. */
export function keptMemoryBytes(settings: NodeSettings, { memoryBytes }: HostInfo): number {
  return memoryBytes - allocatableOf('memory', 'memory.available', memoryBytes, settings);
}

function podsMax({ maxPods, podsPerCore }: NodeSettings, { cpuMilli }: HostInfo): number {
  return podsPerCore > 0 ? Math.min(maxPods, podsPerCore * Math.ceil(cpuMilli / 1000)) : maxPods;
}

/** Returns why the pod network is not ready, or undefined if it is. */
export function networkProblem(conditions: readonly RuntimeCondition[]): string | undefined {
  const found = conditions.find(({ type }) => type === 'NetworkReady');
  if (found?.status === true) return undefined;
  return `container runtime network not ready: NetworkReady=false reason:${found?.reason ?? ''} message:${found?.message ?? ''}`;
}

/** The handlers of a runtime that does not report them. */
const unnamedHandlers = ['', 'runc'].map((name) => ({ name, userNamespaces: false }));

/** Computes the complete status of the node. Pure. */
export function nodeStatus(inputs: NodeStatusInputs): NodeStatus {
  const { settings, hostInfo, runtime, runtimeStatus } = inputs;
  const images = [...inputs.images].sort((a, b) => b.sizeBytes - a.sizeBytes);
  return {
    ...nodeResources(settings, hostInfo),
    conditions: nodeConditions(inputs),
    addresses: statusAddresses(inputs),
    daemonEndpoints: { kubeletEndpoint: { Port: settings.port } },
    nodeInfo: {
      ...hostInfo.info,
      containerRuntimeVersion: runtime === undefined ? '' : `${runtime.runtimeName}://${runtime.runtimeVersion}`,
    },
    images: images
      .slice(0, settings.nodeStatusMaxImages < 0 ? undefined : settings.nodeStatusMaxImages)
      .map((image) => ({
        names: [...image.digests, ...image.tags].slice(0, 5),
        sizeBytes: image.sizeBytes,
      })),
    // The kubelet implements recursive read-only mounts itself, for any handler.
    runtimeHandlers: (runtimeStatus.handlers.length === 0 ? unnamedHandlers : runtimeStatus.handlers).map(
      ({ name, userNamespaces }) => ({ name, features: { recursiveReadOnlyMounts: true, userNamespaces } }),
    ),
    features:
      runtimeStatus.supplementalGroupsPolicy === undefined
        ? undefined
        : { supplementalGroupsPolicy: runtimeStatus.supplementalGroupsPolicy },
    volumesInUse: inputs.volumesInUse ?? inputs.previous?.volumesInUse,
    declaredFeatures: declaredFeatures(settings.features),
  };
}

/** With a cloud provider, the kubelet reports only the first addresses, and only those that it was told to use. */
function statusAddresses({ addresses, hostname, externalCloud, previous }: NodeStatusInputs): NodeStatus['addresses'] {
  if (externalCloud !== undefined && (previous?.addresses?.length ?? 0) > 0) return previous?.addresses;
  const own = externalCloud?.nodeIps.length === 0 ? [] : addresses;
  return [...own.map((address) => ({ type: 'InternalIP', address })), { type: 'Hostname', address: hostname }];
}

const limitsCondition = 'LimitsNotEnforced';

/** This condition exists only on nodes that run, or once ran, without cgroups. */
function limitsRow({ settings, previous }: NodeStatusInputs): readonly (readonly [string, boolean, string, string])[] {
  if (settings.cgroupsPerQos === false)
    return [[limitsCondition, true, 'KubeletHasNoCgroups', 'kubelet does not enforce CPU limits']];
  return previous?.conditions?.some(({ type }) => type === limitsCondition) === true
    ? [[limitsCondition, false, 'KubeletHasCgroups', 'kubelet enforces CPU and memory limits']]
    : [];
}

function nodeConditions(inputs: NodeStatusInputs): readonly NodeCondition[] {
  const { pressure, previous, nowMs } = inputs;
  const problems = readyProblems(inputs);
  const rows: readonly (readonly [string, boolean, string, string])[] = [
    ...limitsRow(inputs),
    [
      'MemoryPressure',
      pressure.memory,
      pressure.memory ? 'KubeletHasInsufficientMemory' : 'KubeletHasSufficientMemory',
      `kubelet has ${pressure.memory ? 'in' : ''}sufficient memory available`,
    ],
    [
      'DiskPressure',
      pressure.disk,
      pressure.disk ? 'KubeletHasDiskPressure' : 'KubeletHasNoDiskPressure',
      pressure.disk ? 'kubelet has disk pressure' : 'kubelet has no disk pressure',
    ],
    [
      'PIDPressure',
      pressure.pid,
      pressure.pid ? 'KubeletHasInsufficientPID' : 'KubeletHasSufficientPID',
      `kubelet has ${pressure.pid ? 'in' : ''}sufficient PID available`,
    ],
    [
      'Ready',
      problems.length === 0,
      problems.length === 0 ? 'KubeletReady' : 'KubeletNotReady',
      problems.length === 0 ? 'kubelet is posting ready status' : problems.join(', '),
    ],
  ];
  const others = (previous?.conditions ?? []).filter(({ type }) => !rows.some(([own]) => own === type));
  return [
    ...others,
    ...rows.map(([type, holds, reason, message]): NodeCondition => {
      const status = holds ? 'True' : 'False';
      const old = previous?.conditions?.find((condition) => condition.type === type);
      return {
        type,
        status,
        lastHeartbeatTime: formatTime(nowMs),
        lastTransitionTime:
          old?.status === status && old.lastTransitionTime !== undefined ? old.lastTransitionTime : formatTime(nowMs),
        reason,
        message,
      };
    }),
  ];
}

function readyProblems(inputs: NodeStatusInputs): readonly string[] {
  const problems: string[] = inputs.isShuttingDown ? ['node is shutting down'] : [];
  if (inputs.runtime === undefined) problems.push('container runtime is down');
  const ready = inputs.runtimeStatus.conditions.find(({ type }) => type === 'RuntimeReady');
  if (inputs.runtime !== undefined && ready?.status !== true)
    problems.push(
      `container runtime not ready: RuntimeReady=false reason:${ready?.reason ?? ''} message:${ready?.message ?? ''}`,
    );
  const network = networkProblem(inputs.runtimeStatus.conditions);
  if (inputs.runtime !== undefined && network !== undefined) problems.push(network);
  if (inputs.pleg !== undefined) problems.push(`PLEG is not healthy: ${inputs.pleg}`);
  return problems;
}
