/**
 * The operations on a running cluster. They run beside its nodes: in the command with the namespaces driver, and in the
 * container with the docker driver and with Testcontainers. Each takes one object, and its parameters and its result
 * are JSON. A new operation needs a method and a row of `operationRules`.
 */
import type { Readable } from 'node:stream';
import { must } from '../../base/assert.ts';
import { SystemClock } from '../../base/clock.ts';
import type { BuildRequest, BuiltImage } from '../builder/build-request.ts';
import type { DockerEndpoint } from '../builder/docker-endpoint.ts';
import { type ClusterAgents, requireCheckpointName } from '../checkpoint/contracts.ts';
import { rollBack, type RollbackOptions } from '../checkpoint/roll-back.ts';
import { deleteCheckpoint, takeCheckpoint } from '../checkpoint/take-checkpoint.ts';
import type { ImageManager, RemovedImage } from '../images/image-manager.ts';
import type { ListedImage } from '../images/list-images.ts';
import type { LoadedImage } from '../images/load-images.ts';
import type { StoredLayer } from '../images/oci/oci-layout.ts';
import type { ImageUser } from '../images/retention/image-users.ts';
import type { PrunedImages } from '../images/retention/unused-images.ts';
import type { DriverFeature } from '../model/contracts/driver-features.ts';
import type { Progress } from '../model/contracts/progress.ts';
import type { SnapshotOptions } from '../model/contracts/workload-cluster.ts';

export interface SaveResult {
  readonly bytes: number;
  /** How long the cluster was paused. */
  readonly pausedMs: number;
  /** One line for each item that the file lacks. */
  readonly leftOut?: readonly string[];
}

interface ClusterBuilder {
  build(request: BuildRequest): Promise<BuiltImage>;
  open(cacheBytesMax: number): Promise<DockerEndpoint>;
  forgetImages(names: readonly string[], cacheBytesMax: number): Promise<void>;
}

/** What differs between nodes in namespaces and a node that is a container. */
export interface ClusterParts {
  /** Rejects if the images cannot be used in this way. */
  images(use: 'read' | 'change'): Promise<ImageManager>;
  /** Returns the pods and workloads whose images must stay. */
  listImageUsers(): Promise<readonly ImageUser[]>;
  /** Opens a session with the checkpoint agent of each node, after any other session has ended. */
  withAgents(use: (agents: ClusterAgents) => Promise<void>): Promise<void>;
  /** Waits for what a checkpoint of a new cluster must not interrupt. */
  finishSetup?(): Promise<void>;
  save(file: string): Promise<SaveResult>;
  /** Testcontainers has none, and builds with the container engine. */
  readonly builder?: ClusterBuilder;
}

interface CheckpointName {
  readonly name: string;
}

class Operations {
  readonly #parts: ClusterParts;
  readonly #progress: Progress;

  constructor(parts: ClusterParts, progress: Progress) {
    this.#parts = parts;
    this.#progress = progress;
  }

