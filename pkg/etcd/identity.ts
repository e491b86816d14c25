import type { ChannelCredentials } from '@grpc/grpc-js';
import { must } from '../base/assert.ts';
import { OptionError } from '../base/options.ts';
import { requireOwnEntry } from './cluster-config.ts';
import type { MemberConfig } from './config.ts';
import { fetchRemoteCluster } from './peer/remote-cluster.ts';
import { assertLogMatchesMarker, removedMarker } from './server/bootstrap-marker.ts';
import { identityInLog } from './server/bootstrap.ts';
import { RemovedError } from './server/removal.ts';
import {
  identifyInCluster,
  JoinError,
  rejectEmptyBootstrap,
  rejectLostData,
  rejectSecondBootstrap,
  rejectUncertain,
  type RemoteCluster,
} from './server/join.ts';
import { computeMemberId, initialMembersOf, type InitialMembers, type Member } from './snapshot/membership.ts';
import { importFromSiblings, recordImport, takeOverDirectory, type ImportOptions } from './origin/import-data.ts';

/** How long an initial member looks for a running cluster that already has it. */
const bootstrapLookupMs = 1000;
const joinLookupMs = 5000;

/** The member id and the cluster of this process. */
export interface MemberIdentity {
  readonly memberId: bigint;
  readonly initialMembers: InitialMembers;
  /** For a joining member: the other members, until its log contains them. */
  readonly knownMembers: readonly Member[];
}

export interface IdentityOptions extends ImportOptions {
  readonly credentialsFor: (url: string) => ChannelCredentials;
}

/**
 * Determines the identity. An existing log defines it, and the flags for bootstrapping and joining are ignored.
 * Otherwise the flags define it, checked against the running members: they must not know an initial member yet, and
 * must know one that joins. Restored data may be moved into the directory of an initial member.
 */
export async function resolveIdentity(options: IdentityOptions): Promise<MemberIdentity> {
  const { config, files } = options;
  const { cluster, dataDirectory, walDirectory } = config;
  const marker = removedMarker(dataDirectory);
  if (files.exists(marker) && !cluster.forceNewCluster)
    throw new RemovedError(
      `the member has been permanently removed from the cluster (as ${marker} records); add a new member and start it with a new --data-dir`,
    );
  await takeOverDirectory(options);
  const initialMembers = initialMembersOf(cluster.initialCluster, cluster.token);
  const known = identityInLog(files, walDirectory);
  assertLogMatchesMarker(files, dataDirectory, walDirectory, known);
  if (known !== undefined) {
    await recordImport(options, known);
    // A member that joined later is not an initial member, even if the cluster was bootstrapped with these flags.
    const isInitial =
      initialMembers.clusterId === known.clusterId && initialMembers.members.some(({ id }) => id === known.memberId);
    return {
      memberId: known.memberId,
      initialMembers: isInitial ? initialMembers : { clusterId: known.clusterId, members: [] },
      knownMembers: [],
    };
  }
  if (cluster.forceNewCluster)
    throw new OptionError(`--force-new-cluster requires existing data, but ${dataDirectory} has none`);
  requireOwnEntry(cluster, config.name);
  return cluster.initialState === 'existing' ? join(options) : bootstrap(options, initialMembers);
}

function urlsOfOthers({ cluster, name }: MemberConfig): string[] {
  return [...cluster.initialCluster].flatMap(([other, urls]) => (other === name ? [] : urls));
}

/** Returns undefined if no member that is in contact with a majority responds. */
async function request(
  { config, credentialsFor, clock }: IdentityOptions,
  responseMaxMs: number,
  isAgreed = false,
): Promise<RemoteCluster | undefined> {
  const urls = urlsOfOthers(config);
  if (urls.length === 0) return undefined;
  try {
    return await fetchRemoteCluster({ urls, credentialsFor, clock, responseMaxMs, isAgreed });
  } catch (cause) {
    if (cause instanceof JoinError) return undefined;
    throw cause;
  }
}

async function join(options: IdentityOptions): Promise<MemberIdentity> {
  const { config, credentialsFor, clock, logger } = options;
  const urls = urlsOfOthers(config);
  if (urls.length === 0)
    throw new JoinError(
      'unreachable',
      '--initial-cluster-state=existing requires the other members in --initial-cluster; "member add" prints the value',
    );
  const first = await fetchRemoteCluster({ urls, credentialsFor, clock, responseMaxMs: joinLookupMs });
  // The first member of a cluster has no quorum without the second, but it has every acknowledged write.
  const remote = first.members.length <= 2 ? first : await request(options, joinLookupMs, true);
  const self = identifyInCluster(config.name, config.cluster.initialCluster, remote ?? first);
  if (self.clientUrls.length > 0) rejectLostData(self.id);
  if (remote === undefined) rejectUncertain(self.id);
  logger.info(
    { member: self.id.toString(16), cluster: remote.clusterId.toString(16), learner: self.isLearner },
    'joining an existing cluster',
  );
  return {
    memberId: self.id,
    initialMembers: { clusterId: remote.clusterId, members: [] },
    knownMembers: remote.members.filter((member) => member.id !== self.id),
  };
}

async function bootstrap(options: IdentityOptions, initialMembers: InitialMembers): Promise<MemberIdentity> {
  const { config } = options;
  const own = must(config.cluster.initialCluster.get(config.name), 'the flags name this member');
  const memberId = computeMemberId(own, config.cluster.token);
  // Normally no other member runs yet when a cluster starts.
  const remote = await request(options, bootstrapLookupMs);
  if (remote !== undefined) {
    rejectSecondBootstrap(memberId, remote, initialMembers.clusterId);
    await rejectUnlessNew(options, memberId, remote, initialMembers.clusterId);
  }
  if (!(await importFromSiblings(options, memberId, initialMembers)) && remote !== undefined)
    rejectEmptyBootstrap(remote, initialMembers.clusterId);
  return { memberId, initialMembers, knownMembers: [] };
}

/** If members have published their names, the cluster has already run. Only a quorum knows all such members. */
async function rejectUnlessNew(
  options: IdentityOptions,
  memberId: bigint,
  remote: RemoteCluster,
  clusterId: bigint,
): Promise<void> {
  if (remote.clusterId !== clusterId || remote.members.every((member) => member.clientUrls.length === 0)) return;
  const agreed = await request(options, joinLookupMs, true);
  if (agreed === undefined) rejectUncertain(memberId);
  rejectSecondBootstrap(memberId, agreed, clusterId);
}
