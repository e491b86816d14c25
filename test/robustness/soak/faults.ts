import { setTimeout as delay } from 'node:timers/promises';
import { type Random, randomInt } from '../../../pkg/base/random.ts';
import { clusterNode, eventually, killOne, kubectl, readyNode } from '../../e2e/cluster/cluster.ts';
import { recoveryMs } from './churn.ts';

export interface Fault {
  readonly node: string;
  readonly title: string;
  /** Resolves when the process or the node has started again. */
  inject(): Promise<void>;
}

/** The only node that has faults near the end, so that processes elsewhere run long enough to show a leak. */
export const expendableNode = 'w2-k8s';
const downMs = 5000;

const kill = (node: string, pattern: string): Fault => ({
  node,
  title: `kill ${pattern.replace(/ (--(config)?)?$/, '')} on ${node}`,
  inject: () => killOne(node, pattern, recoveryMs),
});

const powerCycle = (node: string): Fault => ({
  node,
  title: `power off ${node}`,
  inject: async () => {
    await clusterNode(node).powerOff();
    await delay(downMs);
    await clusterNode(node).powerOn();
  },
});

const controlPlane = ['etcd-0', 'etcd-1', 'etcd-2']
  .map((name) => `--name=${name} `)
  .concat('kube-apiserver --', 'kube-scheduler --', 'kube-controller-manager --', 'kubelet --');
const worker = ['kubelet --', 'kube-proxy --config', 'node-network --', 'containerd '];

/** w1-k8s is never powered off, because that would remove the mounts and rules that a killed process has leaked. */
const faults: readonly Fault[] = [
  ...controlPlane.map((pattern) => kill('m-k8s', pattern)),
  ...['w1-k8s', expendableNode].flatMap((node) => worker.map((pattern) => kill(node, pattern))),
  powerCycle('m-k8s'),
  powerCycle(expendableNode),
];

/** Yields all faults in a random order, again and again. */
export function* randomFaults(random: Random): Generator<Fault, never> {
  for (;;) {
    const left = [...faults];
    while (left.length > 0) yield* left.splice(randomInt(random, 0, left.length), 1);
  }
}

/** Waits until the API server and the nodes are ready, and every container of kube-system runs. */
export async function waitForRecovery(): Promise<void> {
  for (const node of ['m-k8s', 'w1-k8s', expendableNode]) await readyNode(node, recoveryMs);
  await eventually(
    'the pods of kube-system are ready',
    () => kubectl('wait', '--for=condition=Ready', 'pods', '--all', '-n', 'kube-system', '--timeout=20s'),
    () => true,
    recoveryMs,
  );
}
