/** Commands that change and delete clusters. */
import path from 'node:path';
import { advice, coxswain } from '../../pkg/base/advice.ts';
import { OptionError } from '../../pkg/base/option-error.ts';
import { shellArgument } from '../../pkg/base/shell/quote.ts';
import type { CommandLine } from './command-line.ts';
import { onInterruption } from './interruption.ts';
import type { Session } from './session.ts';
import { specOfFlags, pathFlag } from './spec-of-flags.ts';
import { discardSave } from '../../pkg/cluster/drivers/namespaces/backend/saved-clusters.ts';
import type { Clusters } from '../../pkg/cluster/clusters.ts';
import { clusterTitle, defaultName, type ClusterLocation } from '../../pkg/cluster/directories.ts';
import { selectCluster as select } from '../../pkg/cluster/select.ts';
import { givenCluster, givenDriver, selectCluster, requireNameOrCluster } from './select-cluster.ts';
import { giveToUser, starting } from './reports.ts';
import { splitLoopbackChange } from './loopback-flags.ts';

const forceOf = (line: CommandLine): { readonly force: boolean } => ({ force: line.boolean('force') === true });

export async function start(line: CommandLine, session: Session): Promise<void> {
  const { changes, loopbackChange } = splitLoopbackChange(line, specOfFlags(line, process.cwd()));
  const options = { recoversEtcd: line.boolean('recover-etcd'), loopbackChange };
  const losesData = options.recoversEtcd === true || changes.workers !== undefined;
  const selected = selectCluster(line, session, line.args[0], { losesData });
  await starting(session, selected, () => selected.clusters.start(selected.stateDirectory, changes, options));
}

export async function reset(line: CommandLine, session: Session): Promise<void> {
  const selected = selectCluster(line, session, line.args[0], { losesData: true });
  const { clusters, stateDirectory, driver } = selected;
  await starting(session, selected, () => clusters.reset(stateDirectory, { ...forceOf(line), driver }));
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
  const { clusters, stateDirectory, driver, host } = selectCluster(line, session, line.args[0]);
  await clusters.upgrade(stateDirectory, { kubernetesVersion, driver });
  const result =
    kubernetesVersion === undefined ? 'Upgraded the cluster' : `The cluster runs Kubernetes ${kubernetesVersion}`;
  session.print(`${result} (${host.progress.totalSeconds.toFixed(1)} s).`);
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
    return cluster.service.save({ file }).finally(release);
  });
  giveToUser(file);
  session.print(
    `Saved ${name} (${(bytes / 2 ** 20).toFixed(1)} MB, cluster paused for ${pausedMs} ms). It contains the cluster's private keys.`,
  );
  session.write(`To restore it on any host, run "coxswain create NAME --from ${shellArgument(name)}".\n`);
}

/** An invalid name fails before anything is deleted. */
function clustersToDelete(line: CommandLine, clusters: Clusters): readonly ClusterLocation[] {
  const isAll = line.boolean('all') === true;
  const ofFlags = givenCluster(line, line.text('state-dir') === undefined ? undefined : line.args[0]);
  const given = [...new Set([...line.args, ...(ofFlags === undefined ? [] : [ofFlags])])];
  if (isAll && given.length > 0) throw new OptionError('--all cannot be combined with a cluster name or --state-dir');
  if (isAll) return clusters.names({ leftovers: true }).map((name) => clusters.locate(name));
  line.args.forEach(requireNameOrCluster);
  if (given.length > 0) return given.map((cluster) => clusters.locate(cluster));
  return [select(clusters, { losesData: true, impliedName: defaultName })];
}

function absenceText({ name, stateDirectory }: ClusterLocation, names: readonly string[]): string {
  if (name === undefined) return `There is no cluster in ${stateDirectory}.`;
  return `There is no cluster named "${name}".${names.length === 0 ? '' : ` Your clusters: ${names.join(', ')}`}`;
}

export async function deleteClusters(line: CommandLine, session: Session): Promise<void> {
  const clusters = session.clusters();
  const options = { ...forceOf(line), purge: line.boolean('purge') === true, kubeconfig: pathFlag(line, 'kubeconfig') };
  for (const location of clustersToDelete(line, clusters)) {
    await session.reporting(async () => {
      session.select(location);
      const existed = await clusters.delete(location.stateDirectory, {
        ...options,
        driver: givenDriver(line),
      });
      if (existed) session.print(`Deleted ${clusterTitle(location)}.`);
      else if (line.boolean('all') !== true) session.print(absenceText(location, clusters.names()));
    });
  }
}
