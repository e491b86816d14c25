import { isQuantity } from '../api/quantity.ts';
import { isFreePort } from '../base/http/free-port.ts';
import type { ClusterHost, ClusterStatus } from './drivers/backend.ts';
import { isFastTimersEnvironment, isOfflineEnvironment } from './model/config/cluster-settings.ts';
import { freePort } from './host/free-port.ts';
import { hostRoutes } from './host/host-networks.ts';
import { type ClusterSpec, specOfNodes } from './model/settings/cluster-spec.ts';
import { specOfQuickFlags } from './model/settings/quick-flags.ts';
import { withStrictSettings } from './migrations/0016-lenient-values.ts';
import { openedManifest, readManifest } from './saved/open-cluster.ts';
import type { ClusterRecord } from './model/state/formats.ts';
import { sandboxOf } from './model/state/layout.ts';
import type { ClusterRequest, ObservedState } from './plan.ts';
import { bundleRelease } from './rootfs/bundle-files.ts';

/** The saved nodes have these in their kubelets' flags. New workers and the builder need them too. */
function savedKubeletSettings({ nodeCpus, nodeMemory, substituteRoot }: ClusterSpec = {}): ClusterSpec {
  return {
    ...(isQuantity(nodeCpus) && { nodeCpus }),
    ...(isQuantity(nodeMemory) && { nodeMemory }),
    ...(substituteRoot === true && { substituteRoot }),
  };
}

/** Returns the settings of the saved cluster that a request restores, if it restores one. */
async function observeSavedCluster(
  root: string,
  { action, from }: ClusterRequest,
): Promise<Pick<ObservedState, 'saved' | 'savedSettings'>> {
  const manifest = action === 'reset' ? await openedManifest(root) : from && (await readManifest(from));
  if (!manifest) return {};
  const { nodes, quick, fastTimers, settings, kubernetesVersion } = manifest;
  const ofKubeadm = { quick: false, fastTimers, ...savedKubeletSettings(settings) };
  const ofProcess = quick === undefined ? ofKubeadm : specOfQuickFlags(quick, from ?? root);
  const saved: ClusterSpec = { kubernetesVersion, runtime: 'containerd', ...specOfNodes(nodes), ...ofProcess };
  return { saved: withStrictSettings(saved), savedSettings: settings && withStrictSettings(settings) };
}

/** Collects what `planCluster` needs to know about the host. It changes nothing. */
export async function observeCluster(
  stateDirectory: string,
  { state, holdsApiPort = false, unrecorded }: ClusterStatus,
  record: ClusterRecord | undefined,
  request: ClusterRequest,
  { env, bundle }: ClusterHost,
): Promise<ObservedState> {
  const savedCluster = await observeSavedCluster(sandboxOf(stateDirectory), request);
  const needsPort =
    state === 'none' && record?.isComplete !== true
      ? request.profile.hasAnyPort === true
      : record?.hasAnyPort === true && state === 'stopped' && !holdsApiPort && !(await isFreePort(record.spec.apiPort));
  const host = {
    isOffline: isOfflineEnvironment(env),
    hasFastTimers: isFastTimersEnvironment(env),
    routes: hostRoutes(),
    freePort: needsPort ? await freePort(request.reservedPorts) : undefined,
  };
  return { state, holdsApiPort, unrecorded, host, ...savedCluster, build: await bundleRelease(bundle) };
}
