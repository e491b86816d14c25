/** Commands that create, change and delete clusters. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { aboutCluster, advice, coxswain } from '../../pkg/base/advice.ts';
import { must } from '../../pkg/base/assert.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { shellArgument } from '../../pkg/base/shell/quote.ts';
import { WorkloadsNotReadyError } from '../../pkg/cluster/readiness/wait-for-pods.ts';
import { ClusterError } from '../../pkg/cluster-model/contracts/cluster-error.ts';
import { findExecutable } from '../../pkg/host/find-executable.ts';
import { freePort } from '../../pkg/host/free-port.ts';
import { keepingOutOfGit } from '../../pkg/host/git-ignore.ts';
import { LocalCluster, type RunningCluster } from '../../pkg/cluster/cluster.ts';
import { requireIntendedCluster } from '../../pkg/cluster/select.ts';
import { defaultName, NamedClusters, type CreateOptions } from '../../pkg/cluster/clusters.ts';
import { dashboardLine } from '../../pkg/cluster/operations/print-status.ts';
import {
  checkSpec,
  withChanges,
  type ClusterConfig,
  ignoredSettings,
} from '../../pkg/cluster-model/settings/cluster-spec.ts';
import { readConfigFile } from '../../pkg/cluster-model/settings/config-file.ts';
import { hostPathOf } from '../../pkg/cluster-model/settings/spec-values.ts';
import { readManifest } from '../../pkg/cluster/saved/open-cluster.ts';
import { tunnelWarning, updateTunnel } from '../../pkg/host-network/tunnel/tunnel.ts';
import type { CommandLine } from './command-line.ts';
import { onInterruption } from './interruption.ts';
import { giveKubeconfigToUser, giveToUser, reportDriver, reportPrivilegedPorts } from './reports.ts';
import { clusterTitle, environmentName, givenName, selectCluster, selectToDiscard } from './select-cluster.ts';
import type { Session } from './session.ts';
import { splitLoopbackChange } from './loopback-flags.ts';
import { specOfFlags } from './spec-of-flags.ts';
import { chooseDriver } from '../../pkg/cluster/drivers/drivers.ts';
import { discardSave } from '../../pkg/cluster/drivers/namespaces/backend/snapshots.ts';
import { withMountedDirectories } from '../../pkg/host/host-paths.ts';
import { sandboxOf } from '../../pkg/cluster-model/state/layout.ts';
import { profiles, type Profile } from '../../pkg/cluster-model/settings/profiles.ts';

const pathFlag = (line: CommandLine, flag: string): string | undefined => {
  const text = line.text(flag);
  return text === undefined ? undefined : hostPathOf(text, process.cwd());
};

const forceOf = (line: CommandLine): { readonly force: boolean } => ({ force: line.boolean('force') === true });

/** "coxswain delete cluster" means the default cluster, as it does for kind. */
export function rejectReserved(name: string): void {
  if (/^clusters?$/.test(name)) throw new OptionError(`"${name}" is reserved; choose another cluster name`);
}

/** Starts a cluster with `start`, which Ctrl+C interrupts, and reports it. */
async function starting(
  session: Session,
  name: string | undefined,
  start: () => Promise<RunningCluster>,
  whenRunning?: (running: RunningCluster) => Promise<void> | void,
): Promise<void> {
  const running = await session.interruptibly(start).catch((err: unknown) => {
    const directory = session.directory?.cluster.stateDirectory;
    if (err instanceof WorkloadsNotReadyError && directory !== undefined) giveKubeconfigToUser(directory);
    throw err;
  });
  session.reports.running(session, running, name);
  const tunnelProblem = tunnelWarning(await updateTunnel(running.stateDirectory));
  if (tunnelProblem !== undefined) session.warn(tunnelProblem);
  await whenRunning?.(running);
  session.print(dashboardLine(running.dashboardUrl, session.isPrivate));
  await reportPrivilegedPorts(running);
}

/** Creates a named cluster with `create`, and says how to use it. */
async function creating(
  line: CommandLine,
  session: Session,
  { name, from, kubeconfig }: Pick<ClusterConfig, 'from' | 'kubeconfig'> & { readonly name: string },
  create: (options: CreateOptions) => Promise<RunningCluster>,
): Promise<void> {
  const onBegin = (): void => void (session.selector = { name });
  const options = { from, kubeconfig, retain: line.boolean('retain') === true, onBegin };
  const file = kubeconfig === undefined ? '' : ` --kubeconfig=${shellArgument(kubeconfig)}`;
  const kubectl =
    (findExecutable('kubectl') ?? findExecutable('kubectl.exe')) === undefined ? 'coxswain kubectl' : 'kubectl';
  const printContext = (): void =>
    session.print(
      `The current context is ${new NamedClusters(session.host()).entryNames(name).context}. Try: ${kubectl}${file} get nodes`,
    );
  await starting(session, name, () => create(options), printContext);
}

