/** Changes the Kubernetes version of a running cluster. Every step is idempotent, and no step restarts containers. */
import { checkFeatureGateFlags } from '../../../api/features/check-gate-flags.ts';
import { DowngradeError } from '../../../api/downgrade-error.ts';
import { emulatedVersionIn } from '../../../base/flags/emulated-version-flag.ts';
import { gitVersionOf, isAtLeast, versionSteps, type KubernetesVersion } from '../../../base/kubernetes-version.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { checkDowngrade } from '../../../client/check-downgrade.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { argsOf, componentNames, gateFlagsOfPatches } from '../../model/config/component-settings.ts';
import { sharedDiskFlags } from '../../model/config/shared-disk.ts';
import type { ClusterNode } from '../../model/contracts/node.ts';
import { QuickBootstrap, type QuickOptions } from '../quick/quick-cluster.ts';
import { hostnameOfNode, isControlPlane } from '../../model/contracts/topology.ts';
import { connectAdmin, waitForClusterNodes } from '../../readiness/admin-client.ts';
import { installsPodNetwork, type BringUpOptions, bootNodes, startKubernetes } from '../bootstrap.ts';
import { mustExec, readFileIfExists } from '../../readiness/node-commands.ts';
import { WorkloadsNotReadyError } from '../../readiness/wait-for-pods.ts';
import { apiServerManifest, resumeUpgrade as fix } from './upgrade.ts';
import { waitForKubelets } from './wait-for-kubelets.ts';
import { stepRunner } from '../../host/step-runner.ts';
import { driverTraits } from '../../model/contracts/driver-features.ts';

export interface VersionChange {
  readonly from: KubernetesVersion;
  readonly to: KubernetesVersion;
}

/** Records the version that the cluster has to start with, while a change is unfinished. */
type RecordVersion = (version: KubernetesVersion) => Promise<void>;

/** The parts of a version change that depend on how Kubernetes runs on the nodes. */
export interface VersionMode {
  runningVersion(options: BringUpOptions, nodes: readonly ClusterNode[]): Promise<KubernetesVersion>;
  /** The version to start with if the change is interrupted before its next step. */
  startingVersion(change: VersionChange): KubernetesVersion;
  /** Moves all nodes by one minor version. */
  applyVersion(
    options: BringUpOptions,
    nodes: readonly ClusterNode[],
    step: VersionChange,
    record: RecordVersion,
  ): Promise<void>;
}

/** Returns the version that the first API server runs. The user may have changed it with kubeadm. */
export async function runningKubeadmVersion(
  options: BringUpOptions,
  nodes: readonly ClusterNode[],
): Promise<KubernetesVersion> {
  const control = nodes.find(isControlPlane);
  const manifest = control && (await readFileIfExists(control, apiServerManifest));
  return manifest === undefined ? options.spec.kubernetesVersion : emulatedVersionIn(manifest);
}

/** Throws if the cluster would lose data or would not start with this version. It changes nothing. */
export async function checkVersionChange(
  options: BringUpOptions,
  to: KubernetesVersion,
  client: Pick<ApiClient, 'raw'>,
): Promise<void> {
  const args = componentNames.flatMap((component) => (component === 'etcd' ? [] : argsOf(options.spec, component)));
  checkFeatureGateFlags(
    [...args, ...gateFlagsOfPatches(options.spec.kubeadmPatches)],
    to,
    'create a new cluster without it',
  );
  await checkDowngrade(client, to).catch((cause: unknown) => {
    throw cause instanceof DowngradeError
      ? new ClusterError('command-failed', cause.problem, cause.fix, { cause })
      : cause;
  });
}

/**
 * Follows the version skew policy: an upgrade changes all control plane nodes and then the kubelets, and a downgrade
 * changes the kubelets first.
 */
