/** The object that `startCluster()` returns. */
import { randomBytes } from 'node:crypto';
import path from 'node:path';
import { type Advice, formatAdvice } from '../../base/advice.ts';
import { inspect } from 'node:util';
import { errorMessage } from '../../base/errors.ts';
import { recordCluster } from '../../tools/recording/record-on-failure.ts';
import { noteCluster } from '../../tools/recording/running-tests.ts';
import type { ClusterHost } from '../../cluster/drivers/backend.ts';
import { readLibraryBuild } from '../../cluster/builder/library-options.ts';
import { ClusterError } from '../../cluster/model/contracts/cluster-error.ts';
import type { Cluster, PublishedPort, StopOptions } from '../../cluster/model/contracts/node.ts';
import { Progress } from '../../cluster/model/contracts/progress.ts';
import {
  type BuildImageOptions,
  type ClusterState,
  requireSnapshotOptions,
  type SnapshotOptions,
} from '../../cluster/model/contracts/workload-cluster.ts';
import { hostNames } from '../../cluster/model/contracts/topology.ts';
import type { LoopbackChange } from '../../cluster/model/settings/loopback-change.ts';
import { withServer } from '../../cluster/host/admin-kubeconfig.ts';
import { readConnection } from '../../cluster/host/connection.ts';
import { LocalCluster } from '../../cluster/cluster.ts';
import type { RemovableCluster } from '../../cluster/temporary/temporary-cluster.ts';
import { exportLogs } from '../../cluster/operations/export-logs.ts';
import { logSources } from '../../cluster/operations/log-sources.ts';
import { publishedPorts, publishedUrl } from '../../cluster/operations/published-ports.ts';
import { toolEnvironment } from '../../cluster/operations/tool-environment.ts';
import { kubeconfigOf } from '../../cluster/model/state/layout.ts';

const buildOutputCharactersMax = 8_000;

class ClusterOperations {
  readonly #running: RemovableCluster;
  readonly #host: ClusterHost;
  readonly #noted: ReturnType<typeof noteCluster>;
  readonly #stopped = new AbortController();
  readonly #pending = new Set<Promise<unknown>>();
  /** The latest checkpoint or rollback. The cluster's lock alone would not keep them in the order of their calls. */
  #lastInOrder: Promise<unknown> = Promise.resolve();
  /** The checkpoint to which `reset` returns. A cluster that was found may have the user's own "initial". */
  readonly #initial: string;
  readonly #snapshots = new Set<string>();
  #initialError: ClusterError | undefined;

  constructor(running: RemovableCluster, host: ClusterHost, kubeconfig: string) {
    this.#running = running;
    this.#initial = running.foundState === 'none' ? 'initial' : 'library-initial';
    this.#host = { ...host, signal: this.#stopped.signal };
    this.#noted = noteCluster({ kubeconfig });
  }