/** Merges the flags into the config file, and checks the result. */
export function readRequest(line: CommandLine, session: Session): Promise<ClusterConfig> {
  const [file, from] = [line.text('config'), pathFlag(line, 'from')];
  const options = { hasSnapshot: from !== undefined, hasVersion: line.text('kubernetes-version') !== undefined };
  const config = file === undefined ? undefined : readConfigFile(file, options);
  const spec = specOfFlags(line, process.cwd(), config?.spec);
  const kubeconfig = pathFlag(line, 'kubeconfig') ?? config?.kubeconfig;
  return checkRequest({ warnings: [], ...config, spec, from: from ?? config?.from, kubeconfig }, session);
}

/** Prints the warnings about a request, and throws for settings that cannot work. */
export async function checkRequest(request: ClusterConfig, session: Session): Promise<ClusterConfig> {
  const { spec } = request;
  for (const warning of [...request.warnings, ...ignoredSettings(spec)]) session.warn(warning);
  checkSpec(spec);
  if ((spec.featureGates ?? spec.extraArgs ?? spec.kubeadmPatches) === undefined) return request;
  // Loaded on demand: it imports the option tables of all components.
  const { checkRequestedComponents } = await import('./check-components.ts');
  const { warnings, fallback } = checkRequestedComponents(spec);
  for (const warning of warnings) session.warn(warning);
  return { ...request, fallback };
}

export async function create(line: CommandLine, session: Session): Promise<void> {
  if (line.text('output') !== undefined) throw new OptionError('--output: needs --exit-with-parent');
  const request = await readRequest(line, session);
  const name = givenName(line, line.args[0]) ?? request.name ?? environmentName() ?? defaultName;
  rejectReserved(name);
  await createNamed(line, session, { ...request, name }, profiles.create);
}

export async function createNamed(
  line: CommandLine,
  session: Session,
  request: ClusterConfig & { readonly name: string },
  profile: Profile,
  whenCreated?: () => Promise<void>,
): Promise<void> {
  const { name, spec, from } = request;
  const clusters = new NamedClusters(session.host());
  clusters.checkFree(name);
  if (from !== undefined) await readManifest(from);
  const choice = await chooseDriver({ ...spec, from }, clusters.directoryOf(name));
  session.print(`Creating the cluster "${name}"`);
  reportDriver(session, choice, spec);
  await creating(line, session, request, (options) =>
    withMountedDirectories(request, clusters.directoryOf(name), async () => {
      const running = await clusters.create(
        name,
        { ...spec, driver: choice.driver },
        { ...options, profile, fallback: request.fallback },
      );
      await whenCreated?.();
      return running;
    }),
  );
}

/** Starts the cluster of a state directory, and creates it first unless it exists. */
export async function createOrStart(
  line: CommandLine,
  session: Session,
  whenRunning?: (running: RunningCluster) => Promise<void>,
): Promise<void> {
  const { cluster, request } = must(session.directory, 'an alias selects its directory');
  const { spec, from } = request;
  const choice =
    cluster.creation === 'complete' ? undefined : await chooseDriver({ ...spec, from }, cluster.stateDirectory);
  if (choice !== undefined) reportDriver(session, choice, spec);
  const options = { from, hasImages: line.boolean('has-images'), profile: profiles.make, fallback: request.fallback };
  await starting(
    session,
    undefined,
    () =>
      withMountedDirectories(request, cluster.stateDirectory, () => cluster.start(options, { driver: choice?.driver })),
    whenRunning,
  );
}

export async function fork(line: CommandLine, session: Session): Promise<void> {
  const name = line.args.at(-1);
  if (name === undefined)
    throw new OptionError(advice`specify a name for the copy, for example ${coxswain('fork', 'second')}`);
  rejectReserved(name);
  const { cluster, clusters } = selectCluster(line, session, line.args.at(-2));
  const { spec, kubeconfig } = await readRequest(line, session);
  await creating(line, session, { name, kubeconfig }, (options) => clusters.fork(cluster, name, spec, options));
}

export async function forkToDirectory(line: CommandLine, session: Session): Promise<void> {
  const { cluster, request } = must(session.directory, 'an alias selects its directory');
  const [stateDirectory = ''] = line.args;
  if (existsSync(sandboxOf(stateDirectory)))
    throw new ClusterError(
      'boot-failed',
      `a cluster already exists in ${stateDirectory}`,
      advice`choose another directory, or delete that cluster with ${aboutCluster({ stateDirectory }, coxswain('delete'))}`,
    );
  const copy = new LocalCluster(path.resolve(stateDirectory), session.host());
  const { apiPort = await freePort(), offline } = request.spec;
  await starting(session, undefined, () =>
    cluster.fork((spec, options) => {
      session.selector = { stateDirectory };
      return keepingOutOfGit(copy.stateDirectory, () => copy.start(options, withChanges(spec, { apiPort, offline })));
    }),
  );
}