  async listImages(): Promise<readonly ListedImage[]> {
    return (await this.#parts.images('read')).list();
  }

  /** Returns the layers that the archive of `loadArchive` may leave out. */
  async listLayers(): Promise<readonly StoredLayer[]> {
    return (await this.#parts.images('read')).layers();
  }

  /** Copies archives, OCI layouts and images of Docker or Podman to all nodes, and to those that are added later. */
  loadImages({ sources }: { readonly sources: readonly string[] }): Promise<readonly LoadedImage[]> {
    return this.#changeImages('images loaded', (images, detail) => images.load(sources, detail));
  }

  /** Loads the archive that follows a request from another host. The caller shows the progress as its own status. */
  async loadArchive(_params: object, archive: Readable): Promise<readonly LoadedImage[]> {
    return (await this.#parts.images('change')).load([archive], this.#progress.write);
  }

  /** Writes a built-in or loaded image to an archive for `docker load`, in which it has the name `tag`. */
  async exportImage(params: { readonly name: string; readonly tag: string; readonly file: string }): Promise<void> {
    await (await this.#parts.images('read')).export(params.name, params.tag, params.file);
  }

  tagImage({ reference, newName }: { readonly reference: string; readonly newName: string }): Promise<LoadedImage> {
    return this.#changeImages('image tagged', (images, detail) => images.tag(reference, newName, detail));
  }

  /** Without `force`, it refuses an image that a pod names. */
  removeImages(params: {
    readonly references: readonly string[];
    readonly force: boolean;
  }): Promise<readonly RemovedImage[]> {
    const { references, force } = params;
    return this.#changeImages('images removed', (images, detail) => images.remove(references, force, detail));
  }

  /** Removes the images that no pod, workload revision or checkpoint needs. */
  pruneImages({ cacheBytesMax }: { readonly cacheBytesMax: number }): Promise<PrunedImages> {
    return this.#changeImages('unused images', async (images, detail) => {
      const pruned = await images.prune(() => this.#parts.listImageUsers(), detail);
      detail('updating the builder');
      await this.#parts.builder?.forgetImages(pruned.names, cacheBytesMax);
      return pruned;
    });
  }

  /** Builds a Dockerfile, and loads the image. Only the load takes the cluster's lock. */
  build(request: BuildRequest): Promise<BuiltImage> {
    return this.#builder.build(request);
  }

  /** Opens the builder to Docker's clients. */
  openBuilder({ cacheBytesMax }: { readonly cacheBytesMax: number }): Promise<DockerEndpoint> {
    return this.#builder.open(cacheBytesMax);
  }

  /** Records the objects, files and images. Unless `keepsExisting` is set, it replaces a checkpoint with that name. */
  async checkpoint(params: CheckpointName & SnapshotOptions & { readonly keepsExisting?: boolean }): Promise<void> {
    const { name, restartPods, keepsExisting = false } = params;
    requireCheckpointName(name);
    await this.#parts.finishSetup?.();
    await this.#withAgents('checkpoint taken', async (agents, options) => {
      if (keepsExisting && (await agents.objects.has(name))) return;
      await takeCheckpoint(agents, name, { ...options, restartPods });
    });
  }

  /** Resolves when what was ready is ready again. The nodes keep running. After a power cut, repeat it. */
  async rollback(params: CheckpointName & { readonly keepsNewImages?: boolean }): Promise<void> {
    const { name, keepsNewImages = false } = params;
    requireCheckpointName(name);
    await this.#withAgents('rolled back', (agents, options) => rollBack(agents, name, { ...options, keepsNewImages }));
  }

  async deleteCheckpoint({ name }: CheckpointName): Promise<void> {
    requireCheckpointName(name);
    await this.#withAgents('checkpoint deleted', (agents) => deleteCheckpoint(agents, name));
  }

  save({ file }: { readonly file: string }): Promise<SaveResult> {
    return this.#parts.save(file);
  }

  get #builder(): ClusterBuilder {
    return must(this.#parts.builder, 'only a cluster with a builder is asked to build');
  }

  #changeImages<T>(
    title: string,
    change: (images: ImageManager, detail: (text: string) => void) => Promise<T>,
  ): Promise<T> {
    return this.#progress.loggedPhase(title, async (detail) => change(await this.#parts.images('change'), detail));
  }

  #withAgents(title: string, use: (agents: ClusterAgents, options: RollbackOptions) => Promise<void>): Promise<void> {
    const note = (text: string): void => this.#progress.note(text);
    return this.#progress.loggedPhase(title, (progress) =>
      this.#parts.withAgents((agents) => use(agents, { clock: new SystemClock(), note, progress })),
    );
  }
}

export type OperationName = keyof Operations;
export type ClusterService = Pick<Operations, OperationName>;

export interface OperationRule {
  /** The command that an error names if the cluster lacks the operation. */
  readonly feature: DriverFeature;
  /** An exclusive operation also needs all nodes, and one Kubernetes version. */
  readonly lock: 'none' | 'shared' | 'exclusive';
  /** Whether it writes the parameter `file`, which is a path of the caller's host. */
  readonly writesFile?: true;
}

export const operationRules: Readonly<Record<OperationName, OperationRule>> = {
  listImages: { feature: 'image', lock: 'shared' },
  listLayers: { feature: 'load', lock: 'shared' },
  loadImages: { feature: 'load', lock: 'shared' },
  loadArchive: { feature: 'load', lock: 'shared' },
  exportImage: { feature: 'image', lock: 'shared', writesFile: true },
  tagImage: { feature: 'image', lock: 'shared' },
  removeImages: { feature: 'image', lock: 'shared' },
  pruneImages: { feature: 'image', lock: 'shared' },
  build: { feature: 'image build', lock: 'none' },
  openBuilder: { feature: 'docker-env', lock: 'none' },
  checkpoint: { feature: 'checkpoint', lock: 'exclusive' },
  rollback: { feature: 'rollback', lock: 'exclusive' },
  deleteCheckpoint: { feature: 'checkpoint', lock: 'exclusive' },
  save: { feature: 'save', lock: 'exclusive', writesFile: true },
};

/** Runs one operation. Only `loadArchive` has a body. */
export type OperationCall = (name: OperationName, params: object, body?: Readable) => Promise<unknown>;

/** Returns a service whose operations all go through one function. They need no `this`. */
export function forwardingService(call: OperationCall): ClusterService {
  const names = Object.keys(operationRules) as readonly OperationName[];
  const methods = names.map((name) => [name, (params: object = {}, body?: Readable) => call(name, params, body)]);
  return Object.fromEntries(methods) as ClusterService;
}

export function callOperation(
  service: ClusterService,
  ...[name, params, body]: Parameters<OperationCall>
): Promise<unknown> {
  return Reflect.apply(service[name], service, [params, body]) as Promise<unknown>;
}

/** Returns the service in the process that does the work. */
export function localService(parts: ClusterParts, progress: Progress): ClusterService {
  const operations = new Operations(parts, progress);
  return forwardingService((...call) => callOperation(operations, ...call));
}
