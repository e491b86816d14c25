/** Decides what a command does to a cluster. It is pure: `observe.ts` looks at the host, and `start.ts` changes it. */
import { advice, coxswain, setting } from '../base/advice.ts';
import { isAtLeast, type KubernetesVersion } from '../base/kubernetes-version.ts';
import { OptionError } from '../base/option-error.ts';
import type { ClusterStatus, StartRequest } from './drivers/backend.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import { driverTraits } from './model/contracts/driver-features.ts';
import {
  checkSpec,
  differingSettings,
  hasSetting,
  settingsWith,
  specOf,
  withChanges,
  withoutSavedSettings,
  type ClusterSpec,
  type CompleteSpec,
} from './model/settings/cluster-spec.ts';
import type { Profile } from './model/settings/profiles.ts';
import { completeSpec, resolveSpec, type HostConditions } from './model/settings/resolve.ts';
import { currentSpec } from './model/state/cluster-record.ts';
import { recordVersion, type ClusterOwner, type ClusterRecord } from './model/state/formats.ts';
import { ownRelease } from './migrations/release.ts';

export interface ClusterRequest
  extends Pick<StartRequest, 'changes' | 'from' | 'source' | 'hasImages' | 'force' | 'recoversEtcd'> {
  /** `start` creates the cluster unless it exists. `upgrade` is a start that also moves running nodes to this build. */
  readonly action: 'start' | 'upgrade' | 'fork' | 'reset';
  readonly profile: Profile;
  /** Settings from the record of another cluster, such as the source of a fork. A new cluster takes them unchecked. */
  readonly inherited?: ClusterSpec | undefined;
  /** The API ports of the user's other clusters, which may be stopped. */
  readonly reservedPorts?: readonly number[] | undefined;
  /** Deletes a new cluster if a step fails. Otherwise the next start resumes its creation. */
  readonly cleansUp?: boolean | undefined;
  /** That cleanup keeps the images, which the directory had before. */
  readonly keepsImages?: boolean | undefined;
  /** Makes a new cluster temporary. */
  readonly owner?: ClusterOwner | undefined;
}

export interface ObservedState extends Pick<ClusterStatus, 'state' | 'holdsApiPort' | 'unrecorded'> {
  readonly host: HostConditions;
  /** What the request's saved cluster determines. For a reset, that is the file that the cluster was created from. */
  readonly saved?: ClusterSpec | undefined;
  /** The settings of the cluster from which that file was saved, as far as it has recorded them. */
  readonly savedSettings?: ClusterSpec | undefined;
  /** The hash of this build's sources. */
  readonly build?: string | undefined;
}

export interface Plan {
  readonly name: StartRequest['plan'];
  /** The settings that the nodes boot with. */
  readonly spec: CompleteSpec;
  /** The settings that the nodes' disks were made with, unless they are new. */
  readonly before: CompleteSpec | undefined;
  /** The record to keep. That of an existing cluster is written only after it has started. */
  readonly record: ClusterRecord;
  /** The record of the cluster, if its creation has finished. */
  readonly existing: ClusterRecord | undefined;
  /** The Kubernetes version to change to after the boot, unless the cluster runs it. */
  readonly version: KubernetesVersion | undefined;
  readonly onFailure: 'delete' | 'keep';
}

