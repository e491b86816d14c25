import type Docker from 'dockerode';
import type { DownOptions } from '../../model/contracts/node.ts';
import { stateFiles } from '../../model/state/layout.ts';
import { connectClusterEngine, labelFilter, recordEngine, type ClusterEngine } from './cluster-engine.ts';
import { portLabel } from './container-config.ts';
import { killContainer } from './container-exec.ts';
import { engineFacts, type EngineFacts } from './engine.ts';
import { removeNodeImages } from './image-names.ts';
import { PortForwarder } from './port-forwarder.ts';
import { removeClusterData } from './volume.ts';

/** A container with this label is a single node, which a migration converts. The value is the node's name. */
export const nodeLabel = 'io.coxswain.machine';

/** A cluster's containers and network in its engine, and the process that forwards their ports. */
export class EngineObjects {
  readonly forwarder: PortForwarder;
  /** The cluster's container, if it existed at the last listing. */
  rows: readonly Docker.ContainerInfo[] = [];
  /** The containers with `nodeLabel`. They are stopped and removed with the cluster's. */
  nodeRows: readonly Docker.ContainerInfo[] = [];
  engine: ClusterEngine;
  readonly #stateDirectory: string;
  #facts: EngineFacts | undefined;
  private constructor(stateDirectory: string, engine: ClusterEngine) {
    this.#stateDirectory = stateDirectory;
    this.engine = engine;
    this.forwarder = new PortForwarder(stateDirectory);
  }

  static async connect(stateDirectory: string): Promise<EngineObjects> {
    const objects = new EngineObjects(stateDirectory, await connectClusterEngine(stateDirectory, process.env));
    await objects.list();
    return objects;
  }

  async list(): Promise<readonly Docker.ContainerInfo[]> {
    const { docker, label } = this.engine;
    const rows = await docker.listContainers({ all: true, filters: labelFilter(label) });
    this.nodeRows = rows.filter(({ Labels }) => nodeLabel in Labels);
    this.rows = rows.filter((row) => !this.nodeRows.includes(row));
    return this.rows;
  }

  async #allContainers(): Promise<readonly Docker.Container[]> {
    await this.list();
    return [...this.rows, ...this.nodeRows].map(({ Id }) => this.engine.docker.getContainer(Id));
  }

  /** The port of the engine's host at which the containers publish the API server. */
  get apiPort(): number | undefined {
    return Number(this.rows[0]?.Labels[portLabel]) || undefined;
  }

  async facts(): Promise<EngineFacts> {
    return (this.#facts ??= await engineFacts(this.engine.docker));
  }

  /** Call this before a container is created. */
  async record(image?: string): Promise<void> {
    this.engine = { ...this.engine, image };
    await recordEngine(this.#stateDirectory, this.engine);
  }

  async halt(): Promise<void> {
    await Promise.all((await this.#allContainers()).map(killContainer));
    await this.forwarder.cleanUp();
  }

  async remove({ purge, keepsSharedImages = false }: DownOptions): Promise<void> {
    const { docker, label, image } = this.engine;
    const containers = await this.#allContainers();
    await Promise.all(containers.map((container) => container.remove({ force: true, v: true })));
    for (const { Id } of await docker.listNetworks({ filters: labelFilter(label) }))
      await docker.getNetwork(Id).remove();
    await this.forwarder.cleanUp();
    const used = this.rows[0]?.ImageID ?? image;
    if (used !== undefined) await removeClusterData(docker, label, used, purge && !keepsSharedImages);
    if (purge && !keepsSharedImages) await removeNodeImages(docker);
    await stateFiles.engine.remove(this.#stateDirectory);
  }
}
