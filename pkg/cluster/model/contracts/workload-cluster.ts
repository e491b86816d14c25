import type { ClusterHandle } from '../../../tools/recording/cluster-handle.ts';

/** A snapshot from `snapshot()`, to pass to `restore()` of the same cluster. */
export interface ClusterState {
  readonly name: string;
}

export interface SnapshotOptions {
  /** False treats every pod as if it had the label `coxswain.io/keep-running=true`. Default: true. */
  readonly restartPods?: boolean | undefined;
}

/** Rejects a misspelled option. */
export function requireSnapshotOptions(options: SnapshotOptions): void {
  const { restartPods = true, ...others } = options;
  if (typeof options !== 'object' || typeof restartPods !== 'boolean' || Object.keys(others).length > 0) {
    throw new TypeError(`snapshot() takes { restartPods: false } or nothing, not ${JSON.stringify(options)}`);
  }
}

/** Relative paths are resolved against the working directory. */
export interface BuildImageOptions {
  /** The name that pods use, such as `app:test`. */
  readonly tag: string;
  /** The directory whose files the Dockerfile can copy. Default: the working directory. */
  readonly context?: string;
  /** The path of the Dockerfile. Default: `Dockerfile` in the context. */
  readonly file?: string;
  /** The values of ARG instructions. */
  readonly buildArgs?: Readonly<Record<string, string>>;
  /** The stage to build. Default: the last. */
  readonly target?: string;
}

/**
 * A test cluster with real pods, from `startCluster()` or `CoxswainContainer`. A snapshot is a clean shutdown of your
 * pods, and `restore` and `reset` start them from the saved objects, files and images. Both resolve when what was
 * ready is ready again. `reset` keeps the images that you have loaded under new names.
 */
export interface WorkloadCluster extends ClusterHandle<ClusterState> {
  snapshot(options?: SnapshotOptions): Promise<ClusterState>;
  /**
   * Copies images to every node, as `coxswain image load` does. A source is the name of an image in the local container
   * engine, or the path of an archive or an OCI layout. An error names the source.
   */
  loadImage(...sources: readonly string[]): Promise<void>;
  /**
   * Returns the URL on the host of a Service, an Ingress or an HTTPRoute, as `coxswain url` does. `service` is
   * `[NAMESPACE/]NAME[:PORT]`, `ingress/[NAMESPACE/]NAME[:HOST]` or `httproute/[NAMESPACE/]NAME[:HOST]`. The defaults
   * are the namespace `default`, and the first port or host.
   */
  url(service: string): Promise<string>;
  /** Builds a Dockerfile, and loads the image. The error of a failed build ends with the output of its steps. */
  buildImage(options: BuildImageOptions): Promise<void>;
  /**
   * Writes the logs of the nodes and of all containers to a directory, as `coxswain logs` does. It collects what it can
   * from a broken cluster, and resolves with one line for each item that is missing.
   */
  exportLogs(directory: string): Promise<readonly string[]>;
}
