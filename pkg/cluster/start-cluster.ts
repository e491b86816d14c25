import path from 'node:path';
import type { JsonObject } from '../base/json.ts';
import { runningCluster } from './bootstrap/bring-up.ts';
import { Fields } from './named/config-fields.ts';
import { specOfFields } from './named/config-file.ts';
import { LocalCluster } from './named/local-cluster.ts';
import type { Cluster } from './node.ts';
import { packageDirectory } from './host/package-directory.ts';
import { Progress } from './progress.ts';
import { driverOfSpec, platformDriver } from './named/drivers.ts';

/** Most options are the fields of a config file for `coxswain create`. Relative paths start at the working directory. */
export interface ClusterOptions {
  /**
   * Runs nodes as Linux namespaces, Docker containers or Vagrant virtual machines. Default: `namespaces` on Linux, and
   * `docker` elsewhere. `quick`, `controlPlanes` and `from` need `namespaces`.
   */
  readonly driver?: 'namespaces' | 'docker' | 'vagrant';
  /** Holds the nodes' disks, the images and the kubeconfig. Default: `.coxswain` in the working directory. */
  readonly stateDirectory?: string;
  /** The port of 127.0.0.1 at which the API server is published. Default: 6443. Each cluster needs its own. */
  readonly apiPort?: number;
  /** Runs the control plane in two processes. It needs less memory and starts faster, but its parts fail together. */
  readonly allInOne?: boolean;
  /** Runs each node as one process, without kubeadm. It starts faster, and has one node unless `workers` is set. */
  readonly quick?: boolean;
  readonly workers?: number;
  readonly controlPlanes?: 1 | 3 | 5;
  /** A file that `coxswain save` wrote. The cluster starts with its objects, pods and volumes. */
  readonly from?: string;
  readonly podNetworkCidr?: string;
  /** Add-ons to leave out, such as `ingress`. */
  readonly disable?: readonly string[];
  readonly featureGates?: Readonly<Record<string, boolean>>;
  /** Extra flags by component, such as `{ 'kube-apiserver': ['--event-ttl=10m'] }`. */
  readonly extraArgs?: Readonly<Record<string, readonly string[] | Readonly<Record<string, string>>>>;
  /** Host directories that all nodes see, as objects or as `HOST:NODE[:ro]`. */
  readonly mounts?: readonly (
    | string
    | { readonly hostPath: string; readonly nodePath: string; readonly readOnly?: boolean }
  )[];
  /** Gives nodes and pods no outbound access. Default: whether COXSWAIN_OFFLINE is set. */
  readonly offline?: boolean;
  /** The URL of a mirror for each registry, such as `{ 'docker.io': 'https://mirror.example.com' }`. */
  readonly mirrors?: Readonly<Record<string, string>>;
  /** PEM files with CAs that nodes trust in addition to the host's. */
  readonly caFiles?: readonly string[];
  /** Runs a registry that accepts pushes at this port of localhost, or with `true` at 5001. */
  readonly registry?: boolean | number;
  /** Gets a line for each phase of the start, with its duration. */
  readonly onProgress?: (text: string) => void;
}

/**
 * Starts a cluster of three nodes in Linux namespaces, and returns when every node is Ready. A cluster that runs in the
 * state directory already is used as it is. The user's kubeconfig is not changed. Rejects with a ClusterError whose
 * `fix` says what to do.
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
    say: (line: string) => onProgress(`${line}\n`),
  };
  const cluster = new LocalCluster(path.resolve(stateDirectory), host, {
    ...spec,
    driver: spec.driver ?? platformDriver,
  });
  const running = await cluster.start({ from: from === undefined ? undefined : path.resolve(from) });
  const stop: Cluster['stop'] = ({ purge = false } = {}) => cluster.delete({ purge });
  return { ...(await runningCluster(running.options, running.nodes)), stop, [Symbol.asyncDispose]: stop };
}