export function planCluster(stored: ClusterRecord | undefined, given: ClusterRequest, observed: ObservedState): Plan {
  const savedSettings = withChanges(observed.savedSettings ?? {}, observed.saved ?? {});
  const changes = given.from === undefined ? given.changes : withoutSavedSettings(given.changes, savedSettings);
  const request = { ...given, changes: withChanges({ driver: stored?.spec.driver }, changes) };
  const kept = stored !== undefined && describesNodes(stored, observed) ? stored : undefined;
  const existing = kept?.isComplete === true ? kept : undefined;
  const name = planName(request, existing);
  const version = name === 'reset' ? versionAfterReset(kept, request, observed) : request.changes.kubernetesVersion;

  let record = existing === undefined ? newRecord(kept, request, observed) : changedRecord(existing, request, observed);
  if (name === 'reset') record = recordAfterReset(record, { ...request.changes, kubernetesVersion: version }, observed);
  const spec = currentSpec(record, observed.host.isOffline);
  checkSpec(spec, { ...request.changes, offline: spec.offline });
  if (kept !== undefined && observed.state !== 'none') rejectOtherNodes(request.changes, kept.spec);
  if (existing !== undefined) rejectFixedSettings(request.changes, existing.spec);
  if (existing !== undefined && observed.holdsApiPort === true) rejectOtherApiPort(request.changes, existing.spec);

  const before = existing === undefined ? specOfCopy(name, spec, request, observed) : existing.spec;
  const onFailure = request.cleansUp === true && existing === undefined ? 'delete' : 'keep';
  return { name, spec, before, record, existing, version, onFailure };
}

/**
 * A record without nodes is ignored: the start failed early, perhaps because of its settings, or the node files were
 * removed. Only containers and virtual machines that were removed are created again with the same settings.
 */
function describesNodes(record: ClusterRecord, { state }: ObservedState): boolean {
  return state !== 'none' || (record.isComplete && !driverTraits[record.spec.driver].isSelfContained);
}

function planName({ action, from }: ClusterRequest, existing: ClusterRecord | undefined): Plan['name'] {
  if (action === 'fork' || action === 'reset') return action;
  if (from !== undefined) return 'restore';
  return existing === undefined ? 'create' : 'start';
}

/** Returns the settings that the nodes of an unfinished creation already depend on. */
function settledSettings(spec: CompleteSpec): ClusterSpec {
  const { controlPlanes, quick, runtime, nodeNetwork, podNetworkCidr, serviceCidr, ipFamily } = spec;
  // A quick cluster stores objects with addresses from its first second.
  return { controlPlanes, quick, runtime, nodeNetwork, ...(quick && { podNetworkCidr, serviceCidr, ipFamily }) };
}

/** `unfinished` is the record of a creation that this command resumes. */
function newRecord(
  unfinished: ClusterRecord | undefined,
  { changes, inherited = {}, profile, source, owner }: ClusterRequest,
  { host, saved, unrecorded = {}, holdsApiPort, build }: ObservedState,
): ClusterRecord {
  const earlier: ClusterSpec = {
    ...(unfinished?.spec ?? unrecorded),
    ...(unfinished?.followsOfflineVariable === true && { offline: undefined }),
    ...(host.freePort !== undefined && { apiPort: undefined }),
  };
  const layers: readonly ClusterSpec[] = [
    inherited,
    earlier,
    changes,
    // The nodes of a saved cluster boot with its version, and are upgraded afterward. Only workers can be added.
    { ...saved, workers: saved && (changes.workers ?? earlier.workers ?? saved.workers) },
    unfinished === undefined ? {} : settledSettings(unfinished.spec),
    { apiPort: holdsApiPort === true ? earlier.apiPort : undefined },
  ];
  const given = layers.reduce<ClusterSpec>(withChanges, {});
  const spec = resolveSpec(given, profile, host, { isRestored: saved !== undefined || source !== undefined });
  return {
    ...unfinished,
    ...(owner !== undefined && { owner }),
    version: recordVersion,
    ...ownRelease,
    build,
    spec,
    isComplete: false,
    followsOfflineVariable: given.offline === undefined && !spec.offline,
    hasAnyPort: (unfinished?.hasAnyPort ?? profile.hasAnyPort ?? false) && changes.apiPort === undefined,
  };
}

