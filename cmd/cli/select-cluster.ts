/** Translates the words that name a cluster. pkg/cluster/select.ts has the rule. */
import path from 'node:path';
import { OptionError } from '../../pkg/base/option-error.ts';
import { type DriverName, driverNames } from '../../pkg/cluster/model/contracts/driver-features.ts';
import type { LocalCluster } from '../../pkg/cluster/cluster.ts';
import type { Clusters } from '../../pkg/cluster/clusters.ts';
import { clusterTitle, isPath, type ClusterLocation } from '../../pkg/cluster/directories.ts';
import type { ClusterHost } from '../../pkg/cluster/drivers/backend.ts';
import { selectCluster as select } from '../../pkg/cluster/select.ts';
import type { CommandLine } from './command-line.ts';
import type { Session } from './session.ts';
import { hasCluster } from '../../pkg/cluster/model/state/cluster-record.ts';

export interface Selected extends ClusterLocation {
  readonly cluster: LocalCluster;
  readonly clusters: Clusters;
  readonly host: ClusterHost;
  /** The driver of a directory that does not record it. */
  readonly driver: DriverName | undefined;
}

/** A mistyped name must not become a directory. */
export function requireNameOrCluster(word: string | undefined): void {
  if (word === undefined || !isPath(word) || hasCluster(word)) return;
  throw new OptionError(`"${word}" is not a valid cluster name, nor the directory of a cluster; see --state-dir`);
}

/** Returns the name or the path that the argument, --name or --state-dir gives. */
export function givenCluster(line: CommandLine, argument: string | undefined): string | undefined {
  const name = line.text('name');
  const directory = line.text('state-dir');
  if (name !== undefined && argument !== undefined && name !== argument) {
    throw new OptionError(`--name=${name} and the argument "${argument}" name different clusters`);
  }
  requireNameOrCluster(name ?? argument);
  if (directory === undefined) return name ?? argument;
  if ((name ?? argument) !== undefined) {
    throw new OptionError('--state-dir: select the cluster either by name or by directory');
  }
  return path.resolve(directory);
}

/** Returns the value of the hidden flag --driver, which goes with --state-dir. */
export function givenDriver(line: CommandLine): DriverName | undefined {
  if (line.text('driver') !== undefined && line.text('state-dir') === undefined)
    throw new OptionError('--driver: the driver of an existing cluster cannot be changed');
  return line.choice('driver', driverNames);
}

/** Whether an argument that can also be a file means a cluster. */
export function namesCluster(clusters: Clusters, argument: string): boolean {
  return isPath(argument) ? hasCluster(argument) : clusters.names().includes(argument);
}

/**
 * Returns the cluster that a command applies to. If it had to choose among several, it says which one on the standard
 * error, unless `isQuiet` is set.
 */
export function selectCluster(
  line: CommandLine,
  session: Session,
  argument?: string,
  { isQuiet = false, losesData = false } = {},
): Selected {
  const clusters = session.clusters();
  const { hasAlternative, ...location } = select(clusters, { cluster: givenCluster(line, argument), losesData });
  const driver = givenDriver(line);
  const cluster = clusters.open(location.stateDirectory, driver);
  session.select(location);
  if (hasAlternative && !isQuiet) process.stderr.write(`Using ${clusterTitle(location)}\n`);
  return { ...location, cluster, clusters, host: clusters.host, driver };
}
