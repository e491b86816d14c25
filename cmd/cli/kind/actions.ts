/** Translates each of kind's commands to the CLI's. As in kind, the standard output has only what scripts parse. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { aboutCluster, advice, coxswain } from '../../../pkg/base/advice.ts';
import { readDuration } from '../../../pkg/base/duration.ts';
import { defaultKubernetesVersion, kubernetesVersions } from '../../../pkg/base/kubernetes-version.ts';
import { OptionError } from '../../../pkg/base/option-error.ts';
import { ClusterError } from '../../../pkg/cluster/model/contracts/cluster-error.ts';
import { apiPort, kindHostname } from '../../../pkg/cluster/model/contracts/topology.ts';
import { fullImageName } from '../../../pkg/cluster/images/oci/layout-index.ts';
import { archivePrefix, enginePrefix, inspectEngineImage } from '../../../pkg/cluster/images/sources/image-source.ts';
import type { LocalCluster } from '../../../pkg/cluster/cluster.ts';
import type { Clusters } from '../../../pkg/cluster/clusters.ts';
import type { ClusterSpec } from '../../../pkg/cluster/model/settings/cluster-spec.ts';
import { readConfigFile } from '../../../pkg/cluster/model/settings/config-file.ts';
import { kindConfig } from '../../../pkg/cluster/model/settings/kind-config.ts';
import { choiceOf, withSource } from '../../../pkg/cluster/model/settings/spec-values.ts';
import { readManifest } from '../../../pkg/cluster/saved/open-cluster.ts';
import { CommandLine } from '../command-line.ts';
import { shells } from '../commands.ts';
import { completionScripts } from '../completion.ts';
import { load } from '../image-commands.ts';
import { logs } from '../inspection.ts';
import type { Action, Session } from '../session.ts';
import { kindClusters } from './clusters.ts';
import type { KindCommand } from './commands.ts';
import { EngineCommand } from './docker/engine-command.ts';
import { joinKindNetwork } from './docker/network.ts';
import { hiddenDocker } from './install.ts';
import { plannedNodes } from '../../../pkg/cluster/model/settings/resolve.ts';
import { profiles } from '../../../pkg/cluster/model/settings/profiles.ts';
import { createAndReport } from '../create.ts';
import { coxswainVersion } from '../../../pkg/base/coxswain-version.ts';

/** The release of kind whose command line and config file are accepted. */
export const kindVersion = '0.33.0';

/** kind kills the pods at once. Those that can write to the host get a few seconds, instead of their grace periods. */
const podsMsMax = 5_000;

const output = (line: string): void => void process.stdout.write(`${line}\n`);
const givenName = (line: CommandLine): string | undefined =>
  line.text('name') ?? (process.env['KIND_CLUSTER_NAME'] || undefined);
const nameOf = (line: CommandLine): string => givenName(line) ?? 'kind';

function fileOf(line: CommandLine, flag: string): string | undefined {
  const file = line.text(flag);
  return file && path.resolve(file);
}

function existing(line: CommandLine, session: Session): { readonly clusters: Clusters; readonly name: string } {
  const [{ clusters, names }, name] = [kindClusters(session), nameOf(line)];
  session.selector = { name };
  if (names.includes(name)) return { clusters, name };
  const fix = names.length === 0 ? 'run "kind create cluster"' : `select a cluster with --name: ${names.join(', ')}`;
  throw new ClusterError('not-up', `no nodes found for cluster "${name}"`, fix);
}

/** Includes stopped nodes, as kind does. */
function nodesOf(clusters: Clusters, name: string): readonly string[] {
  return plannedNodes(clusters.open(name).spec).map((node) => kindHostname(name, node.name));
}

/** Throws unless the nodes of a saved cluster have the names that they would get in this cluster. */
async function requireKindNames(file: string, name: string): Promise<void> {
  const { nodes } = await readManifest(file);
  if (nodes.some((node) => node.hostname !== kindHostname(name, node.name)))
    throw new OptionError(`--from: ${file} is not a saved kind cluster named "${name}"`);
}