function changedRecord(record: ClusterRecord, { changes }: ClusterRequest, observed: ObservedState): ClusterRecord {
  const spec = withChanges(record.spec, {
    ...settingsWith(changes, 'isChangeable'),
    // The version is recorded only once it has changed.
    kubernetesVersion: undefined,
    apiPort: observed.holdsApiPort === true ? undefined : (changes.apiPort ?? observed.host.freePort),
  });
  return {
    ...record,
    spec,
    followsOfflineVariable: record.followsOfflineVariable === true && changes.offline === undefined,
    hasAnyPort: record.hasAnyPort === true && changes.apiPort === undefined,
  };
}

/** The nodes return to those of the saved cluster. Without one, their disks are empty, and get the wanted version. */
function recordAfterReset(record: ClusterRecord, changes: ClusterSpec, { saved }: ObservedState): ClusterRecord {
  const spec = withChanges(record.spec, {
    workers: changes.workers ?? saved?.workers,
    kubernetesVersion: saved?.kubernetesVersion ?? changes.kubernetesVersion,
  });
  return { ...record, spec };
}

/** A restored or forked cluster has the nodes and flags of its origin, but every setting of the host is new to it. */
function specOfCopy(
  name: Plan['name'],
  spec: CompleteSpec,
  { inherited }: ClusterRequest,
  { saved = inherited }: ObservedState,
): CompleteSpec | undefined {
  if (name !== 'restore' && name !== 'fork') return undefined;
  const fixed = specOf((row) => (row.isChangeable ? undefined : spec[row.name]));
  return completeSpec({ ...fixed, workers: saved?.workers, kubernetesVersion: spec.kubernetesVersion });
}

/** Workers can be added and removed, but the control plane is fixed when the cluster is created. */
function rejectOtherNodes({ quick, controlPlanes }: ClusterSpec, present: CompleteSpec): void {
  const orDelete = advice`or delete it with ${coxswain('delete')}`;
  if (quick === true && !present.quick) {
    throw new ClusterError(
      'boot-failed',
      'the existing cluster is not a quick cluster',
      advice`omit ${setting('quick')} to keep using it, ${orDelete}`,
    );
  }
  if (controlPlanes !== undefined && controlPlanes !== present.controlPlanes) {
    const nodes = present.controlPlanes === 1 ? 'node' : 'nodes';
    throw new ClusterError(
      'boot-failed',
      `the existing cluster has ${present.controlPlanes} control-plane ${nodes}, not ${controlPlanes}`,
      advice`omit ${setting('control-planes')} to keep using it, ${orDelete}`,
    );
  }
}

function rejectOtherApiPort({ apiPort }: ClusterSpec, present: CompleteSpec): void {
  if (apiPort === undefined || apiPort === present.apiPort) return;
  throw new ClusterError(
    'port-taken',
    `the API server runs on port ${present.apiPort}, and can move to port ${apiPort} only while the cluster is stopped`,
    advice`run ${coxswain('stop')} first, or omit ${setting('api-port')}`,
  );
}

function rejectFixedSettings(changes: ClusterSpec, present: CompleteSpec): void {
  const fixed = differingSettings(changes, present).find(
    ({ name, isChangeable }) => !isChangeable && name !== 'driver' && hasSetting(present, name),
  );
  if (fixed === undefined) return;
  throw new OptionError(
    advice`${fixed.label}: the existing cluster has another value, which cannot change; omit it, or create another cluster`,
  );
}

/** The cluster keeps its version, unless the saved cluster may have data that needs a later one. */
function versionAfterReset(
  record: ClusterRecord | undefined,
  { changes }: ClusterRequest,
  observed: ObservedState,
): KubernetesVersion {
  if (record === undefined || observed.state === 'none') {
    throw new ClusterError('not-up', 'there is no cluster to reset', advice`run ${coxswain('create')}`);
  }
  const own = record.spec.kubernetesVersion;
  const saved = observed.saved?.kubernetesVersion ?? own;
  return changes.kubernetesVersion ?? (isAtLeast(own, saved) ? own : saved);
}
