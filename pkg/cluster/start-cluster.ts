import { existsSync } from 'node:fs';
import path from 'node:path';
import type { JsonObject } from '../base/json.ts';
import { OptionError } from '../base/option-error.ts';
import { builtInCommand } from './host/built-in-kubectl.ts';
import { mustRun } from './host/run-command.ts';
import { ignoredSettings, type ClusterConfig, type ClusterSpec, type SettingFields } from './settings/cluster-spec.ts';
import { Fields } from './settings/config-fields.ts';
import { specOfFields } from './settings/config-file.ts';
import { LocalCluster, type StartOptions } from './lifecycle/local-cluster.ts';
import type { Cluster, StopOptions } from './contracts/node.ts';
import { ownInstallation } from './host/package-directory.ts';
import { Progress } from './contracts/progress.ts';
import { defaultStateDirectory } from './state/layout.ts';
import { completeSpec } from './settings/resolve.ts';
import type { ClusterHost } from './backends/backend.ts';
import { chooseDriver, openBackend } from './backends/drivers.ts';
import { ignoreInGit } from './host/git-ignore.ts';
import { removeKubeconfig } from './host/removal.ts';
import { rewordForLibrary } from './library-errors.ts';
import { createHandle } from './library-handle.ts';
import { clustersDirectory, protectHomeDirectories } from './named/home-directories.ts';
import { createTemporaryCluster, temporaryClusterName, type RemovableCluster } from './named/temporary-cluster.ts';
import { profiles } from './settings/profiles.ts';

/**
 * Options for `startCluster()`: the fields of a config file, as described in docs/reference/configuration.md, and those
 * below. Relative paths are resolved against the working directory. `driver` defaults to `namespaces` on Linux and to
 * `docker` elsewhere, and `apiPort` to 6443. An `apiPort` of 0 selects a free port.
 */
export interface ClusterOptions extends SettingFields {
  /**
   * Creates a new cluster that belongs to this process. It has its own directory and a free port, and it is deleted when
   * the process ends, even by SIGKILL. Its driver and other defaults are those of `coxswain create`.
   */
  readonly temporary?: boolean;
  /**
   * The directory for node disks, images and the kubeconfig. Default: `.coxswain` in the working directory. A temporary
   * cluster gets a new subdirectory, by default next to your named clusters.
   */
  readonly stateDirectory?: string;
  /** A snapshot from `coxswain save` to restore, with its objects, pods and volumes. */
  readonly from?: string;
  /** Receives a line for each startup phase, with its duration. */
  readonly onProgress?: (text: string) => void;
}

type CheckedComponents = Pick<ClusterConfig, 'warnings' | 'fallback'>;

/** Validates feature gates and flags in a short-lived process that has the components' tables. */
async function checkComponents(spec: ClusterSpec, bundle: string): Promise<CheckedComponents> {
  if (spec.featureGates === undefined && spec.extraArgs === undefined) return { warnings: [] };
  const [program, ...args] = builtInCommand(bundle, ['cluster', 'check-components']);
  const output = await mustRun(program, args, { input: JSON.stringify(spec) });
  const result = JSON.parse(output) as CheckedComponents | { readonly error: string };
  if ('error' in result) throw new OptionError(result.error);
  return result;
}

interface LibraryStart {
  readonly host: ClusterHost;
  readonly stateDirectory: string;
  readonly spec: ClusterSpec;
  readonly options: Pick<StartOptions, 'from' | 'fallback'>;
}

function printWarnings(host: ClusterHost, warnings: readonly string[]): void {
  for (const warning of warnings) host.print(`Warning: ${warning}`);
}

async function startTemporary({ host, stateDirectory, spec, options }: LibraryStart): Promise<RemovableCluster> {
  const { driver } = await chooseDriver({ ...spec, from: options.from }, stateDirectory);
  printWarnings(host, ignoredSettings({ ...spec, driver }));
  return createTemporaryCluster(host, stateDirectory, { ...spec, driver }, options);
}

async function startOrReuse(
  { host, stateDirectory, spec, options }: LibraryStart,
  hasAnyPort: boolean,
): Promise<RemovableCluster> {
  // The directory may have the cluster of another driver too.
  const requested = { ...spec, driver: completeSpec(spec).driver };
  printWarnings(host, ignoredSettings(requested));
  const open = (): LocalCluster => new LocalCluster(stateDirectory, host, requested);
  const remove = async (stopOptions?: StopOptions): Promise<void> => {
    await open().delete({ ...stopOptions, afterNodes: () => removeKubeconfig(stateDirectory) });
  };
  const profile = { ...profiles.library, ...(hasAnyPort && { hasAnyPort }) };
  const isDedicated = !existsSync(stateDirectory) || path.basename(stateDirectory) === defaultStateDirectory;
  try {
    return { ...(await open().start({ ...options, profile })), remove };
  } finally {
    if (isDedicated) await ignoreInGit(stateDirectory);
  }
}

function readSpec(fields: SettingFields, stateDirectory: string): ClusterSpec {
  try {
    const apiPort = fields.apiPort === 0 ? undefined : fields.apiPort;
    return specOfFields(new Fields({ ...fields, apiPort } as JsonObject, 'any'), process.cwd());
  } catch (err) {
    throw rewordForLibrary(err, stateDirectory);
  }
}

/**
 * Starts a cluster, by default with three nodes, and resolves when every node is Ready. Unless it is `temporary`, an
 * existing cluster in the state directory is started or reused. Your own kubeconfig is not changed.
 *
 * Rejects with a ClusterError whose `fix` suggests what to do. If pods that were ready before a stop or a save do not
 * recover, it rejects too. A cluster that is not temporary then keeps running; call it again to get the cluster.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const { temporary = false, stateDirectory: directory, from, onProgress = (): void => undefined, ...fields } = options;
  if (typeof temporary !== 'boolean') throw new OptionError('temporary: must be true or false');
  const stateDirectory = temporary
    ? path.resolve(directory ?? clustersDirectory(process.env), temporaryClusterName())
    : path.resolve(directory ?? defaultStateDirectory);
  const spec = readSpec(fields, stateDirectory);
  protectHomeDirectories(process.env);
  const host = {
    ...ownInstallation(),
    backendOf: openBackend,
    env: process.env,
    progress: new Progress(onProgress),
    print: (line: string) => onProgress(`${line}\n`),
  };
  const { warnings, fallback } = await checkComponents(spec, host.bundle);
  printWarnings(host, warnings);

  const savedFile = from === undefined ? undefined : path.resolve(from);
  const start = { host, stateDirectory, spec, options: { from: savedFile, fallback } };
  try {
    const running = await (temporary ? startTemporary(start) : startOrReuse(start, fields.apiPort === 0));
    return await createHandle(running, host);
  } catch (err) {
    throw rewordForLibrary(err, stateDirectory);
  }
}
