import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type Docker from 'dockerode';
import type { Caller } from '../../service/call-protocol.ts';
import { type Connect, sendCall } from '../../service/send-call.ts';
import type { AgentMethods, NodeState } from './agent-methods.ts';
import { clusterDirectory, volumeMount } from './container-config.ts';
import { connectCommand, openCommand } from './container-exec.ts';
import { archiveOf, downloadFile, installationArchive, installationStamp } from './container-files.ts';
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
 * Coxswain in `installation`, the cluster in `state`, and the file that is on its way from the host.
 */
export class ClusterContainer {
  readonly container: Docker.Container;
  readonly #label: string;
  constructor(container: Docker.Container, label: string) {
    this.container = container;
    this.#label = label;
  }

  /** The cluster's directory in the volume. */
  get directory(): string {
    return clusterDirectory(this.#label);
  }

  /** The containers of other clusters see this file at the same path. */
  get transferFile(): string {
    return `${this.directory}/transfer.tar`;
  }

  get installationDirectory(): string {
    return `${this.directory}/installation`;
  }

  /** Whether the volume has a copy of this installation. The container may be stopped. */
  async has(installation: Installation): Promise<boolean> {
    const stamp = await unlessMissing(downloadFile(this.container, `${this.installationDirectory}/stamp`).then(text));
    return stamp === installationStamp(installation);
  }

  /** Copies Coxswain into the volume. */
  async install(installation: Installation): Promise<void> {
    const target = inVolume(this.installationDirectory);
    const stamp = archiveOf([{ target: `${target}/stamp`, content: installationStamp(installation), mode: 0o644 }]);
    for (const part of [installationArchive(installation, target), stamp])
      await this.container.putArchive(part, { path: volumeMount.Target });
  }

  /** Starts the agent for one call. See pkg/cluster/container-agent.ts. */
  readonly connect: Connect = (input) =>
    connectCommand(this.container, containerCommand(this.#label, 'cluster', 'agent'), input);

  agent(caller?: Caller): AgentMethods {
    const remoteMethod = (method: string) => (params: object) => sendCall(this.connect, { method, params }, caller);
    return new Proxy({} as AgentMethods, { get: (_, method: string) => remoteMethod(method) });
  }

  /** Starts cluster-container.sh, and returns its standard input and output. */
  open(...args: readonly string[]): Promise<Duplex> {
    return openCommand(this.container, containerCommand(this.#label, ...args));
  }

  openBuildRelay(): Promise<Duplex> {
    return this.open('internal', 'build-relay', `--state-dir=${this.directory}/state`);
  }

  nodesOf(states: readonly NodeState[]): readonly NestedNode[] {
    const shell = containerCommand(this.#label, 'shell', `--state-dir=${this.directory}/state`);
    return states.map((state) => {
      return new NestedNode(state, this.container, [...shell, state.name, '--'], this.agent());
    });
  }

  async nodes(): Promise<readonly NestedNode[]> {
    return this.nodesOf(await this.agent().nodes({}));
  }
}
