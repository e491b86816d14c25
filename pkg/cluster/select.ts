/**
 * A command takes the cluster that you name, or else that of the current context, or else your only one. A command that
 * loses data never chooses among several, and never against the current context.
 */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { shellArgument } from '../base/shell/quote.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import { hasCluster } from './model/state/cluster-record.ts';
import { kubeconfigOf } from './model/state/layout.ts';
import { currentCluster, type CurrentCluster } from './contexts/current-cluster.ts';
import { kubeconfigFiles } from './contexts/user-kubeconfig.ts';
import {
  clusterTitle,
  defaultName,
  isTemporary,
  type ClusterDirectories,
  type ClusterLocation,
} from './directories.ts';
import { isTemporaryName } from './temporary/temporary-name.ts';

export interface SelectionRequest {
  /** The name or the path on the command line. */
  readonly cluster?: string | undefined;
  readonly losesData?: boolean | undefined;
  /** The name to use instead of the only cluster. A cleanup script's bare `delete` must not delete the user's own. */
  readonly impliedName?: string | undefined;
}

export interface Selection extends ClusterLocation {
  /** Whether the user may have had another cluster in mind. */
  readonly hasAlternative: boolean;
}

export function environmentCluster({ env }: ClusterDirectories): string | undefined {
  return env['COXSWAIN_CLUSTER'] || undefined;
}

/** The commands that a test runs after its cluster has ended must not fall back to another cluster. */
function deletedTemporaryCluster(directories: ClusterDirectories): ClusterLocation | undefined {
  const [file = '', ...others] = kubeconfigFiles(directories.env);
  const directory = path.dirname(file);
  const isOwnFile =
    others.length === 0 && file === kubeconfigOf(directory) && isTemporaryName(path.basename(directory));
  return isOwnFile && !existsSync(file) ? directories.locate(directory) : undefined;
}

/** A test run in another terminal must not change which cluster a command takes. */
function permanentClusters(directories: ClusterDirectories): readonly ClusterLocation[] {
  return directories.locations().filter((location) => !isTemporary(location));
}

function flagFor({ name, stateDirectory }: ClusterLocation): string {
  return name === undefined ? `--state-dir=${shellArgument(stateDirectory)}` : `--name=${name}`;
}

function ambiguityError(problem: string, candidates: readonly ClusterLocation[]): ClusterError {
  const flags = [...new Set(candidates.map(flagFor))];
  return new ClusterError('command-failed', problem, `select the cluster with ${flags.join(' or ')}`);
}

/** The cluster of a clone gives way to a named one, unless nothing else shows which of them the user means. */
function onlyCluster(
  clusters: readonly ClusterLocation[],
  current: CurrentCluster | undefined,
  losesData: boolean,
): ClusterLocation | undefined {
  const named = clusters.filter(({ name }) => name !== undefined);
  const countsClone = named.length === 0 || (losesData && current === undefined);
  const [only = current?.location, ...others] = countsClone ? clusters : named;
  if (others.length === 0) return only;
  const problem = losesData
    ? 'the command loses data, so it does not choose among your clusters'
    : 'you have several clusters, and the current context leads to none of them';
  throw ambiguityError(problem, clusters);
}

function requireAgreement(chosen: ClusterLocation, current: CurrentCluster | undefined): void {
  if (current === undefined || !hasCluster(chosen.stateDirectory)) return;
  const { contextName, location } = current;
  if (location?.stateDirectory === chosen.stateDirectory) return;
  const other = location === undefined ? 'another cluster' : clusterTitle(location);
  throw ambiguityError(
    `the command would lose data of ${clusterTitle(chosen)}, but the current context, ${contextName}, leads to ${other}`,
    location === undefined ? [chosen] : [chosen, location],
  );
}

/** Returns the cluster that a command applies to, which need not exist. Throws if that would be a guess. */
export function selectCluster(directories: ClusterDirectories, request: SelectionRequest = {}): Selection {
  const { cluster = environmentCluster(directories), losesData = false, impliedName } = request;
  const named = cluster === undefined ? deletedTemporaryCluster(directories) : directories.locate(cluster);
  if (named !== undefined) return { ...named, hasAlternative: false };

  const current = currentCluster(directories);
  // Only the process that owns a temporary cluster hands out its kubeconfig, so that is as good as its name.
  if (current?.location !== undefined && isTemporary(current.location)) {
    return { ...current.location, hasAlternative: false };
  }

  const clusters = permanentClusters(directories);
  const ofContext = losesData ? undefined : current?.location;
  const chosen =
    impliedName === undefined
      ? (ofContext ?? onlyCluster(clusters, current, losesData) ?? directories.locate(defaultName))
      : directories.locate(impliedName);
  if (losesData) requireAgreement(chosen, current);
  const hasSeveral = clusters.filter(({ name }) => name !== undefined).length > 1;
  const isElsewhere = current !== undefined && current.location === undefined;
  return { ...chosen, hasAlternative: hasCluster(chosen.stateDirectory) && (hasSeveral || isElsewhere) };
}