export async function changeKubeadmVersion(
  { progress, spec }: Pick<BringUpOptions, 'progress' | 'spec'>,
  nodes: readonly ClusterNode[],
  { from, to }: VersionChange,
): Promise<void> {
  const controls = nodes.filter(isControlPlane);
  const version = gitVersionOf(to);
  const changeControlPlane = async (): Promise<void> => {
    for (const [index, node] of controls.entries())
      await progress.phase(`control plane on ${hostnameOfNode(node)} (${version})`, async (onLine) => {
        const args = [...(index === 0 ? ['apply', version, '--yes'] : ['node']), '--skip-phases=kubelet-config'];
        const flags = await sharedDiskFlags(node, spec.kubeadmPatches);
        await mustExec(node, ['kubeadm', 'upgrade', ...args, ...flags], { fix, onLine });
      });
  };
  const changeKubelets = async (): Promise<void> => {
    for (const node of [...controls, ...nodes.filter((each) => !isControlPlane(each))])
      await progress.phase(`kubelet on ${hostnameOfNode(node)} (${version})`, async (onLine) => {
        const flags = await sharedDiskFlags(node, spec.kubeadmPatches);
        const args = ['node', 'phase', 'kubelet-config', version, ...flags];
        await mustExec(node, ['kubeadm', 'upgrade', ...args], { fix, onLine });
        // These nodes may have a newer release than their kubelet, which kubeadm restarts only for new settings.
        if (driverTraits[spec.driver].isSelfContained)
          await mustExec(node, ['systemctl', 'restart', 'kubelet'], { fix, onLine });
      });
  };
  const steps = [changeControlPlane, changeKubelets];
  for (const step of isAtLeast(to, from) ? steps : steps.toReversed()) await step();
}

/** Restarts the process of each node. The API server is unavailable meanwhile, and pods are briefly not Ready. */
async function restartQuickNodes(
  options: QuickOptions,
  nodes: readonly ClusterNode[],
  { from, to }: VersionChange,
  record: RecordVersion,
): Promise<void> {
  const { driver, progress } = options;
  await record(to);
  await driver.setQuickVersion(to);
  for (const node of isAtLeast(to, from) ? nodes : nodes.toReversed())
    await progress.phase(`${hostnameOfNode(node)} (${gitVersionOf(to)})`, () => driver.restartQuickProcess(node));
  const booted = await bootNodes({ ...options, hasImages: true }, (images, detail) =>
    driver.up(images, detail, options.shutDown),
  );
  using bootstrap = new QuickBootstrap(options, booted);
  const notReady = await startKubernetes(bootstrap, stepRunner(options.stateDirectory, options.signal));
  if (notReady !== undefined) throw new WorkloadsNotReadyError(notReady);
}

export async function changeQuickVersion(
  options: QuickOptions,
  nodes: readonly ClusterNode[],
  { from, to }: VersionChange,
  record: RecordVersion,
): Promise<void> {
  try {
    await restartQuickNodes(options, nodes, { from, to }, record);
  } catch (err) {
    // The process refuses to start if an object that blocks the downgrade was created after the check.
    if (!isAtLeast(to, from) && !(err instanceof WorkloadsNotReadyError))
      await restartQuickNodes(options, nodes, { from: to, to: from }, record);
    throw err;
  }
}

/** Splits a change into steps of one minor version. An interrupted change resumes with the step that it was in. */
export function remainingSteps({ from, to }: VersionChange, running: KubernetesVersion): readonly VersionChange[] {
  const targets = versionSteps(from, to);
  const steps = targets.map((target, index) => ({ from: targets[index - 1] ?? from, to: target }));
  return steps.slice(Math.max(0, targets.indexOf(running)));
}

/** Checks the change, records that it has begun, and returns when every kubelet reports the new version. */
export async function changeVersion(
  options: BringUpOptions & { readonly mode: VersionMode },
  nodes: readonly ClusterNode[],
  change: VersionChange,
  record: RecordVersion,
): Promise<void> {
  const { mode } = options;
  const client = connectAdmin(options.stateDirectory, options.clock);
  await checkVersionChange(options, change.to, client).finally(() => client.close());
  await record(mode.startingVersion(change));
  for (const step of remainingSteps(change, await mode.runningVersion(options, nodes))) {
    await mode.applyVersion(options, nodes, step, record);
    const wait = { needsReady: installsPodNetwork(options), kubeletVersion: gitVersionOf(step.to) };
    await options.progress.phase('nodes ready', async (detail) => {
      await waitForClusterNodes(options, nodes, { ...wait, detail });
      await waitForKubelets(options, nodes);
    });
  }
}
