import path from 'node:path';
import { OptionError } from '../../pkg/base/option-error.ts';
import { nearestStateDirectory } from '../../pkg/cluster/home-directories.ts';
import { requireIntendedCluster } from '../../pkg/cluster/select.ts';
import { LocalCluster } from '../../pkg/cluster/cluster.ts';
import { defaultName, NamedClusters } from '../../pkg/cluster/clusters.ts';
import { withSource } from '../../pkg/cluster-model/settings/spec-values.ts';
import type { CommandLine } from './command-line.ts';
import type { Session } from './session.ts';
import { parseDriver } from '../../pkg/cluster-model/contracts/driver-features.ts';
import type { ClusterHost } from '../../pkg/cluster/drivers/backend.ts';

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

/** Returns the words by which messages name a cluster. */
export function clusterTitle({ name, cluster }: Pick<Selected, 'name' | 'cluster'>): string {
  return name === undefined ? `the cluster in ${cluster.stateDirectory}` : `the cluster "${name}"`;
}

/** How a command chooses its cluster if the user has not. */
interface ImplicitRule {
  /** Whether it takes the cluster in .coxswain if the user has no named one. */
  readonly usesDirectory: boolean;
  readonly name: (clusters: NamedClusters) => string;
}

function onlyOrDefaultName(clusters: NamedClusters): string {
  const [name = defaultName, ...others] = clusters.permanentNames();
  return others.length === 0 && !clusters.names().includes(defaultName) ? name : defaultName;
}

/** These commands lose data, so they never follow the current context: any tool may have changed it. */
const destructiveRules = {
  reset: { usesDirectory: false, name: () => defaultName },
  checkpoint: { usesDirectory: true, name: onlyOrDefaultName },
  rollback: { usesDirectory: true, name: onlyOrDefaultName },
} satisfies Record<string, ImplicitRule>;

function isImplicit(line: CommandLine, session: Session, argument: string | undefined): boolean {
  return (session.directory ?? line.text('state-dir') ?? givenName(line, argument) ?? environmentName()) === undefined;
}

function select(line: CommandLine, session: Session, argument: string | undefined, rule: ImplicitRule): Selected {
  const host = session.host();
  const clusters = new NamedClusters(host);
  if (session.directory !== undefined) return { name: undefined, cluster: session.directory.cluster, clusters, host };
  const explicitName = givenName(line, argument);
  const driverName = line.text('driver');
  const usesNearest =
    rule.usesDirectory && isImplicit(line, session, argument) && clusters.permanentNames().length === 0;
  const nearest = usesNearest ? nearestStateDirectory() : undefined;
  const hasCluster = nearest !== undefined && new LocalCluster(nearest, host).creation !== 'none';
  const directory = line.text('state-dir') ?? (hasCluster ? nearest : undefined);
  if (directory !== undefined) {
    if (explicitName !== undefined) {
      throw new OptionError('--state-dir: select the cluster either by name or by directory');
    }
    session.selector = { stateDirectory: directory };
    const driver = driverName === undefined ? undefined : withSource('--driver', () => parseDriver(driverName));
    return { name: undefined, cluster: new LocalCluster(path.resolve(directory), host, { driver }), clusters, host };
  }
  if (driverName !== undefined) throw new OptionError('--driver: the driver of an existing cluster cannot be changed');
  const name = explicitName ?? environmentName() ?? rule.name(clusters);
  const cluster = clusters.get(name);
  session.selector = { name };
  return { name, cluster, clusters, host };
}

/**
 * Returns the existing cluster that a command applies to. If it had to choose among several, it says which one on the
 * standard error, unless `isQuiet` is set. With `losesData`, it throws unless that choice agrees with the kubeconfig.
 */
export function selectCluster(
  line: CommandLine,
  session: Session,
  argument?: string,
  { needsName = false, isQuiet = false, losesData = false } = {},
): Selected {
  const rule: ImplicitRule = { usesDirectory: !needsName, name: (clusters) => clusters.impliedName() };
  const selected = select(line, session, argument, rule);
  if (losesData && isImplicit(line, session, argument)) requireIntended(selected);
  if (!isQuiet && isImplicit(line, session, argument) && hasAlternative(selected)) {
    process.stderr.write(`Using ${clusterTitle(selected)}\n`);
  }
  return selected;
}

function requireIntended({ name, cluster, clusters }: Selected): void {
  requireIntendedCluster(clusters, { name, stateDirectory: cluster.stateDirectory });
}

function hasAlternative({ name, clusters }: Selected): boolean {
  if (name === undefined) return false;
  const current = clusters.current();
  return clusters.permanentNames().length > 1 || (current !== undefined && current.name !== name);
}

/** Like `selectCluster`, for a command that discards the state of a cluster. */
export function selectToDiscard(line: CommandLine, session: Session, command: keyof typeof destructiveRules): Selected {
  const [argument] = line.args;
  const selected = select(line, session, argument, destructiveRules[command]);
  if (isImplicit(line, session, argument)) requireIntended(selected);
  return selected;
}
