import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { buildEntries } from '../../host/rootfs.ts';
import type { LoadedImage } from '../../images/load-images.ts';
import { callAgent, type AgentCaller, type NodeState } from './agent-protocol.ts';
import { readCacheArchive } from './cache-archive.ts';
import { clusterDirectory, sharedCache, volumeMount } from './container-config.ts';
import { openCommand } from './container-exec.ts';
import { archiveOf, downloadFile, installationArchives, installationStamp, uploadFile } from './container-files.ts';
import { NestedNode } from './container-node.ts';
import { unlessMissing } from './engine.ts';
import type { Installation } from '../../host/package-directory.ts';

/** Podman extracts an archive into a volume only if the destination is in that volume. */
const inVolume = (file: string): string => file.slice(volumeMount.Target.length);

/** Returns the command that runs deploy/node/docker/cluster-container.sh of a cluster's installation. */
export function containerCommand(label: string, ...args: readonly string[]): string[] {
  return ['bash', `${clusterDirectory(label)}/installation/deploy/node/docker/cluster-container.sh`, ...args];
}

/**
 * The container in which a cluster runs with the namespaces driver. All its data is in the engine's volume: a copy of
 * Coxswain in `installation`, the cluster in `state`, and the file that is on its way to or from the host.
 */
export class ClusterContainer {
  readonly container: Docker.Container;
  readonly #label: string;
  constructor(container: Docker.Container, label: string) {
    this.container = container;
    this.#label = label;
  }

  get #directory(): string {
    return clusterDirectory(this.#label);
  }

  /** The containers of other clusters see this file at the same path. */
  get transferFile(): string {
    return `${this.#directory}/transfer.tar`;
  }

  #read(file: string): Promise<string | undefined> {
    return unlessMissing(downloadFile(this.container, file).then(text));
  }

  /** Copies Coxswain into the volume, unless it is there. The container may be stopped. */
  async install(installation: Installation): Promise<void> {
    const [target, stamp] = [`${this.#directory}/installation`, installationStamp(installation)];
    if ((await this.#read(`${target}/stamp`)) === stamp) return;
    const last = archiveOf([{ target: `${inVolume(target)}/stamp`, content: stamp, mode: 0o644 }]);
    for (const part of [...installationArchives(installation, inVolume(target)), last])
      await this.container.putArchive(part, { path: volumeMount.Target });
  }

  /** Whether the volume has a build that this cluster can start from. */
  async hasImages(): Promise<boolean> {
    for (const cache of [`${this.#directory}/state/cache`, `${sharedCache}/coxswain/images`])
      if ((await this.#read(`${cache}/layout/index.json`)) !== undefined) return true;
    return false;
  }

  /** Gives the cluster the build in a cache of the host. */
  async seedImages(cache: string): Promise<void> {
    const names = await buildEntries(cache, 'portable');
    const move = `--transform=flags=rh;s,^,${inVolume(this.#directory).slice(1)}/state/cache/,`;
    await readCacheArchive(cache, [move, ...names], (archive) =>
      this.container.putArchive(archive, { path: volumeMount.Target }),
    );
  }

  /** Calls a method of the agent. See lifecycle/container-agent.ts. */
  call(method: string, params: unknown, caller?: AgentCaller): Promise<unknown> {
    return callAgent(this.container, containerCommand(this.#label, 'cluster', 'agent'), { method, params }, caller);
  }

  async loadArchive(archive: string): Promise<readonly LoadedImage[]> {
    await uploadFile(this.container, archive, this.transferFile);
    return (await this.call('load', { file: this.transferFile })) as readonly LoadedImage[];
  }

  /** Starts cluster-container.sh, and returns its standard input and output. */
  open(...args: readonly string[]): Promise<Duplex> {
    return openCommand(this.container, containerCommand(this.#label, ...args));
  }

  nodesOf(states: readonly NodeState[]): readonly NestedNode[] {
    const shell = containerCommand(this.#label, 'shell', `--state-dir=${this.#directory}/state`);
    return states.map((state) => {
      const { name } = state;
      return new NestedNode(state, this.container, [...shell, name, '--'], (action) =>
        this.call('node', { name, action }),
      );
    });
  }

  async nodes(): Promise<readonly NestedNode[]> {
    return this.nodesOf((await this.call('nodes', {})) as readonly NodeState[]);
  }
}
