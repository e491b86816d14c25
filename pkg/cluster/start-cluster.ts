import { readFile } from 'node:fs/promises';
import path from 'node:path';
import type { JsonObject } from '../base/json.ts';
import { OptionError } from '../base/option-error.ts';
import { builtInCommand } from './host/built-in-kubectl.ts';
import { mustRun } from './host/run-command.ts';
import { ignoredSettings, type ClusterConfig, type ClusterSpec, type SettingFields } from './settings/cluster-spec.ts';
import { Fields } from './settings/config-fields.ts';
import { specOfFields } from './settings/config-file.ts';
import { LocalCluster } from './lifecycle/local-cluster.ts';
import type { Cluster } from './contracts/node.ts';
import { ownInstallation } from './host/package-directory.ts';
import { Progress } from './contracts/progress.ts';
import { defaultStateDirectory } from './state/layout.ts';
import { completeSpec } from './settings/resolve.ts';
import { openBackend } from './backends/drivers.ts';

/**
 * Options for `startCluster()`: the fields of a config file, as described in docs/reference/configuration.md, and those
 * below. Relative paths are resolved against the working directory. `driver` defaults to `namespaces` on Linux and to
 * `docker` elsewhere, and `apiPort` to 6443.
 */
export interface ClusterOptions extends SettingFields {
  /** The directory for node disks, images and the kubeconfig. Default: `.coxswain` in the working directory. */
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

/**
 * Starts a cluster, by default with three nodes, and resolves when every node is Ready. An existing cluster in the
 * state directory is started or reused. Your own kubeconfig is not changed.
 *
 * Rejects with a ClusterError whose `fix` suggests what to do. If pods that were ready before a stop or a save do not
 * recover, it rejects and leaves the cluster running; call it again to get the cluster.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const { stateDirectory = defaultStateDirectory, from, onProgress = (): void => undefined, ...fields } = options;
  const spec = specOfFields(new Fields(fields as JsonObject, 'any'), process.cwd());
  const host = {
    ...ownInstallation(),
    backendOf: openBackend,
    env: process.env,
    progress: new Progress(onProgress),
    print: (line: string) => onProgress(`${line}\n`),
  };
  // The directory may have the cluster of another driver too.
  const requested = { ...spec, driver: completeSpec(spec).driver };
  const { warnings, fallback } = await checkComponents(spec, host.bundle);
  for (const warning of [...ignoredSettings(requested), ...warnings]) host.print(`Warning: ${warning}`);
  const cluster = new LocalCluster(path.resolve(stateDirectory), host, requested);
  const { nodes } = await cluster.start({ from: from === undefined ? undefined : path.resolve(from), fallback });
  const stop: Cluster['stop'] = (stopOptions) => cluster.delete(stopOptions);
  const { kubeconfigFile } = cluster;
  const kubeconfig = await readFile(kubeconfigFile, 'utf8');
  return { kubeconfig, kubeconfigFile, nodes, machines: nodes, stop, [Symbol.asyncDispose]: stop };
}
