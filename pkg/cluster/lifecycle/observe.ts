import { isOfflineEnvironment } from '../config/cluster-settings.ts';
import { freePort } from '../host/free-port.ts';
import { hostRoutes } from '../host/host-networks.ts';
import type { Environment } from '../host/host-user.ts';
import { openedManifest, readManifest } from '../snapshot/open-cluster.ts';
import type { ClusterRequest, ObservedState } from './plan.ts';
import { isFreePort } from '../../base/http/free-port.ts';
import { hasRecord } from '../state/cluster-record.ts';
import type { ClusterRecord } from '../state/formats.ts';
import { sandboxFiles, sandboxOf } from '../state/layout.ts';
import { type ClusterSpec, specOfNodes } from '../settings/cluster-spec.ts';
import type { ClusterStatus } from '../backends/backend.ts';

/** Returns the settings of what a request restores, if it restores anything. */
async function savedSpec(root: string, { action, from, source }: ClusterRequest): Promise<ClusterSpec | undefined> {
  const original = await source?.status();
  if (original !== undefined) return { ...specOfNodes(original.nodes), quick: original.installed.quick };
  const manifest = action === 'reset' ? await openedManifest(root) : from && (await readManifest(from));
  if (!manifest) return undefined;
  const { machines, quick, kubernetesVersion } = manifest;
  return { ...specOfNodes(machines), quick: quick !== undefined, kubernetesVersion };
}

/** Collects what `planCluster` needs to know about the host. It changes nothing. */
export async function observeCluster(
  stateDirectory: string,
  { state, installed }: ClusterStatus,
  record: ClusterRecord | undefined,
  request: ClusterRequest,
  env: Environment,
): Promise<ObservedState> {
  const root = sandboxOf(stateDirectory);
  const saved = await savedSpec(root, request);
  const { apiPort = 0 } = record?.spec ?? {};
  const needsPort =
    state === 'none' && record?.isComplete !== true
      ? request.profile.hasAnyPort === true
      : record?.hasAnyPort === true && state === 'stopped' && !(await isFreePort(apiPort));
  const host = {
    isOffline: isOfflineEnvironment(env),
    routes: hostRoutes(),
    freePort: needsPort ? await freePort(request.reservedPorts) : undefined,
  };
  const hasOrigin = hasRecord(stateDirectory) || sandboxFiles.creationFlags.existsIn(root) || saved !== undefined;
  return { state, installed, host, saved, isUnrecorded: record !== undefined && !hasOrigin };
}
