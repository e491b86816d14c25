/** Decides what a command does to a cluster. It is pure: `observe.ts` looks at the host, and `steps.ts` changes it. */
import { isAtLeast, unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { driverTraits } from '../contracts/driver-features.ts';
import { checkSpec, withChanges, type ClusterSpec, type CompleteSpec, specOf } from '../settings/cluster-spec.ts';
import type { ClusterRecord } from '../state/formats.ts';
import { completeSpec, resolveSpec, type HostConditions } from '../settings/resolve.ts';
import type { Profile } from '../settings/profiles.ts';
import type { ClusterStatus, StartRequest } from '../backends/backend.ts';

export interface ClusterRequest extends Pick<StartRequest, 'changes' | 'from' | 'source' | 'hasImages' | 'force'> {
  /** `start` creates the cluster unless it exists. */
  readonly action: 'start' | 'fork' | 'reset';
  readonly profile: Profile;
  /** The API ports of the user's other clusters, which may be stopped. */
  readonly reservedPorts?: readonly number[] | undefined;
  /** Deletes a new cluster if a step fails. Otherwise the next start resumes its creation. */
  readonly cleansUp?: boolean | undefined;
}

export interface ObservedState extends Pick<ClusterStatus, 'state' | 'installed'> {
  readonly host: HostConditions;
  /** The settings that the request restores. For a reset, those of the snapshot that the cluster was created from. */
  readonly saved?: ClusterSpec | undefined;
  /** Whether release 1.36.0 created the cluster without recording how. */
  readonly isUnrecorded?: boolean;
}

export interface Plan {
  readonly name: StartRequest['plan'];
  /** The settings that the nodes get. */
  readonly spec: CompleteSpec;
  /** The settings that the nodes' disks were made with, unless they are new. */
  readonly before: CompleteSpec | undefined;
  /** The record to keep. That of an existing cluster is written only after it has started. */
  readonly record: ClusterRecord;
  /** The record of the cluster, if its creation has finished. */
  readonly existing: ClusterRecord | undefined;
  /** The Kubernetes version to change to, unless the cluster runs it. */
  readonly version: KubernetesVersion | undefined;
  readonly onFailure: 'delete' | 'keep';
}

export function planCluster(stored: ClusterRecord | undefined, request: ClusterRequest, observed: ObservedState): Plan {
  const { profile } = request;
  const changes = withChanges({ driver: stored?.spec.driver }, request.changes);
  const { host, saved } = observed;
  // A record without nodes is ignored: the start failed early, perhaps because of its settings, or the node files were
  // removed. Only containers and virtual machines that were removed are recreated with the same settings.
  const outlivesNodes = stored?.isComplete === true && !driverTraits[completeSpec(stored.spec).driver].isSelfContained;
  const kept = observed.state !== 'none' || outlivesNodes ? stored : undefined;
  const existing = kept?.isComplete === true ? kept : undefined;
  const name = planName(request, existing);
  const version = name === 'reset' ? versionAfterReset(kept, request, observed) : changes.kubernetesVersion;
  const afterReset = { ...observed.installed, podNetworkCidr: undefined, serviceCidr: undefined, ...saved };
  // A snapshot that has been restored already is not restored again.
  const installed = name === 'reset' ? afterReset : { ...saved, ...observed.installed };
  const sources = { profile, record: kept, installed, isRestored: saved !== undefined, host };
  const { recorded, spec } = resolveSpec({ ...sources, request: { ...changes, kubernetesVersion: version } });
  const checked = kept === undefined ? recorded : { ...changes, offline: spec.offline };
  checkSpec(withChanges(recorded, changes), checked);
  rejectOtherNodes(changes, observed.installed);
  const { isComplete = false, hasAnyPort = profile.hasAnyPort } = kept ?? {};
  const record: ClusterRecord = {
    ...kept,
    ...{ version: 1, spec: recorded, isComplete },
    ...(hasAnyPort !== undefined && { hasAnyPort: hasAnyPort && changes.apiPort === undefined }),
  };
  // A fork inherits the flags of its source, but every setting of the host is new to it.
  const inherited = specOf((row) => (row.isChangeable ? undefined : recorded[row.name]));
  const origin = existing?.spec ?? (saved && inherited);
  const unchanged = { ...sources, host: { isOffline: host.isOffline }, request: {} };
  const before = origin && resolveSpec({ ...unchanged, record: { spec: origin, isComplete: true } }).spec;
  const onFailure = request.cleansUp === true && existing === undefined ? 'delete' : 'keep';
  return { name, spec, before, record, existing, version, onFailure };
}

function planName({ action, from }: ClusterRequest, existing: ClusterRecord | undefined): Plan['name'] {
  if (action !== 'start') return action;
  if (from !== undefined) return 'restore';
  return existing === undefined ? 'create' : 'start';
}

/** Workers can be added and removed, but the control plane is fixed when the cluster is created. */
function rejectOtherNodes({ quick, controlPlanes }: ClusterSpec, installed: ClusterSpec): void {
  const orDelete = 'or delete it with "coxswain delete"';
  if (quick === true && installed.quick === false)
    throw new ClusterError(
      'boot-failed',
      'the existing cluster is not a quick cluster',
      `omit --quick to keep using it, ${orDelete}`,
    );
  const present = installed.controlPlanes ?? controlPlanes;
  if (controlPlanes !== undefined && controlPlanes !== present)
    throw new ClusterError(
      'boot-failed',
      `the existing cluster has ${present} control-plane ${present === 1 ? 'node' : 'nodes'}, not ${controlPlanes}`,
      `omit --control-planes to keep using it, ${orDelete}`,
    );
}

/** The cluster keeps its version, unless the snapshot may have data that needs a later one. */
function versionAfterReset(
  record: ClusterRecord | undefined,
  { changes }: ClusterRequest,
  observed: ObservedState,
): KubernetesVersion {
  if (observed.isUnrecorded === true)
    throw new ClusterError(
      'command-failed',
      'release 1.36.0 created this cluster, and did not record its settings',
      'run "coxswain delete" and "coxswain create" for a new cluster',
    );
  if (observed.state === 'none')
    throw new ClusterError('not-up', 'there is no cluster to reset', 'run "coxswain create"');
  const own = record?.spec.kubernetesVersion ?? unrecordedVersion;
  const saved = observed.saved?.kubernetesVersion ?? unrecordedVersion;
  return changes.kubernetesVersion ?? (isAtLeast(own, saved) ? own : saved);
}
