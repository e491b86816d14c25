import { formatTime } from '../../api/meta/time.ts';
import type { NodeCondition, NodeStatus } from '../../generated/types/core-v1.ts';

/** Enough for what people try, and little enough to be full one day. */
const amounts = { cpu: '8', memory: '32Gi', pods: '110', 'ephemeral-storage': '100Gi' };

export interface NodeIdentity {
  readonly name: string;
  /** Where its kubelet answers. */
  readonly ip: string;
}

/** The same addresses as those of nodes that run everything at once. */
export function nodeIdentities(count: number): readonly NodeIdentity[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `node-${String(index + 1)}`,
    ip: `198.18.${String(index >> 8)}.${String(index & 255)}`,
  }));
}

export const nodeAllocatable: Readonly<Record<string, string>> = amounts;

/** What a kubelet says of a machine that is well. */
export function readyNodeStatus({ name, ip }: NodeIdentity, nowMs: number): NodeStatus {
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
      osImage: 'containers that play a script',
      kernelVersion: '6.12.0',
      containerRuntimeVersion: 'containerd://2.2.0',
      kubeletVersion: 'v1.36.2',
      kubeProxyVersion: '',
    },
  };
}
