/** The one way to create a cluster. The commands, `coxswain kind` and the library only translate their input. */
import { existsSync } from 'node:fs';
import path from 'node:path';
import { aboutCluster, advice, type Advice, coxswain } from '../base/advice.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import { checkSpec, ignoredSettings, type ClusterSpec } from './model/settings/cluster-spec.ts';
import { profiles, type Profile } from './model/settings/profiles.ts';
import { hasRecord } from './model/state/cluster-record.ts';
import type { ClusterOwner } from './model/state/formats.ts';
import { cacheOf } from './model/state/layout.ts';
import { withMountedDirectories } from './host/host-paths.ts';
import { removeEmpty } from './host/removal.ts';
import { LocalCluster, type RunningCluster, type StartOptions } from './cluster.ts';
import { withContextUpdate, type Clusters } from './clusters.ts';
import { addContext } from './contexts/cluster-context.ts';
import { checkUpdatable, kubeconfigTargets } from './contexts/user-kubeconfig.ts';
import { clusterTitle, readableRecord, selectorOf, type ClusterLocation } from './directories.ts';
import { chooseDriver, driverTitle, hostWarning, type DriverCheck, type DriverChoice } from './drivers/drivers.ts';
import { protectHomeDirectories } from './home-directories.ts';
import { requireFreePorts } from './host-ports.ts';
import { readManifest } from './saved/open-cluster.ts';
import { asTemporary, type RemovableCluster } from './temporary/temporary-cluster.ts';

export interface CreateRequest extends Pick<StartOptions, 'from' | 'source' | 'inherited' | 'hasImages'> {
  /** A name, or the path of a state directory. */
  readonly cluster: string;
  readonly spec: ClusterSpec;
  /** What the front end prefers to the defaults. */
  readonly profile?: Profile | undefined;
  /** Directories that `spec` mounts, and that are created if they are missing. */
  readonly directories?: readonly string[] | undefined;
  /** The file to add the context to. By default, only a permanent cluster with a name gets one. False adds none. */
  readonly kubeconfig?: string | false | undefined;
  /** Starts an existing cluster instead of failing, and resumes an unfinished creation. It implies `retain`. */
  readonly reuse?: boolean | undefined;
  /** Keeps the nodes when the creation fails. */
  readonly retain?: boolean | undefined;
  /** Deletes the cluster when this process ends. */
  readonly temporary?: boolean | undefined;
}

/** How a front end takes part. None of these can leave out a check. */
export interface FrontEnd {
  readonly warn?: (warning: Advice) => void;
  /** Called once the name is known to be free. Later errors are about the new cluster. */
  readonly onBegin?: () => void;
  /** Replaces the checks of the host in tests. */
  readonly checkDriver?: DriverCheck;
}

export interface CreatedCluster extends RunningCluster, Partial<Pick<RemovableCluster, 'remove'>> {
  /** Undefined for a fork, and for a cluster that existed. */
  readonly choice: DriverChoice | undefined;
}

interface Creation extends FrontEnd {
  readonly clusters: Clusters;
  readonly request: CreateRequest;
  readonly location: ClusterLocation;
  readonly local: LocalCluster;
  readonly warn: (warning: Advice) => void;
}

/** Throws if the place is taken. An incomplete cluster does not count. */
function requireFree({ request, location, local }: Pick<Creation, 'request' | 'location' | 'local'>): void {
  if (request.reuse === true || local.creation !== 'complete') return;
  const { name, stateDirectory } = location;
  const problem =
    name === undefined ? `a cluster already exists in ${stateDirectory}` : `a cluster named "${name}" already exists`;
  const fix = advice`choose another ${name === undefined ? 'directory' : 'name'}, start it with ${coxswain('start')}, or delete it with ${coxswain('delete')}`;
  throw new ClusterError('boot-failed', problem, aboutCluster(selectorOf(location), fix));
}

function contextFiles({ clusters, request, location }: Creation): readonly string[] {
  if (request.kubeconfig !== undefined) return request.kubeconfig === false ? [] : [request.kubeconfig];
  return location.name === undefined || request.temporary === true ? [] : kubeconfigTargets(clusters.env);
}

/** Rejects what is wrong on any host and with any driver, before anything slow has begun. */
async function checkRequest(creation: Creation): Promise<void> {
  const { request, warn } = creation;
  const { spec, from } = request;
  checkSpec(spec);
  if ((spec.featureGates ?? spec.extraArgs ?? spec.kubeadmPatches) !== undefined) {
    // Loaded on demand: it imports the flags of all components.
    const { checkRequestedComponents } = await import('./component-flags/check-components.ts');
    for (const warning of checkRequestedComponents(spec)) warn(warning);
  }
  requireFree(creation);
  if (from !== undefined) await readManifest(from);
  for (const file of contextFiles(creation)) checkUpdatable(file);
}

