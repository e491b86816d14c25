import { rename } from 'node:fs/promises';
import path from 'node:path';
import { must } from '../../base/assert.ts';
import { errorMessage, ignoreErrno } from '../../base/errors.ts';
import { ClusterError, notRunningError } from '../contracts/cluster-error.ts';
import type { ClusterNode } from '../contracts/node.ts';
import type { Progress } from '../contracts/progress.ts';
import { readRegistryConfig } from '../drivers/namespaces/registry-config.ts';
import { atimeSpecEdits } from '../host/atime-options.ts';
import type { Environment } from '../host/host-user.ts';
import { readValue } from '../host/proc.ts';
import { removePath } from '../host/removal.ts';
import { nodePids } from '../host/sandbox-process.ts';
import { Toolbox } from '../host/toolbox.ts';
import { isInUserNamespace } from '../host/user-namespace.ts';
import { hostCaBundle } from '../images/outbound/host-cas.ts';
import { hostPlatform } from '../images/oci/oci.ts';
import type { RegistryConfig } from '../state/formats.ts';
import { sandboxOf } from '../state/layout.ts';
import { isIntact } from '../state/tree-contents.ts';
import { clusterRegistries, findOutdatedNames, outdatedRepository } from './base-images.ts';
import { BuildCache, cacheParts, contextCopyName } from './build-cache.ts';
import { buildahError, StepImages } from './build-output.ts';
import type { BuildRequest, BuiltImage, DirectoryContext, LoadLayout } from './build-request.ts';
import { buildCommand, directoryContexts, exportCommand } from './buildah-arguments.ts';
import { buildahFiles, builderPaths, isUsableMirror } from './buildah-config.ts';
import { layersOf, readStorage, storedArchitecture } from './buildah-storage.ts';
import { runInBuilder, type BuilderMount, type BuilderRun, type BuilderSandbox } from './builder-sandbox.ts';
import { withUplinkSocket } from './cluster-uplink.ts';
import { copiedFilesIn, updateContextCopy } from './context-copy.ts';
import { buildahVersion, installBuildah } from './install-buildah.ts';
import { linkKnownLayers, nameBuiltImage } from './output-layout.ts';
import { withoutPlatformDefaults } from './platform-args.ts';
import { RegistryGateway } from './registry-gateway.ts';
import { recordUsage, trimCache } from './trim-cache.ts';

/** A running cluster of the namespaces driver. */
export interface BuildTarget {
  readonly stateDirectory: string;
  readonly deployDirectory: string;
  readonly nodes: readonly ClusterNode[];
  readonly env: Environment;
  /** Also gets Buildah's output. */
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
  readonly load: LoadLayout;
}

interface BuildSetup extends BuildTarget {
  readonly request: BuildRequest;
  readonly cache: BuildCache;
  /** The build's own directory. */
  readonly directory: string;
  readonly config: RegistryConfig;
  readonly gateway: RegistryGateway;
  /** RUN steps have its network. */
  readonly node: ClusterNode;
  readonly pids: BuilderSandbox['pids'];
}

/** One build, from the installation of Buildah to the trimming of the cache. */
class Build {
  readonly #setup: BuildSetup;
  readonly #version: string;
  readonly #steps = new StepImages();
  readonly #treeBytes = new Map<string, number>();
  constructor(setup: BuildSetup) {
    this.#setup = setup;
    this.#version = buildahVersion(setup.deployDirectory);
  }

