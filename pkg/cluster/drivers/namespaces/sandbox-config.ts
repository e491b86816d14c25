import { rangesOf, type ClusterRanges } from '../../model/config/address-ranges.ts';
import type { ClusterSettings } from '../../model/config/cluster-settings.ts';
import { addressOfNode, type NodeSpec } from '../../model/contracts/topology.ts';
import { clusterSettingsOf, type CompleteSpec } from '../../model/settings/cluster-spec.ts';
import { quickFlags } from '../../model/settings/quick-flags.ts';
import { plannedNodes } from '../../model/settings/resolve.ts';

/** The input of the namespaces driver. */
export interface SandboxConfig extends ClusterSettings {
  /** The API server's port on 127.0.0.1, applied when the cluster boots. */
  readonly hostPort: number;
  readonly nodes: readonly NodeSpec[];
  readonly ranges: ClusterRanges;
  readonly runtime: 'containerd' | 'docker';
  /** Flags for `coxswain single-node`. If set, each node runs one process, and kubeadm is not used. */
  readonly quick: readonly string[] | undefined;
  readonly extraCniPlugins: boolean;
}

export function sandboxConfigOf(spec: CompleteSpec): SandboxConfig {
  return {
    ...clusterSettingsOf(spec),
    hostPort: spec.apiPort,
    nodes: plannedNodes(spec).map((node) => ({ ...node, ip: addressOfNode(node.name, spec.nodeNetwork) })),
    ranges: rangesOf(spec),
    runtime: spec.runtime,
    quick: spec.quick ? quickFlags(spec) : undefined,
    extraCniPlugins: spec.extraCniPlugins,
  };
}
