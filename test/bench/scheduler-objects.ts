/**
 * - plain: resource requests only.
 * - affinity: groups of 100 pods, each group in one zone and on different nodes.
 * - spread: evenly over zones, and over nodes if possible.
 * - preemption: every node is full of lower-priority pods.
 */
export const kinds = ['plain', 'affinity', 'spread', 'preemption'] as const;
export type Kind = (typeof kinds)[number];

const zoneLabel = 'topology.kubernetes.io/zone';
const hostLabel = 'kubernetes.io/hostname';
const zones = 3;
const groupSize = 100;

export function nodeBody(n: number): object {
  const name = `n${n}`;
  const amounts = { cpu: '4', memory: '32Gi', pods: '110' };
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name, labels: { [hostLabel]: name, [zoneLabel]: `z${n % zones}` } },
    status: { capacity: amounts, allocatable: amounts, conditions: [{ type: 'Ready', status: 'True' }] },
  };
}

function specOf(kind: Kind, labels: object): object {
  const labelSelector = { matchLabels: labels };
  switch (kind) {
    case 'plain':
      return {};
    case 'affinity': {
      const required = (topologyKey: string): object => ({
        requiredDuringSchedulingIgnoredDuringExecution: [{ labelSelector, topologyKey }],
      });
      return { affinity: { podAffinity: required(zoneLabel), podAntiAffinity: required(hostLabel) } };
    }
    case 'spread':
      return {
        topologySpreadConstraints: [
          { maxSkew: 1, topologyKey: zoneLabel, whenUnsatisfiable: 'DoNotSchedule', labelSelector },
          { maxSkew: 1, topologyKey: hostLabel, whenUnsatisfiable: 'ScheduleAnyway', labelSelector },
        ],
      };
    case 'preemption':
      return { priorityClassName: 'system-node-critical' };
  }
}

export function podBody(kind: Kind, n: number, count: number): object {
  const labels = { app: `a${n % Math.ceil(count / groupSize)}` };
  const requests = { cpu: '100m', memory: '500Mi' };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `p${n}`, labels },
    spec: { containers: [{ name: 'c', image: 'i', resources: { requests } }], ...specOf(kind, labels) },
  };
}

/** Returns a pod that fills node `n`. It has no grace period, because no kubelet would finish the deletion. */
export function victimBody(n: number): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: `victim${n}` },
    spec: {
      nodeName: `n${n}`,
      terminationGracePeriodSeconds: 0,
      containers: [{ name: 'c', image: 'i', resources: { requests: { cpu: '4' } } }],
    },
  };
}
