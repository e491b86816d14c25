import { rangesOf, type ClusterRanges } from '../../config/address-ranges.ts';
import type { ClusterSettings } from '../../config/cluster-settings.ts';
import { componentNames, argsOf } from '../../config/component-settings.ts';
import { withQuickVersion } from '../../config/quick-node.ts';
import { addressOfNode, type NodeSpec } from '../../contracts/topology.ts';
import { clusterSettingsOf, type CompleteSpec } from '../../settings/cluster-spec.ts';
import { plannedNodes } from '../../settings/resolve.ts';

/** The input of the namespaces driver. An existing cluster keeps the ranges, the runtime and the flags on its disks. */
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

/** Returns the flags of `coxswain single-node`. They are stored in the state directory and in snapshots. */
function quickFlags(spec: CompleteSpec): readonly string[] {
  const args = [
    ...componentNames.flatMap((component) => argsOf(spec, component).map((arg) => ({ component, ...arg }))),
    ...spec.extraArgs.filter(({ node }) => node !== undefined),
  ];
  const ranges = rangesOf(spec);
  const rangeFlag = (name: string, use: keyof ClusterRanges): readonly string[] =>
    ranges[use].join() === rangesOf({})[use].join() ? [] : [`--${name}=${ranges[use].join()}`];
  const flags = [
    ...rangeFlag('pod-network-cidr', 'pods'),
    ...rangeFlag('service-cidr', 'services'),
    ...(args.length === 0 ? [] : [`--extra-args=${JSON.stringify(args)}`]),
  ];
  return withQuickVersion(flags, spec.kubernetesVersion);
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
