import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { rangesOf, type ClusterRanges } from '../config/address-ranges.ts';
import { componentNames, argsOf } from '../config/component-settings.ts';
import type { Environment } from '../host/host-user.ts';
import { NamespaceDriver, type NamespaceDriverOptions } from '../drivers/namespaces/namespace-driver.ts';
import { withQuickVersion } from '../config/quick-node.ts';
import { nodesOf, settingsOf, type ClusterSpec } from '../settings/cluster-spec.ts';

/** The paths of a cluster's state and of the installation that runs it. */
export interface ClusterPaths {
  readonly stateDirectory: string;
  /** deploy/ of this installation. */
  readonly deployDirectory: string;
  /** dist/coxswain.cjs, which the nodes run. */
  readonly bundle: string;
}

/** Returns the flags of `coxswain single-node`. They are stored in the state directory and in snapshots. */
function quickFlags(spec: ClusterSpec): readonly string[] {
  const args = [
    ...componentNames.flatMap((component) => argsOf(spec, component).map((arg) => ({ component, ...arg }))),
    ...(spec.extraArgs ?? []).filter(({ node }) => node !== undefined),
  ];
  const [ranges, defaults] = [rangesOf(spec), rangesOf({})];
  const rangeFlag = (name: string, use: keyof ClusterRanges): readonly string[] =>
    ranges[use].join() === defaults[use].join() ? [] : [`--${name}=${ranges[use].join()}`];
  const flags = [
    ...rangeFlag('pod-network-cidr', 'pods'),
    ...rangeFlag('service-cidr', 'services'),
    ...(args.length === 0 ? [] : [`--extra-args=${JSON.stringify(args)}`]),
  ];
  return withQuickVersion(flags, spec.kubernetesVersion ?? defaultKubernetesVersion);
}

export function namespaceDriverOf(
  spec: ClusterSpec,
  paths: ClusterPaths & Pick<NamespaceDriverOptions, 'listenAddress' | 'engineHost'>,
  env: Environment,
): NamespaceDriver {
  const settings = settingsOf(spec, env);
  return new NamespaceDriver({
    ...paths,
    ...(spec.apiPort !== undefined && { hostPort: spec.apiPort }),
    ...(spec.runtime !== undefined && { runtime: spec.runtime }),
    nodes: nodesOf(spec),
    nodeNetwork: spec.nodeNetwork,
    ranges: rangesOf(spec),
    quick: spec.quick === true ? quickFlags(spec) : undefined,
    settings,
  });
}
