/** Brings the objects of a saved quick cluster to this build, as `kubeadm upgrade` does for other clusters. */
import type { Clock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import { metricsApiName } from '../../client/metrics-api-service.ts';
import { apiServices } from '../../client/resources.ts';
import { addOns, upgradedObjects } from '../../kubeadm/cluster/add-ons.ts';
import { ClusterSession } from '../../kubeadm/cluster/session.ts';
import { completeCluster } from '../../kubeadm/config/defaults.ts';
import { NodeFiles } from '../../kubeadm/node/files.ts';
import type { ControlPlaneNode } from '../../kubeadm/plan/control-plane-node.ts';
import { migrateMetricsServer } from '../../kubeadm/upgrade/migrations/metrics-server-names.ts';
import { nodeNetworkRbac } from './node-credentials.ts';

/** A user's admission webhook can reject every write until its pod is back. */
const writeMsMax = 120_000;

export interface AddOnUpgrade {
  readonly kubeconfig: string;
  readonly kubernetesVersion: KubernetesVersion;
  readonly clock: Clock;
  /** The build that the objects record. Release 3.0.0 and older recorded none. */
  readonly formerBuild: string | undefined;
  /** The objects for a cluster that has no metrics API. */
  readonly metricsServer: readonly JsonObject[];
}

export async function upgradeAddOns(upgrade: AddOnUpgrade): Promise<void> {
  const { kubeconfig, kubernetesVersion, clock, formerBuild } = upgrade;
  const options = { files: new NodeFiles(), printLine: (): void => undefined, dryRun: false, timeoutMs: writeMsMax };
  const session = new ClusterSession({ ...options, kubeconfig, clock });
  const node = { cluster: completeCluster({ kubernetesVersion }) } as ControlPlaneNode;
  try {
    await session.apply(nodeNetworkRbac());
    await migrateMetricsServer(session, node);
    for (const addOn of addOns) {
      await session.apply(await upgradedObjects(addOn, session, node));
    }
    // Release 2.5.0 did not install it. A user of a later release may have removed it.
    if (formerBuild === undefined && (await session.find(apiServices, { name: metricsApiName })) === undefined) {
      await session.apply(upgrade.metricsServer);
    }
    await session.apply(nodeNetworkRbac(kubernetesVersion));
  } finally {
    session.close();
  }
}