/** Only a user who has installed the docker command gets changes in the engine. */
async function connectContainers(name: string, session: Session): Promise<void> {
  const docker = await hiddenDocker();
  if (docker !== undefined) await joinKindNetwork(new EngineCommand(docker), [name], session);
}

/** A file without an image was written for the default version of its time, and its programs need the APIs of that. */
async function withVersionOfApis(spec: ClusterSpec, session: Session): Promise<ClusterSpec> {
  const flags = spec.extraArgs?.filter(({ name }) => name === 'runtime-config') ?? [];
  if (spec.kubernetesVersion !== undefined || flags.length === 0) return spec;
  // Loaded on demand: it imports the table of all kinds.
  const { removedApi } = await import('../../../pkg/api/features/removed-settings.ts');
  const api = removedApi(flags, defaultKubernetesVersion);
  if (api === undefined) return spec;
  const kubernetesVersion = kubernetesVersions.findLast((version) => removedApi(flags, version) === undefined);
  session.warn(
    `using Kubernetes ${kubernetesVersion}, because ${defaultKubernetesVersion} no longer has the API ${api}`,
  );
  return { ...spec, kubernetesVersion };
}

async function createCluster(line: CommandLine, session: Session): Promise<void> {
  const file = line.text('config');
  const wait = line.text('wait');
  const from = fileOf(line, 'from');
  const options = { image: line.text('image'), isRestored: from !== undefined };
  if (wait !== undefined && typeof readDuration(wait) !== 'bigint')
    throw new OptionError(`--wait: "${wait}" is not a duration such as 60s`);
  const config =
    file === undefined ? kindConfig({}, '.', options) : readConfigFile(file, { ...options, needsKind: true });
  const name = givenName(line) ?? config.name ?? 'kind';
  const spec = { ...config.spec, kindName: name };
  if (from !== undefined) await requireKindNames(from, name);
  const { clusters, names } = kindClusters(session);
  if (names.includes(name) && clusters.open(name).creation === 'complete')
    throw new ClusterError(
      'boot-failed',
      `node(s) already exist for a cluster with the name "${name}"`,
      advice`run "kind delete cluster --name ${name}", or ${aboutCluster({ name }, coxswain('start'))} if it is stopped`,
    );
  for (const warning of config.warnings) session.warn(warning);
  const cluster = clusters.directoryOf(name);
  const request = {
    cluster,
    spec: from === undefined ? await withVersionOfApis(spec, session) : spec,
    from,
    profile: profiles.kind,
    directories: config.directories,
    kubeconfig: fileOf(line, 'kubeconfig'),
    retain: line.boolean('retain'),
  };
  await createAndReport(session, request, { whenCreated: () => connectContainers(name, session) });
}

async function deleteNamed(wanted: readonly string[], line: CommandLine, session: Session): Promise<void> {
  const { clusters, names } = kindClusters(session);
  for (const name of wanted) {
    session.selector = { name };
    session.print(`Deleting cluster "${name}" ...`);
    if (names.includes(name)) await clusters.delete(name, { kubeconfig: fileOf(line, 'kubeconfig'), podsMsMax });
    else if (clusters.names().includes(name))
      session.warn(
        advice`keeping the cluster "${name}", which kind did not create; ${aboutCluster({ name }, coxswain('delete'))} deletes it`,
      );
  }
}

/** Returns the server for --internal. A cluster that has restarted must be connected again. */
async function internalServer(line: CommandLine, name: string, session: Session): Promise<string | undefined> {
  if (line.boolean('internal') !== true) return undefined;
  await connectContainers(name, session);
  return `https://${kindHostname(name, 'm-k8s')}:${apiPort}`;
}

