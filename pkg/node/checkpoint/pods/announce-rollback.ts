import { noteRollback, rollbackSignal } from '../../../base/rollbacks.ts';
import { allPids, readValue, signalProcess } from '../../../cluster/host/proc.ts';

/** The components that remember something about objects. */
const components = [
  'cloud-controller-manager',
  'cluster-dns',
  'ingress-controller',
  'kube-apiserver',
  'kube-controller-manager',
  'kube-proxy',
  'kube-scheduler',
  'kubelet',
  'local-path-provisioner',
  'metrics-server',
  'node-network',
  'single-node',
  'vpa',
];
/** The kernel keeps 15 characters of a name. */
const processNames = new Set(components.map((name) => name.slice(0, 15)));

/** Tells the components of this node, including those in pods, to forget what has happened to the objects. */
export function announceRollback(): void {
  noteRollback();
  for (const pid of allPids()) {
    if (pid !== process.pid && processNames.has(readValue(`/proc/${pid}/comm`))) signalProcess(pid, rollbackSignal);
  }
}
