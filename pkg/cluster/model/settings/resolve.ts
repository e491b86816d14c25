/** Turns a request and a profile into complete settings. No other module applies a default. */
import { defaultKubernetesVersion } from '../../../base/kubernetes-version.ts';
import { isDualStack, rangesOf } from '../config/address-ranges.ts';
import type { DriverName } from '../contracts/driver-features.ts';
import { apiPort, kindHostname, nodeNetworkCidr, nodeSpecsOf, type NodeSpec } from '../contracts/topology.ts';
import {
  hasSetting,
  specOf,
  withChanges,
  withConstantDefaults,
  type ClusterSpec,
  type CompleteSpec,
} from './cluster-spec.ts';
import type { Profile } from './profiles.ts';
import { freeNodeNetwork } from './range-conflicts.ts';

export interface HostConditions {
  /** Whether the environment makes clusters offline. */
  readonly isOffline: boolean;
  /** Whether the environment gives new clusters fast timers. */
  readonly hasFastTimers?: boolean | undefined;
  /** The IPv4 networks that the host has routes to. */
  readonly routes?: readonly string[] | undefined;
  /** A free port, for a cluster that may have any port and needs one. */
  readonly freePort?: number | undefined;
}

/** The driver for a cluster that names none, without checking the host. */
const platformDriver: DriverName = process.platform === 'linux' ? 'namespaces' : 'docker';

/**
 * Adds the defaults. Records of version 1 omit them, so a changed default needs its former value in their migration.
 */
export function completeSpec(given: ClusterSpec): CompleteSpec {
  const spec = withConstantDefaults(given) as CompleteSpec;
  const computed: ClusterSpec = {
    driver: platformDriver,
    kubernetesVersion: defaultKubernetesVersion,
    workers: spec.quick || spec.controlPlanes > 1 ? 0 : 2,
    etcdMembers: 1,
    offline: false,
    apiPort,
    ipFamily: isDualStack(rangesOf(spec)) ? 'dual' : 'ipv4',
    nodeNetwork: nodeNetworkCidr,
  };
  return withChanges(computed, spec) as CompleteSpec;
}

/** Returns the nodes of a cluster with these settings. */
export function plannedNodes(given: ClusterSpec): readonly NodeSpec[] {
  const { controlPlanes, workers, kindName } = completeSpec(given);
  const nodes = nodeSpecsOf(controlPlanes, workers);
  if (kindName === undefined) return nodes;
  return nodes.map((node) => ({ ...node, hostname: kindHostname(kindName, node.name) }));
}

/**
 * Returns the settings of a new cluster: those that are given, and else those of the profile, of the host and the
 * defaults. The profile has no say in what the file of a restored cluster determines.
 */
export function resolveSpec(
  request: ClusterSpec,
  profile: Profile,
  host: HostConditions,
  { isRestored = false } = {},
): CompleteSpec {
  const given = withChanges({ driver: platformDriver }, request);
  const preferences = withChanges(profile.spec, { fastTimers: host.hasFastTimers });
  const preferred = specOf(({ name, isSaved, withQuick }) => {
    const fits = hasSetting(given, name) && !(isSaved && isRestored) && (withQuick || given.quick !== true);
    return fits ? preferences[name] : undefined;
  });
  const spec = withChanges(preferred, given);
  const needsNetwork = hasSetting(spec, 'nodeNetwork') && spec.nodeNetwork === undefined;
  return completeSpec(
    withChanges(spec, {
      // Several control-plane nodes have one member each.
      etcdMembers: (spec.controlPlanes ?? 1) > 1 ? (given.etcdMembers ?? 1) : undefined,
      disable: preferred.disable && [...new Set([...(given.disable ?? []), ...preferred.disable])],
      apiPort: hasSetting(spec, 'apiPort') ? (spec.apiPort ?? host.freePort) : undefined,
      // A copy has the credentials of its source, with which it would control the same clusters.
      links: spec.links ?? (isRestored ? [] : undefined),
      // A cluster that was created offline stays offline in a shell without COXSWAIN_OFFLINE.
      offline: spec.offline ?? host.isOffline,
      nodeNetwork: needsNetwork ? freeNodeNetwork(spec, host.routes ?? []) : undefined,
    }),
  );
}