  /** Each operation gets its own LocalCluster, which would let a concurrent call pass the lock that it holds. */
  async #run<T>(operation: (cluster: LocalCluster) => Promise<T>, host = this.#host): Promise<T> {
    this.#stopped.signal.throwIfAborted();
    const { stateDirectory, spec } = this.#running;
    const result = operation(new LocalCluster(stateDirectory, host, { driver: spec.driver }));
    this.#pending.add(result);
    try {
      return await result;
    } finally {
      this.#pending.delete(result);
    }
  }

  #runInOrder(operation: (cluster: LocalCluster) => Promise<void>): Promise<void> {
    const result = this.#lastInOrder.then(() => this.#run(operation));
    this.#lastInOrder = result.catch(() => undefined);
    return result;
  }

  /** A cluster that cannot have checkpoints, such as one of the vagrant driver, is still usable without `reset`. */
  async saveInitialState(): Promise<void> {
    try {
      // The pods of a cluster that was found are the user's, who has not asked for a restart.
      const restartPods = this.#running.foundState === 'none';
      await this.#run(({ service }) => service.checkpoint({ name: this.#initial, restartPods }));
    } catch (cause) {
      const problem = `cannot reset the cluster, because its initial state was not saved: ${errorMessage(cause)}`;
      const fix = cause instanceof ClusterError ? cause.advice : 'stop the cluster, and start another one';
      this.#initialError = new ClusterError('command-failed', problem, fix, { cause });
    }
  }

  async snapshot(options: SnapshotOptions = {}): Promise<ClusterState> {
    requireSnapshotOptions(options);
    // Several processes can use the cluster of one state directory.
    const name = `snapshot-${randomBytes(6).toString('hex')}`;
    await this.#runInOrder(({ service }) => service.checkpoint({ ...options, name }));
    this.#snapshots.add(name);
    return { name };
  }

  restore(state: ClusterState | undefined): Promise<void> {
    return this.#runInOrder(async (cluster) => {
      if (typeof state?.name !== 'string') throw new TypeError('restore() needs the result of "await snapshot()"');
      await this.#noted.beforeLoss(false);
      await cluster.service.rollback({ name: state.name, keepsNewImages: state.name === this.#initial });
    });
  }

  async reset(): Promise<void> {
    if (this.#initialError !== undefined) throw this.#initialError;
    await this.restore({ name: this.#initial });
  }

  async loadImage(sources: readonly string[]): Promise<void> {
    await this.#run(({ service }) => service.loadImages({ sources }));
  }

  async buildImage(options: BuildImageOptions): Promise<void> {
    const request = await readLibraryBuild(options, this.#running.stateDirectory);
    let output = '';
    const progress = new Progress((text) => {
      output = (output + formatAdvice(text)).slice(-buildOutputCharactersMax);
      this.#host.progress.write(text);
    });
    const host = { ...this.#host, progress, print: (line: Advice): void => progress.note(line) };
    try {
      await this.#run(({ service }) => service.build(request), host);
    } catch (err) {
      if (!(err instanceof ClusterError) || output === '') throw err;
      throw new ClusterError(err.code, `${err.message}\n${output.trimEnd()}`, err.advice, { cause: err.cause });
    }
  }

  exportLogs(directory: string): Promise<readonly string[]> {
    return this.#run(async (cluster) => {
      const { nodes } = await cluster.status();
      return exportLogs(await logSources(cluster.stateDirectory, nodes, this.#host.bundle), path.resolve(directory));
    });
  }

  url(service: string): Promise<string> {
    return this.#run((cluster) => publishedUrl(cluster, service));
  }

  publishedPorts(): Promise<readonly PublishedPort[]> {
    return this.#run(async (cluster) => publishedPorts((await cluster.open()).publishedPorts()));
  }

  get internalServer(): string {
    return new LocalCluster(this.#running.stateDirectory, this.#host).internalServer;
  }

  async changeLoopbackPort(action: keyof LoopbackChange, port: number): Promise<void> {
    if (!Number.isInteger(port) || port < 1 || port > 65_535) {
      throw new TypeError(`${action}HostLoopbackPort() takes a port from 1 to 65535, not ${inspect(port)}`);
    }
    await this.#runInOrder((cluster) => cluster.changeLoopbackPorts({ [action]: [port] }));
  }

  async saveTo(file: string): Promise<void> {
    await this.#run(({ service }) => service.save({ file: path.resolve(file) }));
  }

  /** Interrupts the operations that a test has left running when it timed out. */
  async stop(options?: StopOptions): Promise<void> {
    await this.#noted.beforeLoss(true);
    this.#stopped.abort(new ClusterError('not-up', 'the cluster was stopped', 'call startCluster() again'));
    await Promise.allSettled(this.#pending);
    if (this.#running.foundState !== 'none') await this.#deleteSnapshots();
    await this.#running.remove(options);
  }

  /** They would fill the disks of a cluster that outlives this process. */
  async #deleteSnapshots(): Promise<void> {
    const { stateDirectory, spec } = this.#running;
    const host = { ...this.#host, signal: new AbortController().signal };
    const cluster = new LocalCluster(stateDirectory, host, { driver: spec.driver });
    for (const name of this.#snapshots) {
      this.#snapshots.delete(name);
      await cluster.service
        .deleteCheckpoint({ name })
        .catch((err: unknown) => host.print(`Warning: cannot delete the checkpoint ${name}: ${errorMessage(err)}`));
    }
  }
}

/** Saves the state to which `reset` returns. The members of the result are plain functions, which need no `this`. */
export async function createHandle(running: RemovableCluster, host: ClusterHost): Promise<Cluster> {
  const kubeconfigFile = kubeconfigOf(running.stateDirectory);
  const kubeconfig = readConnection(running.stateDirectory);
  const operations = new ClusterOperations(running, host, kubeconfig);
  await operations.saveInitialState();
  return {
    kubeconfig,
    kubeconfigFile,
    get env() {
      return toolEnvironment(running.stateDirectory, process.env);
    },
    nodes: running.nodes,
    snapshot: (options) => operations.snapshot(options),
    restore: (state) => operations.restore(state),
    reset: () => operations.reset(),
    record: (file, options) => recordCluster({ kubeconfig }, file, options),
    loadImage: (...sources) => operations.loadImage(sources),
    buildImage: (options) => operations.buildImage(options),
    exportLogs: (directory) => operations.exportLogs(directory),
    url: (service) => operations.url(service),
    publishedPorts: () => operations.publishedPorts(),
    internalKubeconfig: () => withServer(kubeconfig, operations.internalServer),
    allowHostLoopbackPort: (port) => operations.changeLoopbackPort('allow', port).then(() => `${hostNames[0]}:${port}`),
    closeHostLoopbackPort: (port) => operations.changeLoopbackPort('close', port),
    saveTo: (file) => operations.saveTo(file),
    stop: (options) => operations.stop(options),
    [Symbol.asyncDispose]: () => operations.stop(),
  };
}
