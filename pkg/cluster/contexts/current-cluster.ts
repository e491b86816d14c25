/** Finds the cluster to which the user's current context leads. */
import path from 'node:path';
import { hasCluster } from '../model/state/cluster-record.ts';
import { readableRecord, type ClusterDirectories, type ClusterLocation } from '../directories.ts';
import { contextNames, recordedServer } from './cluster-context.ts';
import { entryNames } from './kubeconfig-text.ts';
import { currentContext, type CurrentContext, kubeconfigFiles, ownContext } from './user-kubeconfig.ts';
import { isSameDirectory } from '../host/proc.ts';

export interface CurrentCluster {
  readonly contextName: string;
  /** Undefined if the context leads to none of the user's clusters. */
  readonly location: ClusterLocation | undefined;
}

/** Clusters of other users and directories can have the same name or port, but not the same CA. */
function hasOtherAuthority(context: CurrentContext, location: ClusterLocation): boolean {
  const own = context.authority === undefined ? undefined : ownContext(location.stateDirectory)?.authority;
  return own !== undefined && own !== context.authority;
}

/** The kubeconfig in a state directory reveals its cluster, wherever that is. It comes first: ports are reused. */
function candidates(directories: ClusterDirectories): readonly ClusterLocation[] {
  const known = directories.locations();
  const ofFiles = kubeconfigFiles(directories.env)
    .map((file) => path.dirname(file))
    .filter(hasCluster)
    .map(
      (directory) =>
        known.find((each) => isSameDirectory(each.stateDirectory, directory)) ?? directories.locate(directory),
    );
  return [...ofFiles, ...known];
}

/** Returns undefined if there is no current context. The user may have renamed the context or its entries. */
export function currentCluster(directories: ClusterDirectories): CurrentCluster | undefined {
  const context = currentContext(directories.env);
  if (context === undefined) return undefined;
  const hasEntry = (location: ClusterLocation): boolean => context.cluster === contextNames(location).cluster;
  const hasServer = (location: ClusterLocation): boolean =>
    context.server !== undefined &&
    context.server === (recordedServer(readableRecord(location)) ?? ownContext(location.stateDirectory)?.server);
  const hasContext = (location: ClusterLocation): boolean =>
    context.name === contextNames(location).context ||
    (location.name !== undefined && context.name === entryNames(location.name).context);
  const clusters = candidates(directories);
  const matches = [hasEntry, hasServer, hasContext].flatMap((isMatch) => clusters.filter(isMatch));
  return { contextName: context.name, location: matches.find((location) => !hasOtherAuthority(context, location)) };
}
