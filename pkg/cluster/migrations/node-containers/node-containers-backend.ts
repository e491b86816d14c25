import { SystemClock } from '../../../base/clock.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { isControlPlane, type NodeSpec } from '../../model/contracts/topology.ts';
import { specOfNodes, withChanges, type CompleteSpec } from '../../model/settings/cluster-spec.ts';
import { withoutGoneCas } from '../../host/host-paths.ts';
import type { BackendContext, ClusterStatus, StartedCluster, StartRequest } from '../../drivers/backend.ts';
import type { ClusterContainer } from '../../drivers/docker/cluster-container.ts';
import { labelFilter } from '../../drivers/docker/cluster-engine.ts';
import { containerName, portLabel } from '../../drivers/docker/container-config.ts';
import { execCommand } from '../../drivers/docker/container-exec.ts';
import { DockerBackend, specsInContainer } from '../../drivers/docker/docker-backend.ts';
import { DockerDriver } from '../../drivers/docker/docker-driver.ts';
import type { EngineObjects } from '../../drivers/docker/engine-objects.ts';
import { shutDown, throwIfInterrupted, type ShutdownResult } from '../../modes/shutdown/shut-down.ts';
import { sendCall } from '../../service/send-call.ts';
import { conversionPaths, type Conversion } from './conversion.ts';
import { copyNodes } from './copy-nodes.ts';
import { NodeContainer } from './node-container.ts';
import { removeIfUnused } from '../../drivers/docker/engine.ts';

/** Lists, stops and converts a cluster that has a container for each node. No other command gets to its nodes. */
export class NodeContainersBackend extends DockerBackend {
  readonly #context: BackendContext;
  constructor(context: BackendContext, objects: EngineObjects) {
    super(context, objects);
    this.#context = context;
  }

  async #nodes(): Promise<readonly NodeContainer[]> {
    await this.objects.list();
    const nodes = this.objects.nodeRows.map((row) => new NodeContainer(this.objects.engine.docker, row));
    return nodes.toSorted((a, b) => a.ip.localeCompare(b.ip, 'en', { numeric: true }));
  }

  override async status(): Promise<ClusterStatus> {
    const nodes = await this.#nodes();
    // The port is a part of the control plane's container.
    return { state: nodes.some(({ isUp }) => isUp) ? 'running' : 'stopped', nodes, holdsApiPort: true };
  }

  override stop(force: boolean): Promise<ShutdownResult> {
    const { stateDirectory, host } = this.#context;
    const driver = { nodes: () => this.#nodes(), halt: () => this.objects.halt() };
    return shutDown({ ...host, stateDirectory, driver, mode: {}, clock: new SystemClock() }, host, force);
  }

  /** Without a record and a kubeconfig, the migration does not look for the nodes. A start would create new ones. */
  override async start(request: StartRequest): Promise<StartedCluster> {
    await this.convert();
    return super.start(request);
  }

  /** Returns the settings, with those that only the containers have. */
  #specOf(nodes: readonly NodeContainer[]): CompleteSpec {
    const apiPort = Number(this.objects.nodeRows[0]?.Labels[portLabel]) || undefined;
    return withChanges(withoutGoneCas(this.#context.spec).spec, { ...specOfNodes(nodes), apiPort });
  }

  /**
   * Copies the nodes into the cluster's directory in the engine's volume, and then removes their containers. The
   * cluster's own container keeps running, with its nodes off.
   */
  async convert(): Promise<void> {
    const { stateDirectory, host } = this.#context;
    if ((await this.status()).state === 'running') throwIfInterrupted(await this.stop(false));
    // An interrupted conversion may still be writing in that container.
    await this.objects.halt();
    await this.check();
    const nodes = await this.#nodes();
    const spec = this.#specOf(nodes);
    const driver = new DockerDriver({ ...host, stateDirectory, spec }, this.objects);
    const cluster = await driver.startContainer(() => this.objects.halt());
    if (!(await this.#hasCopy(cluster, nodes))) await this.#copy(cluster, nodes, spec);
    await host.progress.phase("nodes' containers removed", () => this.#removeNodes(nodes));
  }

  async #hasCopy(cluster: ClusterContainer, nodes: readonly NodeContainer[]): Promise<boolean> {
    const { stdout } = await execCommand(cluster.container, ['cat', conversionPaths(cluster.directory).copiedIds]);
    return nodes.every(({ container }) => stdout.includes(container.id));
  }

  async #copy(cluster: ClusterContainer, nodes: readonly NodeContainer[], spec: CompleteSpec): Promise<void> {
    const { progress, print, signal } = this.#context.host;
    if (!nodes.some(isControlPlane)) {
      const fix = 'copy what you need from the other containers with "docker cp", and delete the cluster';
      throw new ClusterError('bad-file', "the container of the cluster's control plane has been removed", fix);
    }
    await progress.phase('nodes copied', (detail) => copyNodes(nodes, cluster, { detail, signal }));
    const conversion: Conversion = {
      spec: specsInContainer(spec, { recorded: spec, changes: {} }).spec,
      nodes: nodes.map(
        ({ name, ip }): NodeSpec => ({ name, ip, role: isControlPlane({ name }) ? 'control-plane' : 'worker' }),
      ),
      containerIds: nodes.map(({ container }) => container.id),
    };
    await sendCall(cluster.connect, { method: 'adoptNodes', params: conversion }, { progress, print });
    signal?.throwIfAborted();
  }

  /** The network goes first, because only the containers show that the conversion is unfinished. */
  async #removeNodes(nodes: readonly NodeContainer[]): Promise<void> {
    const { docker, label } = this.objects.engine;
    for (const { Id, Name } of await docker.listNetworks({ filters: labelFilter(label) })) {
      if (Name === containerName(label)) continue;
      // The user's own containers may be connected to it, and Podman counts stopped ones. "delete" tries again.
      await removeIfUnused(docker.getNetwork(Id));
    }
    for (const { container } of nodes) await container.remove({ force: true, v: true });
  }
}
