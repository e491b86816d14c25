import path from 'node:path';
import type { JsonObject } from '../base/json.ts';
import { OptionError } from '../base/option-error.ts';
import { runningCluster } from './bootstrap/bring-up.ts';
import { builtInCommand } from './host/built-in-kubectl.ts';
import { mustRun } from './host/run-command.ts';
import type { ClusterSpec } from './settings/cluster-spec.ts';
import { Fields } from './settings/config-fields.ts';
import { specOfFields } from './settings/config-file.ts';
import { LocalCluster } from './lifecycle/local-cluster.ts';
import type { Cluster } from './contracts/node.ts';
import { packageDirectory } from './host/package-directory.ts';
import { Progress } from './contracts/progress.ts';
import { driverOfSpec, platformDriver } from './lifecycle/drivers.ts';

/**
 * Options for `startCluster()`. Most match the fields of a config file for `coxswain create`. Relative paths are
 * resolved against the working directory.
 */
export interface ClusterOptions {
  /**
   * Runs nodes as Linux namespaces, Docker containers or Vagrant virtual machines. Default: `namespaces` on Linux, and
   * `docker` elsewhere. `quick`, `controlPlanes` and `from` need `namespaces`.
   */
  readonly driver?: 'namespaces' | 'docker' | 'vagrant';
  /**
   * The Kubernetes version: `1.36` or `1.37`. Default: that of the existing cluster or of `from`, or else 1.36. A cluster
   * of another version is upgraded or downgraded, and a downgrade that would lose data is rejected.
   */
  readonly kubernetesVersion?: string;
  /** The directory for node disks, images and the kubeconfig. Default: `.coxswain` in the working directory. */
  readonly stateDirectory?: string;
  /** The port of 127.0.0.1 on which the API server is published. Each cluster needs its own. Default: 6443. */
  readonly apiPort?: number;
  /** Runs the control plane in two processes, to save memory. Prefer `quick`. */
  readonly allInOne?: boolean;
  /**
   * Runs each node as one process, without kubeadm. The cluster starts faster, and has one node unless `workers` is
   * set.
   */
  readonly quick?: boolean;
  /** The number of workers. Default: 2, or 0 with `quick` or several control planes. */
  readonly workers?: number;
  /** The number of control-plane nodes. Default: 1. */
  readonly controlPlanes?: 1 | 3 | 5;
  /** A snapshot from `coxswain save` to restore, with its objects, pods and volumes. */
  readonly from?: string;
  /** The address range of pods. Default: 172.16.0.0/16. */
  readonly podNetworkCidr?: string;
  /** Add-ons to disable, such as `ingress`. */
  readonly disable?: readonly string[];
  /** Feature gates of the control plane and the kubelets. */
  readonly featureGates?: Readonly<Record<string, boolean>>;
  /** Extra flags by component, such as `{ 'kube-apiserver': ['--event-ttl=10m'] }`. */
  readonly extraArgs?: Readonly<Record<string, readonly string[] | Readonly<Record<string, string>>>>;
  /** Host directories to mount on all nodes, as objects or as `HOST:NODE[:ro]`. */
  readonly mounts?: readonly (
    | string
    | { readonly hostPath: string; readonly nodePath: string; readonly readOnly?: boolean }
  )[];
  /** Ports of the host to forward to nodes, as `[ADDRESS:]HOST:NODE[/udp][@NAME]`, such as `8080:80`. */
  readonly ports?: readonly string[];
  /** Blocks outbound network access from nodes and pods. Default: true if COXSWAIN_OFFLINE is set. */
  readonly offline?: boolean;
  /** The URL of a mirror for each registry, such as `{ 'docker.io': 'https://mirror.example.com' }`. */
  readonly mirrors?: Readonly<Record<string, string>>;
  /** PEM or DER files with CAs that nodes trust in addition to the host's. */
  readonly caFiles?: readonly string[];
  /** Runs a registry that accepts pushes on this port of localhost. `true` selects port 5001. */
  readonly registry?: boolean | number;
  /** Receives a line for each startup phase, with its duration. */
  readonly onProgress?: (text: string) => void;
}

/** Validates feature gates and flags in a short-lived process that has the components' tables. Returns warnings. */
async function checkComponents(spec: ClusterSpec, bundle: string): Promise<readonly string[]> {
  if (spec.featureGates === undefined && spec.extraArgs === undefined) return [];
  const [program, ...args] = builtInCommand(bundle, ['cluster', 'check-components']);
  const output = await mustRun(program, args, { input: JSON.stringify(spec) });
  const { warnings = [], error } = JSON.parse(output) as { readonly warnings?: string[]; readonly error?: string };
  if (error !== undefined) throw new OptionError(error);
  return warnings;
}

/**
 * Starts a cluster, by default with three nodes, and resolves when every node is Ready. An existing cluster in the
 * state directory is started or reused. Your own kubeconfig is not changed.
 *
 * Rejects with a ClusterError whose `fix` suggests what to do. If pods that were ready before a stop or a save do not
 * recover, it rejects and leaves the cluster running; call it again to get the cluster.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  const { stateDirectory = '.coxswain', from, onProgress = (): void => undefined, ...fields } = options;
  const spec = specOfFields(new Fields(fields as JsonObject, 'any'), process.cwd());
  const root = packageDirectory();
  const host = {
    deployDirectory: path.join(root, 'deploy'),
    bundle: path.join(root, 'dist', 'coxswain.cjs'),
    driverOf: driverOfSpec,
    env: process.env,
    progress: new Progress(onProgress, () => performance.now(), false),
    print: (line: string) => onProgress(`${line}\n`),
  };
  for (const warning of await checkComponents(spec, host.bundle)) host.print(`Warning: ${warning}`);
  const cluster = new LocalCluster(path.resolve(stateDirectory), host, {
    ...spec,
    driver: spec.driver ?? platformDriver,
  });
  const running = await cluster.start({ from: from === undefined ? undefined : path.resolve(from) });
  const stop: Cluster['stop'] = (stopOptions) => cluster.delete(stopOptions);
  return { ...(await runningCluster(running.options, running.nodes)), stop, [Symbol.asyncDispose]: stop };
}