/** A fork and an existing cluster have their driver already. */
async function chooseAndReportDriver(creation: Creation): Promise<DriverChoice | undefined> {
  const { clusters, request, location, local, warn } = creation;
  const { spec, from } = request;
  if (request.source !== undefined) return undefined;
  if (local.creation === 'complete') {
    for (const warning of ignoredSettings({ ...spec, driver: local.spec.driver })) warn(warning);
    return undefined;
  }
  const choice = await chooseDriver({ ...spec, from }, location.stateDirectory, creation.checkDriver);
  const { print } = clusters.host;
  print(`Creating ${clusterTitle(location)}`);
  for (const reason of choice.skipped) print(advice`Skipping driver ${reason}`);
  print(`Using driver ${driverTitle(choice.driver)}`);
  for (const warning of [...ignoredSettings({ ...spec, driver: choice.driver }), hostWarning(choice)]) {
    if (warning !== undefined) warn(warning);
  }
  return choice;
}

async function selectContext(creation: Creation): Promise<void> {
  const { clusters, location, local } = creation;
  try {
    await addContext(location, local.record, { files: contextFiles(creation), selects: true }, clusters.env);
  } catch (cause) {
    if (!(cause instanceof ClusterError)) throw cause;
    const merge = aboutCluster(selectorOf(location), coxswain('kubeconfig', '--merge'));
    const fix = advice`${cause.advice}. The cluster is running; ${merge} adds its context`;
    throw new ClusterError(cause.code, cause.message, fix, { cause });
  }
}

/** The caller holds the lock. A failure leaves nothing but the images that the user's own directory had before. */
async function startNodes(
  creation: Creation,
  spec: ClusterSpec,
  owner: ClusterOwner | undefined,
): Promise<RunningCluster> {
  const { clusters, request, location, local } = creation;
  const { from, source, inherited, hasImages, profile = profiles.create, reuse = false, retain = reuse } = request;
  protectHomeDirectories(clusters.env);
  // Another command may have created the cluster while this one waited for the lock.
  requireFree(creation);
  creation.onBegin?.();
  const keepsImages = location.name === undefined && existsSync(cacheOf(location.stateDirectory));
  if (!reuse && hasRecord(location.stateDirectory)) await local.discard({ keepsImages });
  if (local.creation === 'none') await requireFreePorts(spec);
  const reservedPorts = clusters.locations().flatMap((other) => readableRecord(other)?.spec.apiPort ?? []);
  const options = { from, source, inherited, hasImages, profile, owner, reservedPorts, keepsImages, cleansUp: !retain };
  return withContextUpdate(local.start(options, spec), () => selectContext(creation));
}

/** Validates a request, chooses the driver, and resolves when every node is Ready. */
export async function createCluster(
  clusters: Clusters,
  request: CreateRequest,
  frontEnd: FrontEnd = {},
): Promise<CreatedCluster> {
  const location = clusters.locate(request.cluster);
  const { stateDirectory, name } = location;
  // A directory can hold clusters of several drivers, of which only one has a record.
  const local = new LocalCluster(stateDirectory, clusters.host, {
    driver: request.reuse === true ? request.spec.driver : undefined,
  });
  const warn = frontEnd.warn ?? ((warning: Advice): void => clusters.host.print(advice`Warning: ${warning}`));
  const creation = { ...frontEnd, clusters, request, location, local, warn };

  if (request.temporary === true) await clusters.deleteAbandoned(path.dirname(stateDirectory));
  await checkRequest(creation);
  const choice = await chooseAndReportDriver(creation);
  const spec = { ...request.spec, driver: choice?.driver ?? request.spec.driver };
  const start = (owner?: ClusterOwner): Promise<RunningCluster> =>
    withMountedDirectories(request, stateDirectory, () => local.locked(() => startNodes(creation, spec, owner)));

  if (request.temporary === true) return { ...(await asTemporary(clusters, stateDirectory, spec, start)), choice };
  if (name === undefined) return { ...(await start()), choice };
  return { ...(await start().finally(() => removeEmpty(stateDirectory))), choice };
}

/** Creates a copy of a running cluster. Of the settings, the request can name only the API port and the mounts. */
export async function forkCluster(
  clusters: Clusters,
  source: LocalCluster,
  request: CreateRequest,
  frontEnd?: FrontEnd,
): Promise<CreatedCluster> {
  const { apiPort, links, mounts } = request.spec;
  // A fork with the name of its source would wait for its own lock.
  const location = clusters.locate(request.cluster);
  requireFree({ request, location, local: new LocalCluster(location.stateDirectory, clusters.host) });
  return source.fork(
    (spec, options) => createCluster(clusters, { ...request, ...options, spec: { ...spec, apiPort, links } }, frontEnd),
    mounts,
  );
}
