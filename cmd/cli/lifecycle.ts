/** Commands that create, change and delete clusters. */
import path from 'node:path';
import { OptionError } from '../../pkg/base/option-error.ts';
import { parseKubernetesVersion } from '../../pkg/base/parse-kubernetes-version.ts';
import { shellArgument } from '../../pkg/cluster/named/fix-commands.ts';
import { readRecord } from '../../pkg/cluster/lifecycle/cluster-record.ts';
import { checkRestorable, checkSpec } from '../../pkg/cluster/settings/cluster-spec.ts';
import { readConfigFile } from '../../pkg/cluster/settings/config-file.ts';
import { chooseDriver } from '../../pkg/cluster/lifecycle/drivers.ts';
import { entryNames } from '../../pkg/cluster/named/kubeconfig-text.ts';
import type { RunningCluster } from '../../pkg/cluster/lifecycle/local-cluster.ts';
import { defaultName, NamedClusters, type CreateOptions } from '../../pkg/cluster/named/named-clusters.ts';
import { hostPathOf } from '../../pkg/cluster/settings/spec-values.ts';
import { findExecutable } from '../../pkg/cluster/host/find-executable.ts';
import { ClusterError } from '../../pkg/cluster/contracts/cluster-error.ts';
import { readManifest } from '../../pkg/cluster/snapshot/open-cluster.ts';
import type { CommandLine } from './command-line.ts';
import { deleteUnfinished, onInterruption } from './interruption.ts';
import { reportDriver, reportNotices, saveAndReport, stopAndReport } from './reports.ts';
import { environmentName, givenName, selectCluster } from './select-cluster.ts';
import type { Session } from './session.ts';
import { specOfFlags } from './spec-of-flags.ts';

const pathFlag = (line: CommandLine, flag: string): string | undefined => {
  const text = line.text(flag);
  return text === undefined ? undefined : hostPathOf(text, process.cwd());
};

const forceOf = (line: CommandLine): { readonly force: boolean } => ({ force: line.boolean('force') === true });

function reportRunning(session: Session, name: string | undefined, running: RunningCluster): void {
  const { driver, progress } = running.options;
  reportNotices(session, running);
  session.print(
    `The cluster${name === undefined ? '' : ` "${name}"`} is ready (${progress.totalSeconds.toFixed(1)} s).`,
  );
  if (driver.pageAddress !== undefined) session.print(`Dashboard: ${driver.pageAddress}`);
}

/** Creates a cluster, and deletes it if the user interrupts the creation. */
async function creating(
  session: Session,
  clusters: NamedClusters,
  name: string,
  options: CreateOptions,
  work: (options: CreateOptions) => Promise<RunningCluster>,
): Promise<void> {
  let release = (): void => undefined;
  const onBegin = (): void => {
    session.selector = { name };
    release = onInterruption(() => {
      // Only the kubeconfig is left to write.
      if (readRecord(clusters.directoryOf(name))?.isComplete === true) return 'ignore';
      const outcome = options.retain === true ? 'keeping' : 'deleting';
      process.stderr.write(`\nInterrupted; ${outcome} the incomplete cluster "${name}"\n`);
      if (options.retain !== true) deleteUnfinished(name);
      return undefined;
    });
  };
  reportRunning(session, name, await work({ ...options, onBegin }).finally(() => release()));
  const file = options.kubeconfig === undefined ? '' : ` --kubeconfig=${shellArgument(options.kubeconfig)}`;
  const kubectl =
    (findExecutable('kubectl') ?? findExecutable('kubectl.exe')) === undefined ? 'coxswain kubectl' : 'kubectl';
  session.print(`The current context is ${entryNames(name).context}. Try: ${kubectl}${file} get nodes`);
}

export async function create(line: CommandLine, session: Session): Promise<void> {
  const file = line.text('config');
  const config =
    file === undefined ? undefined : readConfigFile(file, { hasSnapshot: line.text('from') !== undefined });
  for (const warning of config?.warnings ?? []) session.warn(warning);
  const requested = specOfFlags(line, process.cwd(), config?.spec);
  const from = pathFlag(line, 'from') ?? config?.from;
  const name = givenName(line, line.args[0]) ?? config?.name ?? environmentName() ?? defaultName;
  checkSpec(requested);
  if (from !== undefined) checkRestorable(requested);
  if (requested.featureGates !== undefined || requested.extraArgs !== undefined) {
    // Loaded on demand: it imports the option tables of all components.
    const { checkComponents } = await import('./check-components.ts');
    for (const warning of checkComponents(requested)) session.warn(warning);
  }
  const clusters = new NamedClusters(session.host());
  clusters.checkFree(name);
  if (from !== undefined) await readManifest(from);
  const choice = await chooseDriver({ ...requested, from });
  session.print(`Creating the cluster "${name}"`);
  reportDriver(session, choice);
  const kubeconfig = pathFlag(line, 'kubeconfig') ?? config?.kubeconfig;
  await creating(session, clusters, name, { from, kubeconfig, retain: line.boolean('retain') === true }, (options) =>
    clusters.create(name, { ...requested, driver: choice.driver }, options),
  );
}

