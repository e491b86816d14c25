import { formatTime } from '../../api/meta/time.ts';
import type { Node } from '../../generated/types/core-v1.ts';

/** Nodes with this label live like made-up ones, where `labelledNodes` is on. */
export const fakeNodeLabel = 'coxswain.io/made-up';

const podsPerNodeMax = 250;

/** The address of the node with this number, up to 65,535. */
export const fakeNodeAddress = (index: number): string => `198.18.${String(index >> 8)}.${String(index & 255)}`;

/** A node as a kubelet would register it. */
export function fakeNode(name: string, index: number, nowMs: number): Node {
  const now = formatTime(nowMs);
  const amounts = { cpu: '32', memory: '256Gi', pods: String(podsPerNodeMax), 'ephemeral-storage': '1Ti' };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: {
      name,
      labels: { 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux', 'kubernetes.io/arch': 'amd64' },
    },
    spec: {},
    status: {
      capacity: amounts,
      allocatable: amounts,
      addresses: [
        { type: 'InternalIP', address: fakeNodeAddress(index) },
        { type: 'Hostname', address: name },
      ],
      conditions: [
        {
          type: 'Ready',
          status: 'True',
          reason: 'KubeletReady',
          message: 'a node without a machine',
          lastHeartbeatTime: now,
          lastTransitionTime: now,
        },
      ],
    },
  };
}