  get #storage(): string {
    return this.#setup.cache.pathOf(cacheParts.storage);
  }

  get #programs(): string {
    return this.#setup.cache.pathOf(cacheParts.programs, this.#version);
  }

  get #hasClusterStopped(): boolean {
    return nodePids(sandboxOf(this.#setup.stateDirectory), this.#setup.node.name) === undefined;
  }

  async run(): Promise<BuiltImage> {
    const { load, signal } = this.#setup;
    await this.#install();
    const sandbox = await this.#createSandbox();
    let exported: { readonly id: string; readonly layout: string };
    try {
      await this.#forgetOutdatedImages(sandbox);
      await this.#runSteps(sandbox);
      exported = await this.#export(sandbox);
      signal?.throwIfAborted();
    } catch (err) {
      await this.#tidyCache(sandbox);
      throw err;
    }
    const tidying = this.#tidyCache(sandbox);
    return { id: exported.id, loaded: await load(exported.layout).finally(() => tidying) };
  }

  async #install(): Promise<void> {
    const { cache, directory, deployDirectory, config, progress, signal } = this.#setup;
    if (await isIntact(this.#programs)) {
      return;
    }
    progress.note('Downloading Buildah from Debian');
    const build = { cache: directory, deployDirectory, caFiles: config.network.caFiles, signal };
    await progress.loggedPhase('Buildah installed', (detail) =>
      cache.locked(async () => {
        // Another build may have installed it meanwhile.
        if (!(await isIntact(this.#programs))) {
          await installBuildah(this.#programs, { ...build, progress: detail });
        }
      }, signal),
    );
  }

  async #createSandbox(): Promise<BuilderSandbox> {
    const { stateDirectory, deployDirectory, cache, directory, config, gateway, node, pids, env } = this.#setup;
    const { mirrors, caFiles } = config.network;
    for (const { url } of mirrors.filter((mirror) => !isUsableMirror(mirror))) {
      this.#setup.progress.note(`Warning: builds do not use the mirror ${url}, because its API is not at /v2`);
    }
    const files = buildahFiles({
      gateway: gateway.address,
      clusterRegistries: clusterRegistries(sandboxOf(stateDirectory), config),
      mirrors,
      cas: await hostCaBundle(env, caFiles),
      resolvConf: await node.readFile('/etc/resolv.conf'),
      hosts: await node.readFile('/etc/hosts'),
      specEdits: atimeSpecEdits(),
      inUserNamespace: isInUserNamespace(pids[0]),
      openFilesMax: Number(/^Max open files +\S+ +(\d+)/m.exec(readValue('/proc/self/limits'))?.[1] ?? Infinity),
    });
    const mounts = [
      { source: path.join(this.#programs, 'usr'), target: '/usr', isReadOnly: true },
      { source: this.#storage, target: builderPaths.storage },
      { source: cache.pathOf(cacheParts.runtime), target: builderPaths.runtime },
      { source: directory, target: builderPaths.build },
      { source: cache.pathOf(cacheParts.mounts), target: builderPaths.cacheMounts },
    ];
    return { stateDirectory, deployDirectory, pids, mounts, files };
  }

  async #mustRun(sandbox: BuilderSandbox, command: readonly string[], run?: BuilderRun): Promise<void> {
    const result = await runInBuilder(sandbox, command, run);
    if (result.code === 0) {
      return;
    }
    if (this.#hasClusterStopped) {
      throw new ClusterError('not-up', 'the cluster stopped during the build', 'run "coxswain start"');
    }
    throw buildahError(result);
  }

  async #forgetOutdatedImages(sandbox: BuilderSandbox): Promise<void> {
    const { request, cache, gateway, signal } = this.#setup;
    const { architecture } = hostPlatform();
    await cache.locked(async () => {
      const { clusterImages } = cache.record;
      const { images } = readStorage(this.#storage);
      const outdated = await findOutdatedNames(images, {
        clusterImages,
        digestInCluster: (name) => gateway.digestOf(name),
        // With --platform, Buildah asks the registry itself.
        isForeign: (image) =>
          request.platform === undefined && (storedArchitecture(this.#storage, image) ?? architecture) !== architecture,
      });
      for (const { name, id } of outdated) {
        const script = 'buildah tag "$1" "$2:$1" && buildah rmi "$3"';
        await this.#mustRun(sandbox, ['busybox', 'sh', '-c', script, 'sh', id, outdatedRepository, name], { signal });
      }
      const isCurrent = (name: string): boolean => !outdated.some((image) => image.name === name);
      await cache.updateRecord({ clusterImages: clusterImages.filter(isCurrent) });
    }, signal);
  }

  /** Calls `work` with a directory that has what .dockerignore leaves of each context. */
  async #withContexts(work: (directories: readonly string[]) => Promise<void>): Promise<void> {
    const { request, cache, directory, signal } = this.#setup;
    const borrowed = new Map<string, string>();
    const provide = async (context: DirectoryContext, index: number): Promise<string> => {
      const { ignorePatterns, upload } = context;
      if (ignorePatterns.length === 0 && upload === undefined) {
        return context.directory;
      }
      const name = contextCopyName(context);
      const store = upload?.store ?? path.join(directory, `context-${index}`);
      if (upload === undefined) {
        // The build takes the copy away, so that a concurrent one makes its own.
        await rename(cache.pathOf(name), store).catch(ignoreErrno('ENOENT'));
      }
      this.#treeBytes.set(name, upload?.bytes ?? (await updateContextCopy(context, store, signal)));
      borrowed.set(store, name);
      return copiedFilesIn(store);
    };
    try {
      const directories: string[] = [];
      for (const context of directoryContexts(request)) {
        directories.push(await provide(context, directories.length));
      }
      await work(directories);
    } finally {
      for (const [store, name] of borrowed) {
        await rename(store, cache.pathOf(name)).catch(ignoreErrno('ENOTEMPTY', 'EEXIST', 'ENOENT'));
        await removePath(store);
      }
    }
  }

  #runSteps(sandbox: BuilderSandbox): Promise<void> {
    const { request, progress, signal } = this.#setup;
    const secrets = request.secrets.map(
      ({ base64 }, index) => [builderPaths.secret(index), Buffer.from(base64, 'base64')] as const,
    );
    const dockerfile = withoutPlatformDefaults(request.dockerfile);
    const files = { ...sandbox.files, ...Object.fromEntries(secrets), [builderPaths.dockerfile]: dockerfile };
    const onOutput = (text: string): void => {
      this.#steps.read(text);
      progress.write(text);
    };
    return this.#withContexts((directories) => {
      // Buildah opens a file for writing in order to bind-mount it. What a step writes there goes to an overlay.
      const contexts = directories.map(
        (source, index): BuilderMount => ({ source, target: builderPaths.context(index) }),
      );
      const storedNames = readStorage(this.#storage).images.flatMap(({ names = [] }) => names);
      const withContexts = { ...sandbox, files, mounts: [...sandbox.mounts, ...contexts] };
      return this.#mustRun(withContexts, buildCommand(request, storedNames), { onOutput, signal });
    });
  }

  async #export(sandbox: BuilderSandbox): Promise<{ readonly id: string; readonly layout: string }> {
    const { request, directory, config, progress, signal } = this.#setup;
    const storedId = must(this.#steps.lastImage, 'Buildah prints the ID of the image');
    const { images, layers } = readStorage(this.#storage);
    const image = must(
      images.find(({ id }) => id === storedId),
      'Buildah has the image that it built',
    );
    const layout = path.join(directory, 'layout');
    const id = await progress.loggedPhase('image exported', async (detail) => {
      detail('writing new layers');
      const layersById = new Map(layers.map((layer) => [layer.id, layer]));
      const compressed = await linkKnownLayers(layout, config.layout, layersOf(image, layersById));
      await this.#mustRun(sandbox, exportCommand(storedId, `${builderPaths.build}/layout`), { signal });
      return nameBuiltImage(layout, request.tags, compressed);
    });
    return { id, layout };
  }

  /** Cache mounts have the files of subordinate IDs, which only the toolbox can list. */
  async #measureCacheMounts(): Promise<void> {
    const { stateDirectory, cache } = this.#setup;
    const du = ['du', '--summarize', '--block-size=1', cache.pathOf(cacheParts.mounts)];
    // It fails if a concurrent build removes a file, but still prints the total.
    const { stdout } = await new Toolbox(stateDirectory).run(du, { detached: true });
    this.#treeBytes.set(cacheParts.mounts, Number.parseInt(stdout, 10) || 0);
  }

  /** Never rejects, because the outcome of the build matters more. */
  async #tidyCache(sandbox: BuilderSandbox): Promise<void> {
    // The cluster may have been deleted, and its directory must not come back.
    if (this.#hasClusterStopped) {
      return;
    }
    const { request, cache, directory, gateway, progress } = this.#setup;
    const usage = {
      usedImage: (id: string): boolean => this.#steps.ids.has(id.slice(0, 12)),
      treeBytes: this.#treeBytes,
      clusterImages: gateway.served,
    };
    const buildah = (...args: readonly string[]): Promise<void> => this.#mustRun(sandbox, ['buildah', ...args]);
    try {
      if (/type=cache/i.test(request.dockerfile)) {
        await this.#measureCacheMounts();
      }
      await cache.locked(async () => {
        await recordUsage(cache, usage, Date.now());
        await cache.markFinished(directory);
        if (cache.isIdle) {
          await trimCache(cache, { bytesMax: request.cacheBytesMax, version: this.#version, buildah });
        }
      });
    } catch (err) {
      progress.note(`Warning: cannot trim the build cache: ${errorMessage(err)}`);
    }
  }
}

/** Builds a Dockerfile with Buildah, and loads the image. Other commands can use the cluster until the load. */
export async function buildInCluster(request: BuildRequest, target: BuildTarget): Promise<BuiltImage> {
  const { stateDirectory, nodes, env, signal } = target;
  const root = sandboxOf(stateDirectory);
  const node = nodes.find(({ isUp }) => isUp);
  const pids = node && nodePids(root, node.name);
  if (node === undefined || pids === undefined) {
    throw notRunningError();
  }
  const config = readRegistryConfig(root);
  if (config?.key === undefined) {
    const problem = 'the cluster was started by another user, or by release 1.36.0';
    throw new ClusterError('not-up', problem, 'as the user who created it, run "coxswain stop" and "coxswain start"');
  }
  const { key, network } = config;
  const cache = new BuildCache(stateDirectory);
  return withUplinkSocket(pids[0], { root, config: { ...config, key }, env }, async (uplinkSocket) => {
    const gateway = new RegistryGateway({ uplinkSocket, key, network, env });
    const run = (directory: string): Promise<BuiltImage> =>
      new Build({ ...target, request, cache, directory, config, gateway, node, pids }).run();
    await gateway.start();
    return cache.withBuild(run, signal).finally(() => gateway.close());
  });
}
