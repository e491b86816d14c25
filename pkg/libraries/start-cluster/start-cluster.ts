import path from 'node:path';
import { advice } from '../../base/advice.ts';
import type { JsonObject } from '../../base/json.ts';
import { OptionError } from '../../base/option-error.ts';
import type { ClusterSpec, SettingFields } from '../../cluster/model/settings/cluster-spec.ts';
import { Fields } from '../../cluster/model/settings/config-fields.ts';
import { specFields, specOfFields } from '../../cluster/model/settings/config-file.ts';
import { privilegedPortsFix } from '../../cluster/host-ports.ts';
import { LocalCluster, type RunningCluster } from '../../cluster/cluster.ts';
import type { Cluster, StopOptions } from '../../cluster/model/contracts/node.ts';
import { ownInstallation } from '../../cluster/host/package-directory.ts';
import { defaultStateDirectory } from '../../cluster/model/state/layout.ts';
import { hasCluster } from '../../cluster/model/state/cluster-record.ts';
import type { ClusterHost } from '../../cluster/drivers/backend.ts';
import { installIngressCa } from '../../cluster/local-ca.ts';
import { openBackend } from '../../cluster/drivers/drivers.ts';
import { removeKubeconfig } from '../../cluster/host/removal.ts';
import { methodsWithClusterErrors, withClusterErrors } from '../../base/library-errors.ts';
import { libraryStyle } from './advice-style.ts';
import { createHandle } from './handle.ts';
import { libraryOutput } from './output.ts';
import { clustersDirectory, protectHomeDirectories } from '../../cluster/home-directories.ts';
import { type RemovableCluster } from '../../cluster/temporary/temporary-cluster.ts';
import { mountOwnersNotice } from '../../cluster/operations/mount-owners.ts';
import { notices } from '../../cluster/operations/print-status.ts';
import { profiles } from '../../cluster/model/settings/profiles.ts';
import { createCluster } from '../../cluster/create.ts';
import { Clusters } from '../../cluster/clusters.ts';
import { temporaryClusterName } from '../../cluster/temporary/temporary-name.ts';

/**
 * Options for `startCluster()`: the fields of a config file, as described in docs/reference/configuration.md, and those
 * below. Relative paths are resolved against the working directory. `apiPort` defaults to 6443 for a cluster that is
 * not temporary, and 0 selects a free port.
 */
export interface ClusterOptions extends SettingFields {
  /**
   * Creates a new cluster that belongs to this process. It has its own directory and a free port, and it is deleted
   * when the process ends, even by SIGKILL. Its other defaults are those of `coxswain create`. Default: true, unless
   * `stateDirectory` is set.
   */
  readonly temporary?: boolean;
  /**
   * The directory for node disks, images and the kubeconfig. With `temporary: false`, it defaults to `.coxswain`. A
   * temporary cluster gets a new subdirectory, by default next to your named clusters.
   */
  readonly stateDirectory?: string;
  /** A file of `coxswain save` to restore, with its objects, pods and volumes. */
  readonly from?: string;
  /** Receives a line for each startup phase, with its duration. Warnings also go to `process.emitWarning`. */
  readonly onProgress?: (text: string) => void;
}

/** Returns a function that deletes a cluster which the start has created. It leaves any other as it was found. */
function cleanupOf(running: RunningCluster, host: ClusterHost): RemovableCluster['remove'] {
  const { stateDirectory, spec, foundState } = running;
  let isDone = false;
  return async (options?: StopOptions): Promise<void> => {
    // By now, the directory may have another cluster.
    if (isDone && hasCluster(stateDirectory)) return;
    const cluster = new LocalCluster(stateDirectory, host, { driver: spec.driver });
    if (foundState === 'none') await cluster.delete({ ...options, afterNodes: () => removeKubeconfig(stateDirectory) });
    if (foundState === 'stopped') await cluster.stop(options);
    isDone = true;
  };
}

/** Returns what the commands say about a cluster that has started. */
async function limitationsOf({ nodes, notice, spec, backend }: RunningCluster): Promise<readonly string[]> {
  const owners = mountOwnersNotice(spec)?.replaceAll('\n', ' ');
  const lines = [...notices(nodes).split('\n'), notice, owners, await privilegedPortsFix(backend)];
  return lines.flatMap((line) => line || []);
}

const ownOptions = ['temporary', 'stateDirectory', 'from', 'onProgress'];

function readSpec(fields: SettingFields): ClusterSpec {
  const values = { ...fields, apiPort: fields.apiPort === 0 ? undefined : fields.apiPort };
  const defined = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined));
  return specOfFields(new Fields(defined as JsonObject, [...ownOptions, ...specFields]), process.cwd());
}

interface ClusterPlace {
  readonly stateDirectory: string;
  readonly temporary: boolean;
}

function choosePlace({ stateDirectory: directory, temporary = directory === undefined }: ClusterOptions): ClusterPlace {
  if (typeof temporary !== 'boolean') throw new OptionError('temporary: must be true or false');
  const stateDirectory = temporary
    ? path.resolve(directory ?? clustersDirectory(process.env), temporaryClusterName())
    : path.resolve(directory ?? defaultStateDirectory);
  return { stateDirectory, temporary };
}

async function startAt({ stateDirectory, temporary }: ClusterPlace, options: ClusterOptions): Promise<Cluster> {
  const { from, onProgress = (): void => undefined, ...fields } = options;
  if (typeof onProgress !== 'function') throw new OptionError('onProgress: must be a function');
  const spec = readSpec(fields);
  protectHomeDirectories(process.env);
  const host = {
    ...ownInstallation(),
    ...libraryOutput(stateDirectory, onProgress),
    backendOf: openBackend,
    installIngressCa,
    env: process.env,
  };
  // The manual promises the usual port for a cluster that is not temporary.
  const profile = temporary
    ? profiles.create
    : { ...profiles.library, ...(fields.apiPort === 0 && { hasAnyPort: true as const }) };
  const request = {
    cluster: stateDirectory,
    spec,
    profile,
    from: from === undefined ? undefined : path.resolve(from),
    temporary,
    reuse: !temporary,
  };
  const running = await createCluster(new Clusters(host), { ...request, kubeconfig: false });
  for (const limitation of await limitationsOf(running)) host.print(advice`Warning: ${limitation}`);
  return createHandle({ ...running, remove: running.remove ?? cleanupOf(running, host) }, host);
}

/**
 * Starts a cluster, by default with three nodes, and resolves when every node is Ready. The cluster is temporary unless
 * it gets a `stateDirectory` or `temporary: false`. In that case, an existing cluster in the state directory is started
 * or reused, and `stop` does not delete it. Your own kubeconfig is not changed.
 *
 * Rejects with a ClusterError whose `fix` suggests what to do. If pods that were ready before a stop or a save do not
 * recover, it rejects too. A cluster that is not temporary then keeps running; call it again to get the cluster.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const place = withClusterErrors(choosePlace)(options);
  const style = libraryStyle(place.stateDirectory);
  const cluster = await withClusterErrors(startAt, style)(place, options);
  const nodes = cluster.nodes.map((node) => methodsWithClusterErrors(node, style));
  return methodsWithClusterErrors({ ...cluster, nodes }, style);
}
