import path from 'node:path';
import { OptionError } from '../../pkg/base/option-error.ts';
import { nearestStateDirectory } from '../../pkg/cluster/named/home-directories.ts';
import { LocalCluster } from '../../pkg/cluster/lifecycle/local-cluster.ts';
import { defaultName, NamedClusters } from '../../pkg/cluster/named/named-clusters.ts';
import { withSource } from '../../pkg/cluster/settings/spec-values.ts';
import type { CommandLine } from './command-line.ts';
import type { Session } from './session.ts';
import { parseDriver } from '../../pkg/cluster/contracts/driver-features.ts';
import type { ClusterHost } from '../../pkg/cluster/backends/backend.ts';

export interface Selected {
  /** Undefined for a cluster that was selected by its state directory. */
  readonly name: string | undefined;
  readonly cluster: LocalCluster;
  readonly clusters: NamedClusters;
  readonly host: ClusterHost;
}

/** Returns the cluster name from the argument or from --name. */
export function givenName(line: CommandLine, argument: string | undefined): string | undefined {
  const flag = line.text('name');
  if (flag !== undefined && argument !== undefined && flag !== argument)
    throw new OptionError(`--name=${flag} and the argument "${argument}" name different clusters`);
  return flag ?? argument;
}

export function environmentName(): string | undefined {
  const name = process.env['COXSWAIN_CLUSTER'];
  return name === '' ? undefined : name;
}

/**
 * Returns the existing cluster that a command applies to. If the user has no named clusters, it falls back to the one
 * in .coxswain. Destructive commands never fall back, and ignore the current context: any tool may have changed it.
 */
export function selectCluster(
  line: CommandLine,
  session: Session,
  argument?: string,
  { losesData = false, needsName = false } = {},
): Selected {
  const host = session.host();
  const clusters = new NamedClusters(host);
  if (session.directory !== undefined) return { name: undefined, cluster: session.directory.cluster, clusters, host };
  const [given, driverName] = [givenName(line, argument), line.text('driver')];
  const mayGuess =
    !losesData && !needsName && (given ?? environmentName()) === undefined && clusters.permanentNames().length === 0;
  const nearest = mayGuess ? nearestStateDirectory() : undefined;
  const hasCluster = nearest !== undefined && new LocalCluster(nearest, host).creation !== 'none';
  const directory = line.text('state-dir') ?? (hasCluster ? nearest : undefined);
  if (directory !== undefined) {
    if (given !== undefined) throw new OptionError('--state-dir: select the cluster either by name or by directory');
    session.selector = { stateDirectory: directory };
    const driver = driverName === undefined ? undefined : withSource('--driver', () => parseDriver(driverName));
    return { name: undefined, cluster: new LocalCluster(path.resolve(directory), host, { driver }), clusters, host };
  }
  if (driverName !== undefined) throw new OptionError('--driver: the driver of an existing cluster cannot be changed');
  const name = given ?? environmentName() ?? (losesData ? defaultName : clusters.impliedName());
  const cluster = clusters.get(name);
  // Without its name, a suggested command could select another cluster than "default".
  session.selector = { name, isAmbiguous: name !== clusters.impliedName() };
  return { name, cluster, clusters, host };
}
