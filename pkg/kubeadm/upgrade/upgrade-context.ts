import type { JsonObject } from '../../base/json.ts';
import type { ClusterSession } from '../cluster/session.ts';
import type { Timeouts } from '../config/kinds.ts';
import type { ControlPlaneNode } from '../plan/control-plane-node.ts';
import { manifestFile } from '../control-plane/static-pods.ts';
import type { RunContext } from '../node/run-context.ts';
import { kubeadmPaths } from '../config/constants.ts';

export interface UpgradeContext extends RunContext {
  readonly session: ClusterSession;
  /** From the cluster, with the version that it is to have. */
  readonly node: ControlPlaneNode;
  /** KubeletConfiguration of the cluster as it was. */
  readonly kubelet: JsonObject;
  /** This machine runs a part of the control plane. */
  readonly isControlPlane: boolean;
  readonly ignoredChecks: ReadonlySet<string>;
  readonly renewsCertificates: boolean;
  readonly upgradesEtcd: boolean;
  readonly timeouts: Timeouts;
  /** Asks a person; throws when the answer is no. */
  readonly confirm: () => Promise<void>;
}

/** Where the API server of this machine listens; undefined when there is none. */
export async function presentEndpoint({
  files,
}: Pick<RunContext, 'files'>): Promise<ControlPlaneNode['endpoint'] | undefined> {
  const manifest = await files.readIfThere(manifestFile('kube-apiserver'));
  const match = /advertise-address\.endpoint: "?([\d.]+):(\d+)/.exec(manifest ?? '');
  return match === null ? undefined : { advertiseAddress: match[1] as string, bindPort: Number(match[2]) };
}

/** The name under which this machine's kubelet registered it. */
export async function presentNodeName({ files, host }: Pick<RunContext, 'files' | 'host'>): Promise<string> {
  const flags = (await files.readIfThere(kubeadmPaths.kubeletFlags)) ?? '';
  return /--hostname-override=([^\s"]+)/.exec(flags)?.[1] ?? host.hostname.toLowerCase();
}