export async function fork(line: CommandLine, session: Session): Promise<void> {
  const target = line.args.at(-1);
  if (target === undefined) throw new OptionError('specify a name for the copy, for example "coxswain fork second"');
  const { cluster, clusters } = selectCluster(line, session, line.args.at(-2));
  const port = line.integer('api-port');
  checkSpec({ apiPort: port });
  const given = { kubeconfig: pathFlag(line, 'kubeconfig'), retain: line.boolean('retain') === true };
  await creating(session, clusters, target, given, (options) => clusters.fork(cluster, target, port, options));
}

export async function start(line: CommandLine, session: Session): Promise<void> {
  const changes = { ...specOfFlags(line, process.cwd()), driver: undefined };
  const { name, cluster, clusters } = selectCluster(line, session, line.args[0]);
  if (name === undefined && cluster.record === undefined && line.text('driver') === undefined)
    throw new ClusterError('not-up', `there is no cluster in ${cluster.stateDirectory}`, 'run "coxswain create"');
  reportRunning(session, name, await (name === undefined ? cluster.start({}, changes) : clusters.start(name, changes)));
}

export async function reset(line: CommandLine, session: Session): Promise<void> {
  const { name, cluster, clusters } = selectCluster(line, session, line.args[0], { losesData: true });
  const force = forceOf(line);
  reportRunning(session, name, await (name === undefined ? cluster.reset(force) : clusters.reset(name, force)));
}

export async function stop(line: CommandLine, session: Session): Promise<void> {
  await stopAndReport(session, selectCluster(line, session, line.args[0]).cluster, forceOf(line));
}

export async function upgrade(line: CommandLine, session: Session): Promise<void> {
  const version = parseKubernetesVersion('--kubernetes-version', line.text('kubernetes-version'));
  const { cluster, host } = selectCluster(line, session, line.args[0]);
  await cluster.upgrade(version);
  const seconds = host.progress.totalSeconds.toFixed(1);
  session.print(
    version === undefined
      ? `Upgraded the cluster (${seconds} s).`
      : `The cluster runs Kubernetes ${version} (${seconds} s).`,
  );
}

export async function save(line: CommandLine, session: Session): Promise<void> {
  const file = line.args.at(-1);
  if (file === undefined) throw new OptionError('specify a file, for example "coxswain save cluster.tar"');
  await saveAndReport(session, selectCluster(line, session, line.args.at(-2)).cluster, file);
  session.write(`To restore it on any host, run "coxswain create NAME --from ${shellArgument(file)}".\n`);
}

export async function deleteClusters(line: CommandLine, session: Session): Promise<void> {
  const flag = line.text('name');
  const named = [...new Set([...line.args, ...(flag === undefined ? [] : [flag])])];
  const isAll = line.boolean('all') === true;
  if (isAll && (named.length > 0 || line.text('state-dir') !== undefined))
    throw new OptionError('--all cannot be combined with a cluster name or --state-dir');
  if (line.text('state-dir') !== undefined) return selectCluster(line, session, named[0]).cluster.delete(forceOf(line));
  const clusters = new NamedClusters(session.host());
  const names = isAll
    ? clusters.names({ leftovers: true })
    : named.length > 0
      ? named
      : [environmentName() ?? defaultName];
  // An invalid name fails before anything is deleted.
  for (const name of names) clusters.directoryOf(name);
  const kubeconfig = line.text('kubeconfig');
  for (const name of names)
    await session.reporting(async () => {
      session.selector = { name };
      const existed = await clusters.delete(
        name,
        kubeconfig === undefined ? undefined : path.resolve(kubeconfig),
        forceOf(line),
      );
      const others = clusters.names().length === 0 ? '' : ` Your clusters: ${clusters.names().join(', ')}`;
      if (existed) session.print(`Deleted the cluster "${name}".`);
      else if (!isAll) session.print(`There is no cluster named "${name}".${others}`);
    });
}