/** The command line of one of the CLI's commands, for this cluster. */
const forCluster = (name: string, args: readonly string[]): CommandLine =>
  new CommandLine(args, [], new Map([['name', [name]]]));

/** Whether the cluster has an image that no engine has, as after `coxswain image build`. */
async function isOnlyInCluster(reference: string, cluster: LocalCluster): Promise<boolean> {
  const name = fullImageName(reference);
  if (name === undefined || (await inspectEngineImage(reference, process.env)) !== undefined) return false;
  // The load explains a cluster that cannot list its images.
  const images = await cluster.service.listImages().catch(() => []);
  return images.some((image) => image.name === name && image.source === 'loaded');
}

async function loadImages(prefix: string, line: CommandLine, session: Session): Promise<void> {
  if (line.args.length === 0) throw new OptionError('a list of images is required');
  const { clusters, name } = existing(line, session);
  const wanted = (line.all('nodes') ?? []).flatMap((text) => text.split(','));
  const unknown = wanted.find((node) => !nodesOf(clusters, name).includes(node));
  if (unknown !== undefined) throw new OptionError(`unknown node: "${unknown}"`);
  const sources: string[] = [];
  for (const source of new Set(line.args)) {
    if (prefix === enginePrefix && (await isOnlyInCluster(source, clusters.open(name)))) {
      session.print(`Image "${source}" is already present on all nodes, and no engine has it.`);
    } else {
      sources.push(prefix + source);
    }
  }
  if (sources.length > 0) await load(forCluster(name, sources), session);
}

export const kindActions: Readonly<Record<KindCommand, Action>> = {
  'create cluster': createCluster,
  'delete cluster': (line, session) => deleteNamed([nameOf(line)], line, session),
  'delete clusters': (line, session) => {
    const isAll = line.boolean('all') === true;
    if (!isAll && line.args.length === 0) throw new OptionError('no cluster names provided');
    return deleteNamed(isAll ? kindClusters(session).names : line.args, line, session);
  },
  'get clusters': (_, session) => {
    const { names } = kindClusters(session);
    if (names.length === 0) session.print('No kind clusters found.');
    names.forEach(output);
  },
  'get nodes': (line, session) => {
    const { clusters, names } = kindClusters(session);
    const selected = names.filter((name) => line.boolean('all-clusters') === true || name === nameOf(line));
    if (selected.length === 0) session.print(`No kind nodes found for cluster "${nameOf(line)}".`);
    selected.flatMap((name) => nodesOf(clusters, name)).forEach(output);
  },
  'get kubeconfig': async (line, session) => {
    const { clusters, name } = existing(line, session);
    output(clusters.kubeconfig(name, await internalServer(line, name, session)));
  },
  'export kubeconfig': async (line, session) => {
    const { clusters, name } = existing(line, session);
    await clusters.mergeKubeconfig(name, fileOf(line, 'kubeconfig'), await internalServer(line, name, session));
    session.print(`Set kubectl context to "kind-${name}"`);
  },
  'export logs': (line, session) => {
    const { name } = existing(line, session);
    const [directory = mkdtempSync(path.join(tmpdir(), 'coxswain-logs-'))] = line.args;
    output(directory);
    return logs(forCluster(name, [name, directory]), session);
  },
  'load docker-image': (line, session) => loadImages(enginePrefix, line, session),
  'load image-archive': (line, session) => loadImages(archivePrefix, line, session),
  completion: ({ args: [shell = ''] }) => {
    const script = completionScripts[withSource('SHELL', () => choiceOf(shell, shells))];
    process.stdout.write(script.replaceAll('coxswain', 'kind'));
  },
  version: (line) => {
    const platform = `${process.platform.replace('win32', 'windows')}/${process.arch.replace('x64', 'amd64')}`;
    output(
      line.boolean('quiet') === true ? kindVersion : `kind v${kindVersion} coxswain${coxswainVersion} ${platform}`,
    );
  },
};