export async function start(line: CommandLine, session: Session): Promise<void> {
  const { changes, loopbackChange } = splitLoopbackChange(line, {
    ...specOfFlags(line, process.cwd()),
    driver: undefined,
  });
  const options = { recoversEtcd: line.boolean('recover-etcd'), loopbackChange };
  const losesData = options.recoversEtcd === true || changes.workers !== undefined;
  const { name, cluster, clusters } = selectCluster(line, session, line.args[0], { losesData });
  if (name === undefined && cluster.creation === 'none' && line.text('driver') === undefined)
    throw new ClusterError(
      'not-up',
      `there is no cluster in ${cluster.stateDirectory}`,
      advice`run ${coxswain('create')}`,
    );
  await starting(session, name, () =>
    name === undefined ? cluster.start(options, changes) : clusters.start(name, changes, options),
  );
}

export async function reset(line: CommandLine, session: Session): Promise<void> {
  const { name, cluster, clusters } = selectToDiscard(line, session, 'reset');
  const force = forceOf(line);
  await starting(session, name, () => (name === undefined ? cluster.reset(force) : clusters.reset(name, force)));
}

export async function stop(line: CommandLine, session: Session): Promise<void> {
  const selected = selectCluster(line, session, line.args[0], { losesData: forceOf(line).force });
  const { isForced } = await selected.cluster.stop(forceOf(line));
  if (isForced) session.warn('the nodes were powered off without waiting for pods, which may have lost unsaved data');
  session.print(
    advice`Stopped ${clusterTitle(selected)} and kept its data. Run ${coxswain('start')} to start it again.`,
  );
}

export async function upgrade(line: CommandLine, session: Session): Promise<void> {
  const { kubernetesVersion } = specOfFlags(line, process.cwd());
  const { cluster, host } = selectCluster(line, session, line.args[0]);
  await cluster.upgrade(kubernetesVersion);
  session.print(session.reports.upgraded(host.progress.totalSeconds.toFixed(1), kubernetesVersion));
}

export async function save(line: CommandLine, session: Session): Promise<void> {
  const name = line.args.at(-1);
  if (name === undefined) throw new OptionError(advice`specify a file, for example ${coxswain('save', 'cluster.tar')}`);
  const { cluster } = selectCluster(line, session, line.args.at(-2));
  const file = path.resolve(name);
  const { bytes, pausedMs } = await cluster.locked(() => {
    const release = onInterruption((exitCode) => {
      discardSave(cluster.stateDirectory, file);
      process.exit(exitCode);
    });
    return cluster.save(file).finally(release);
  });
  giveToUser(file);
  session.print(
    `Saved ${name} (${(bytes / 2 ** 20).toFixed(1)} MB, cluster paused for ${pausedMs} ms). It contains the cluster's private keys.`,
  );
  session.write(`To restore it on any host, run "${session.reports.restoreCommand(name)}".\n`);
}

export async function deleteClusters(line: CommandLine, session: Session): Promise<void> {
  const flag = line.text('name');
  const named = [...new Set([...line.args, ...(flag === undefined ? [] : [flag])])];
  const isAll = line.boolean('all') === true;
  if (isAll && (named.length > 0 || line.text('state-dir') !== undefined))
    throw new OptionError('--all cannot be combined with a cluster name or --state-dir');
  if (session.directory !== undefined || line.text('state-dir') !== undefined)
    return selectCluster(line, session, named[0]).cluster.delete({
      ...forceOf(line),
      purge: line.boolean('purge') === true,
    });
  const clusters = new NamedClusters(session.host());
  const names = isAll
    ? clusters.names({ leftovers: true })
    : named.length > 0
      ? named
      : [environmentName() ?? defaultName];
  // An invalid name fails before anything is deleted.
  for (const name of names) clusters.directoryOf(name);
  if (!isAll && named.length === 0 && environmentName() === undefined) {
    requireIntendedCluster(clusters, { name: defaultName, stateDirectory: clusters.directoryOf(defaultName) });
  }
  const kubeconfig = pathFlag(line, 'kubeconfig');
  for (const name of names)
    await session.reporting(async () => {
      session.selector = { name };
      const existed = await clusters.delete(name, kubeconfig, forceOf(line));
      const others = clusters.names().length === 0 ? '' : ` Your clusters: ${clusters.names().join(', ')}`;
      if (existed) session.print(`Deleted the cluster "${name}".`);
      else if (!isAll) session.print(`There is no cluster named "${name}".${others}`);
    });
}
