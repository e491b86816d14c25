import { formatTime } from '../../../api/meta/time.ts';
import {
  leases,
  nodes,
  podDisruptionBudgets,
  pods,
  replicaSets,
  resourceClaims,
  resourceSlices,
} from '../../../client/resources.ts';
import type { ControllerTrial } from './controller-trial.ts';
import { runPods } from './others.ts';
import { change, create, inOrder, mark, remove, type Step } from '../../../client/testing/idempotence/steps.ts';

const ready = { conditions: [{ type: 'Ready', status: 'True', lastHeartbeatTime: '2030-01-09T11:59:59Z' }] };
const podOn = (nodeName: string, more: object = {}): object => ({
  metadata: { labels: { app: 'web' } },
  spec: { containers: [], nodeName, ...more },
  status: { phase: 'Running', ...ready },
});
const deletePods = runPods;

const aliveLabel = 'example.com/alive';
const leaseRenewalMs = 10_000;
const alive = { 'example.com/alive': 'true' };
/** Kubelets that are alive renew their Leases, and correct the status of a node that was marked as dead. */
const sendHeartbeats: Step = (cluster) => {
  const { clock, server } = cluster;
  const spec = { renewTime: formatTime(clock.nowMs()) };
  for (const { metadata, status } of server.all(nodes).filter((node) => node.metadata.labels?.[aliveLabel])) {
    const { name = '' } = metadata;
    if (status.conditions?.some((condition) => condition.status === 'Unknown') === true)
      change(nodes, name, { status: ready })(cluster);
    const old = server.get(leases, `kube-node-lease/${name}`);
    if (old === undefined) create(leases, name, { metadata: { namespace: 'kube-node-lease' }, spec })(cluster);
    else if (clock.nowMs() - Date.parse(String(old.spec.renewTime)) >= leaseRenewalMs)
      server.change(leases, `kube-node-lease/${name}`, (lease) => ({ ...lease, spec }));
  }
};

const noExecute = { key: 'example.com/maintenance', effect: 'NoExecute' };
const taintedDevice = (taints: readonly object[]): object => ({
  spec: {
    driver: 'gpu.com',
    nodeName: 'node-1',
    pool: { name: 'node-1', generation: 1, resourceSliceCount: 1 },
    devices: [{ name: 'a', taints }],
  },
});
const withDevice: Step = inOrder(
  create(pods, 'user', podOn('node-1', { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] })),
  (cluster) => {
    const uid = cluster.server.get(pods, 'default/user')?.metadata.uid;
    const results = [{ request: 'r', driver: 'gpu.com', pool: 'node-1', device: 'a' }];
    const status = { allocation: { devices: { results } }, reservedFor: [{ resource: 'pods', name: 'user', uid }] };
    create(resourceClaims, 'gpu', { spec: {}, status })(cluster);
  },
);

export const nodeTrials: Readonly<Record<string, ControllerTrial>> = {
  'node-lifecycle-controller': {
    start: inOrder(
      create(nodes, 'node-1', {
        metadata: { labels: { ...alive, 'kubernetes.io/os': 'linux' } },
        spec: {},
        status: ready,
      }),
      create(nodes, 'node-2', { spec: {}, status: ready }),
      create(pods, 'web-2', podOn('node-2')),
    ),
    then: {
      'a node comes back': change(nodes, 'node-2', { metadata: { labels: alive } }),
      'a node is cordoned': change(nodes, 'node-1', { spec: { unschedulable: true } }),
    },
    others: sendHeartbeats,
    // Slightly longer than the node monitor grace period.
    seconds: 100,
    keeps: { marks: mark(nodes, pods), taint: change(nodes, 'node-1', { spec: { taints: [noExecute] } }) },
  },
  'taint-eviction-controller': {
    start: inOrder(
      create(nodes, 'node-1', { spec: { taints: [noExecute] }, status: ready }),
      create(nodes, 'node-2', { spec: {}, status: ready }),
      create(pods, 'web-1', podOn('node-1')),
      create(pods, 'patient', podOn('node-1', { tolerations: [{ operator: 'Exists', tolerationSeconds: 10 }] })),
      create(pods, 'web-2', podOn('node-2')),
    ),
    then: { 'another node gets a taint': change(nodes, 'node-2', { spec: { taints: [noExecute] } }) },
    others: deletePods,
    keeps: { marks: mark(pods, nodes) },
  },
  'device-taint-eviction-controller': {
    start: inOrder(create(resourceSlices, 'one', taintedDevice([])), withDevice),
    then: {
      'a device gets a taint': change(resourceSlices, 'one', {
        spec: (taintedDevice([{ key: 'broken', effect: 'NoExecute' }]) as { spec: object }).spec,
      }),
    },
    others: deletePods,
    keeps: { marks: mark(pods, resourceClaims) },
  },
  'pod-garbage-collector-controller': {
    start: inOrder(
      create(nodes, 'node-1', { status: ready }),
      create(pods, 'web-1', podOn('node-1')),
      create(pods, 'lost', podOn('node-9')),
      create(pods, 'old', { ...podOn('node-1'), status: { phase: 'Succeeded' } }),
      create(pods, 'older', { ...podOn('node-1'), status: { phase: 'Succeeded' } }),
    ),
    then: { 'a node is deleted': remove(nodes, 'node-1') },
    seconds: 90,
    others: deletePods,
    keeps: { marks: mark(pods, nodes) },
  },
  'ttl-controller': {
    start: inOrder(create(nodes, 'node-1'), create(nodes, 'node-2')),
    then: { 'a node is added': create(nodes, 'node-3') },
    byName: { 'PATCH nodes': 'the value is the same for all nodes' },
    keeps: { marks: mark(nodes) },
  },
  'disruption-controller': {
    start: inOrder(
      create(podDisruptionBudgets, 'web', {
        spec: { minAvailable: 1, selector: { matchLabels: { app: 'web' } } },
        status: {},
      }),
      create(pods, 'web-1', podOn('node-1')),
      create(pods, 'web-2', podOn('node-1')),
    ),
    then: { 'a pod is deleted': remove(pods, 'web-1') },
    others: deletePods,
    keeps: { marks: mark(podDisruptionBudgets, pods) },
  },
};
void replicaSets;
