/** Keeps a command that loses data from guessing which cluster the user means. */
import { attempt } from '../base/errors.ts';
import { shellArgument } from '../base/shell/quote.ts';
import { ClusterError } from '../cluster-model/contracts/cluster-error.ts';
import { readConnection } from '../host/connection.ts';
import { hasCluster } from '../cluster-model/state/cluster-record.ts';
import type { NamedClusters } from './clusters.ts';
import { contextOfKubeconfigs, type CurrentContext } from './contexts/user-kubeconfig.ts';

interface ChosenCluster {
  /** Undefined for the cluster of a state directory. */
  readonly name: string | undefined;
  readonly stateDirectory: string;
}

function ownContext(stateDirectory: string): CurrentContext | undefined {
  return attempt(() => contextOfKubeconfigs([readConnection(stateDirectory)]));
}

/** Clusters of other users and directories can have the same name or port, but not the same CA. */
function hasOtherAuthority(context: CurrentContext, own: CurrentContext | undefined): boolean {
  return context.authority !== undefined && own?.authority !== undefined && context.authority !== own.authority;
}

/** Throws if the user's kubeconfig leads to another cluster than one that was chosen without being named. */
export function requireIntendedCluster(clusters: NamedClusters, { name, stateDirectory }: ChosenCluster): void {
  const current = clusters.current();
  if (current === undefined || !hasCluster(stateDirectory)) return;
  const { context } = current;
  const own = ownContext(stateDirectory);
  const hasSameAddress =
    name === undefined ? own !== undefined && context.server === own.server : current.name === name;
  if (hasSameAddress && !hasOtherAuthority(context, own)) return;

  const chosen = name === undefined ? `the cluster in ${stateDirectory}` : `the cluster "${name}"`;
  const flag = name === undefined ? `--state-dir=${shellArgument(stateDirectory)}` : `--name=${name}`;
  const otherName = hasSameAddress ? undefined : current.name;
  const other = otherName === undefined ? 'another cluster' : `the cluster "${otherName}"`;
  throw new ClusterError(
    'command-failed',
    `the command would lose data of ${chosen}, but the current context, ${context.name}, leads to ${other}`,
    `select the cluster with ${flag}${otherName === undefined ? '' : ` or --name=${otherName}`}`,
  );
}
