/** Turns a request, a profile and a cluster's record into complete settings. No other module applies a default. */
import { defaultKubernetesVersion, unrecordedVersion } from '../../base/kubernetes-version.ts';
import { isDualStack, rangesOf } from '../config/address-ranges.ts';
import type { DriverName } from '../contracts/driver-features.ts';
import { apiPort, kindHostname, nodeNetworkCidr, nodeSpecsOf, type NodeSpec } from '../contracts/topology.ts';
import { hasSetting, settingsWith, specOf, withChanges, type ClusterSpec, type CompleteSpec } from './cluster-spec.ts';
import type { Profile } from './profiles.ts';
import { freeNodeNetwork } from './range-conflicts.ts';

export interface SpecSources {
  /** The settings of this command. */
  readonly request: ClusterSpec;
  readonly profile: Profile;
  /** The cluster's record. An incomplete one is from a creation that this command resumes. */
  readonly record?: { readonly spec: ClusterSpec; readonly isComplete: boolean } | undefined;
  /** What the cluster's nodes have, or will have once a snapshot is restored. */
  readonly installed?: ClusterSpec | undefined;
  /** Whether the nodes' disks come from a snapshot. */
  readonly isRestored?: boolean | undefined;
  readonly host: HostConditions;
}

export interface HostConditions {
  /** Whether the environment makes clusters offline. */
  readonly isOffline: boolean;
  /** The IPv4 networks that the host has routes to. */
  readonly routes?: readonly string[] | undefined;
  /** A free port, for a cluster that may have any port and needs one. */
  readonly freePort?: number | undefined;
}

export interface ResolvedSpec {
  /** What the record stores: the user's choices, and those that must not be made again. */
  readonly recorded: ClusterSpec;
  readonly spec: CompleteSpec;
}

/** The driver for a cluster that names none, without checking the host. */
const platformDriver: DriverName = process.platform === 'linux' ? 'namespaces' : 'docker';

/** Adds the defaults. Records omit them, so the default of a released setting can change only in a profile. */
export function completeSpec(given: ClusterSpec): CompleteSpec {
  const constants = specOf((row) => ('computed' in Object(row.default) ? undefined : row.default));
  const spec = withChanges(constants, given) as CompleteSpec;
  const computed: ClusterSpec = {
    driver: platformDriver,
    kubernetesVersion: defaultKubernetesVersion,
    workers: spec.quick || spec.controlPlanes > 1 ? 0 : 2,
    etcdMembers: 3,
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

function specOfNew({ request, profile, record, installed = {}, isRestored = false, host }: SpecSources): ClusterSpec {
  const given = withChanges({ driver: platformDriver, ...record?.spec }, request);
  const preferred = specOf(({ name, isSaved, withQuick }) => {
    const fits = hasSetting(given, name) && !(isSaved && isRestored) && (withQuick || given.quick !== true);
    return fits ? profile.spec[name] : undefined;
  });
  const spec = withChanges(preferred, given);
  const chosenNetwork = (): string => spec.nodeNetwork ?? freeNodeNetwork(spec, host.routes ?? []);
  return withChanges(spec, {
    disable: preferred.disable && [...new Set([...(given.disable ?? []), ...preferred.disable])],
    apiPort: hasSetting(spec, 'apiPort') ? (request.apiPort ?? host.freePort) : undefined,
    // A cluster that was created offline stays offline in a shell without COXSWAIN_OFFLINE.
    offline: spec.offline ?? (host.isOffline || undefined),
    controlPlanes: isRestored ? installed.controlPlanes : undefined,
    // A snapshot's certificates and etcd members have its nodes' addresses.
    nodeNetwork: hasSetting(spec, 'nodeNetwork') ? (installed.nodeNetwork ?? chosenNetwork()) : undefined,
  });
}

function specOfExisting(stored: ClusterSpec, { request, host }: SpecSources): ClusterSpec {
  // The version is recorded only once it has changed.
  const changes = { ...settingsWith(request, 'isChangeable'), kubernetesVersion: undefined };
  return withChanges(stored, { ...changes, apiPort: request.apiPort ?? host.freePort });
}

export function resolveSpec(sources: SpecSources): ResolvedSpec {
  const { request, record, installed = {}, host } = sources;
  const existing = record?.isComplete === true ? record.spec : undefined;
  const recorded = existing === undefined ? specOfNew(sources) : specOfExisting(existing, sources);
  const assumed: ClusterSpec = { offline: host.isOffline, kubernetesVersion: existing && unrecordedVersion };
  // The nodes decide what cannot change, and how many of them exist: a reset or a failed start can change that.
  const fixed = specOf(({ name, isChangeable }) => (isChangeable && name !== 'workers' ? undefined : installed[name]));
  const { workers, kubernetesVersion } = request;
  const layers = [assumed, installed, recorded, fixed, { workers, kubernetesVersion }];
  return { recorded, spec: completeSpec(layers.reduce(withChanges, {})) };
}
