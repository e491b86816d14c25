import type { PersistentVolume, PersistentVolumeList } from '../../../generated/types/core-v1.ts';
import { adminFile } from '../../model/config/quick-node.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import type { Progress } from '../../model/contracts/progress.ts';
import { adminKubectlFlags } from '../../host/admin-kubeconfig.ts';
import { mustExec } from '../../readiness/node-commands.ts';
import { hostnameOfNode } from '../../model/contracts/topology.ts';

export interface WorkerRemoval {
  readonly control: ClusterNode;
  /** The workers to remove. */
  readonly workers: readonly ClusterNode[];
  /** The number of workers that remain. */
  readonly left: number;
  /** Lets the control-plane nodes run the pods of the last worker. */
  readonly untaint: () => Promise<void>;
  readonly powerOff: (node: ClusterNode) => Promise<void>;
  /** Deletes a node's disk. It comes last, so that an interrupted removal can be repeated. */
  readonly remove: (node: ClusterNode) => Promise<void>;
  readonly progress: Progress;
}

/** Returns the PersistentVolumeClaims whose data is stored on a node, as NAMESPACE/NAME. */
function claimsOnNode(volumes: readonly PersistentVolume[], node: string): readonly string[] {
  const isOnNode = ({ spec }: PersistentVolume): boolean =>
    (spec.nodeAffinity?.required?.nodeSelectorTerms ?? [])
      .flatMap((term) => term.matchExpressions ?? [])
      .some(({ values }) => values?.includes(node));
  return volumes
    .filter(isOnNode)
    .flatMap(({ spec: { claimRef } }) => (claimRef == null ? [] : [`${claimRef.namespace}/${claimRef.name}`]))
    .sort();
}

/** Drains and removes workers. Stops at a worker that has a pod without a controller, or the data of a volume. */
export async function removeWorkers({
  control,
  workers,
  left,
  untaint,
  powerOff,
  remove,
  progress,
}: WorkerRemoval): Promise<void> {
  const again = { fix: 'run the command again' };
  if (workers.length === 0) return;
  const asAdmin = adminKubectlFlags(await control.readFile(adminFile));
  if (left === 0) await untaint();
  for (const worker of workers.toReversed())
    await progress.phase(`${hostnameOfNode(worker)} drained and removed`, async (detail) => {
      const name = hostnameOfNode(worker);
      const volumes = await mustExec(control, ['kubectl', 'get', 'pv', '--output=json', ...asAdmin], again);
      const claims = claimsOnNode((JSON.parse(volumes) as PersistentVolumeList).items, name);
      if (claims.length > 0)
        throw new ClusterError(
          'command-failed',
          `cannot remove ${name}: it stores the data of PersistentVolumeClaims ${claims.join(', ')}`,
          'copy the data that you need, delete the claims with "kubectl delete pvc", and run the command again',
        );
      detail('evicting pods');
      const drain = ['kubectl', 'drain', name, '--ignore-daemonsets', '--delete-emptydir-data', '--timeout=120s'];
      await mustExec(control, [...drain, ...asAdmin], {
        fix: `fix the error above or run "kubectl drain ${name}" with other flags, then run the command again; to keep the node, run "kubectl uncordon ${name}"`,
      });
      await powerOff(worker);
      await mustExec(control, ['kubectl', 'delete', 'node', name, '--ignore-not-found', ...asAdmin], again);
      await remove(worker);
    });
}
