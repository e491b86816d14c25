import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { declaredFeatures } from '../../api/features/kubelet-features.ts';
import { formatTime } from '../../api/meta/time.ts';
import { gitVersionOf, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { NodeCondition, NodeStatus } from '../../generated/types/core-v1.ts';

/** The operating system of nodes with simulated containers. */
export const simulatorOsImage = 'Coxswain simulator';

/** Large enough for typical experiments, and small enough to demonstrate a full node. */
const amounts = { cpu: '8', memory: '32Gi', pods: '110', 'ephemeral-storage': '100Gi' };

/** The only declared feature that simulated containers implement. */
const simulatedFeature = 'RestartAllContainersOnContainerExits';

export interface NodeIdentity {
  readonly name: string;
  /** The node's InternalIP. */
  readonly ip: string;
}

/** Returns the names and addresses of the nodes. They are the same as those of fake nodes. */
export function nodeIdentities(count: number): readonly NodeIdentity[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `node-${String(index + 1)}`,
    ip: `198.18.${String(index >> 8)}.${String(index & 255)}`,
  }));
}

export const nodeAllocatable: Readonly<Record<string, string>> = amounts;

/** Returns the status of a healthy node. */
export function readyNodeStatus({ name, ip }: NodeIdentity, nowMs: number, version: KubernetesVersion): NodeStatus {
  const now = formatTime(nowMs);
  const condition = (type: string, status: 'True' | 'False', reason: string, message: string): NodeCondition => ({
    type,
    status,
    reason,
    message,
    lastHeartbeatTime: now,
    lastTransitionTime: now,
  });
  return {
    capacity: amounts,
    allocatable: amounts,
    addresses: [
      { type: 'InternalIP', address: ip },
      { type: 'Hostname', address: name },
    ],
    declaredFeatures: declaredFeatures(featuresOfVersion(version))?.filter((name) => name === simulatedFeature),
    daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
    conditions: [
      condition('MemoryPressure', 'False', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'),
      condition('DiskPressure', 'False', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'),
      condition('PIDPressure', 'False', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'),
      condition('Ready', 'True', 'KubeletReady', 'kubelet is posting ready status'),
    ],
    nodeInfo: {
      machineID: name,
      systemUUID: name,
      bootID: name,
      architecture: 'amd64',
      operatingSystem: 'linux',
      osImage: simulatorOsImage,
      kernelVersion: '6.12.0',
      containerRuntimeVersion: 'containerd://2.2.0',
      kubeletVersion: gitVersionOf(version),
      kubeProxyVersion: '',
    },
  };
}
