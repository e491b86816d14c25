import { emulatedVersionIn } from '../../base/flags/emulated-version-flag.ts';
import type { JsonObject } from '../../base/json.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { ClusterSession } from '../cluster/session.ts';
import type { Timeouts } from '../config/kinds.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import type { RunContext } from '../node/run-context.ts';
import { kubeadmPaths } from '../config/constants.ts';

export interface UpgradeContext extends RunContext {
  readonly session: ClusterSession;
  /** Read from the cluster, with the target version. */
  readonly node: ControlPlaneNode;
  /** The cluster's KubeletConfiguration before the upgrade. */
  readonly kubelet: JsonObject;
  readonly isControlPlane: boolean;
  readonly ignoredChecks: ReadonlySet<string>;
  readonly renewsCertificates: boolean;
  readonly upgradesEtcd: boolean;
  readonly timeouts: Timeouts;
  /** Prompts for confirmation, and throws if the user declines. */
  readonly confirm: () => Promise<void>;
}

/** Returns the endpoint of this node's API server, or undefined if it has none. */
export async function currentEndpoint({
  files,
}: Pick<RunContext, 'files'>): Promise<ControlPlaneNode['endpoint'] | undefined> {
  const manifest = await files.readIfExists(manifestFile('kube-apiserver'));
  const match = /advertise-address\.endpoint: "?([\d.]+):(\d+)/.exec(manifest ?? '');
  return match === null ? undefined : { advertiseAddress: match[1] as string, bindPort: Number(match[2]) };
}

/** Returns the version in the manifest of this node's API server. */
export async function currentVersion({ files }: Pick<RunContext, 'files'>): Promise<KubernetesVersion> {
  return emulatedVersionIn((await files.readIfExists(manifestFile('kube-apiserver'))) ?? '');
}

/** Returns the name that this node's kubelet registered. */
export async function currentNodeName({ files, host }: Pick<RunContext, 'files' | 'host'>): Promise<string> {
  const flags = (await files.readIfExists(kubeadmPaths.kubeletFlags)) ?? '';
  return /--hostname-override=([^\s"]+)/.exec(flags)?.[1] ?? host.hostname.toLowerCase();
}
