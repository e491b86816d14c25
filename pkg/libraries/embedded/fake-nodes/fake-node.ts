import { featuresOfVersion } from '../../../api/features/features-of-version.ts';
import { declaredFeatures } from '../../../api/features/kubelet-features.ts';
import { formatTime } from '../../../api/meta/time.ts';
import { gitVersionOf, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { Node } from '../../../generated/types/core-v1.ts';

/** With `labelledNodes`, a node with this label is a fake node. */
export const fakeNodeLabels: Readonly<Record<string, string>> = { 'coxswain.io/fake': '' };

/** The nodes of a saved state may have only the second label. */
const recognizedLabels = ['coxswain.io/fake', 'coxswain.io/made-up'];

export const hasFakeNodeLabel = ({ metadata }: Node): boolean =>
  recognizedLabels.some((label) => metadata.labels?.[label] !== undefined);

const podsPerNodeMax = 250;

const nodeInfo = {
  machineID: '',
  systemUUID: '',
  bootID: '',
  architecture: 'amd64',
  operatingSystem: 'linux',
  osImage: '',
  kernelVersion: '',
  containerRuntimeVersion: '',
  kubeProxyVersion: '',
};

const noPressure = [
  { type: 'MemoryPressure', status: 'False', reason: 'KubeletHasSufficientMemory' },
  { type: 'DiskPressure', status: 'False', reason: 'KubeletHasNoDiskPressure' },
  { type: 'PIDPressure', status: 'False', reason: 'KubeletHasSufficientPID' },
] as const;

/** Fake nodes and their pods use 198.18.0.0/15, which RFC 2544 reserves for benchmarks. */
export const isFakeAddress = (host: string): boolean => /^198\.1[89]\.\d+\.\d+$/.test(host);

/** Returns the IP address for a node index of up to 65,535. */
export const fakeNodeAddress = (index: number): string => `198.18.${String(index >> 8)}.${String(index & 255)}`;

/** Returns the IP address for a pod index, which wraps around at 65,536. */
export const fakePodAddress = (index: number): string => `198.19.${String((index >> 8) & 255)}.${String(index & 255)}`;

export const fakeReadyMessage = 'fake kubelet is posting ready status';

/** Returns a Ready node, as a kubelet would register it. */
export function fakeNode(name: string, index: number, nowMs: number, version: KubernetesVersion): Node {
  const now = formatTime(nowMs);
  const capacity = { cpu: '32', memory: '256Gi', pods: String(podsPerNodeMax), 'ephemeral-storage': '1Ti' };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64' },
    },
    spec: {},
    status: {
      capacity,
      allocatable: capacity,
      addresses: [
        { type: 'InternalIP', address: fakeNodeAddress(index) },
        { type: 'Hostname', address: name },
      ],
      nodeInfo: { ...nodeInfo, kubeletVersion: gitVersionOf(version) },
      declaredFeatures: declaredFeatures(featuresOfVersion(version)),
      conditions: [
        {
          type: 'Ready',
          status: 'True',
          reason: 'KubeletReady',
          message: fakeReadyMessage,
          lastHeartbeatTime: now,
          lastTransitionTime: now,
        },
        ...noPressure.map((condition) => ({ ...condition, lastHeartbeatTime: now, lastTransitionTime: now })),
      ],
    },
  };
}
