import { isPodReady } from '../../../api/pod.ts';
import { parseDurationMs } from '../../../base/duration.ts';
import { waitFor } from '../../connections/api.ts';
import { mirrorPod } from '../mirror-pods.ts';
import type { UpgradeContext } from '../upgrade-context.ts';
import { isAllInOnePod, separatePod, sharedComponents, splitAllInOneManifests } from './all-in-one-manifests.ts';
import type { Migration } from './migration.ts';

/** The next phase would mistake one of these pods for the one with its own manifest. */
async function waitForSeparatePods(context: UpgradeContext): Promise<void> {
  const { clock, timeouts, printLine } = context;
  const waiting = {
    timeoutMs: parseDurationMs(timeouts.upgradeManifests),
    intervalMs: 250,
    clock,
    onProgress: (line: string) => printLine(`[upgrade/migrate] ${line}`),
  };
  for (const component of sharedComponents) {
    const isRunning = async (): Promise<true | undefined> => {
      const pod = await mirrorPod(component, context);
      return (pod !== undefined && isPodReady(pod) && !isAllInOnePod(pod)) || undefined;
    };
    await waitFor(`the kubelet to run ${component} in its own pod`, isRunning, waiting);
  }
}

/** Turns an all-in-one control plane of release 2.5.0 or older into an ordinary one. It keeps its one etcd member. */
export const allInOne: Migration = {
  configuration(cluster) {
    const { AllInOne: isAllInOne, ...gates } = cluster.featureGates ?? {};
    if (isAllInOne === undefined) return cluster;
    return { ...cluster, featureGates: isAllInOne ? { ...gates, SingleEtcdMember: true } : gates };
  },
  manifest: (pod) => (isAllInOnePod(pod) ? separatePod('kube-apiserver', pod) : pod),
  async run(context) {
    if (!(await splitAllInOneManifests(context.files))) return;
    context.printLine('[upgrade/migrate] Moving kube-controller-manager and kube-scheduler into their own static Pods');
    if (!context.dryRun) await waitForSeparatePods(context);
  },
};
