import type Docker from 'dockerode';
import { notRunningError } from '../../model/contracts/cluster-error.ts';
import { killContainer } from '../../drivers/docker/container-exec.ts';
import { ContainerNode } from '../../drivers/docker/container-node.ts';
import { nodeLabel } from '../../drivers/docker/engine-objects.ts';

/** A node of release 2.0.0 or older, which is a container of its own. It is never started again. */
export class NodeContainer extends ContainerNode {
  /** The paths in the container at which it has the host's files. */
  readonly mountPoints: readonly string[];
  constructor(docker: Docker, { Id, State, Labels, Mounts = [] }: Docker.ContainerInfo) {
    const state = { name: Labels[nodeLabel] ?? '', ip: Labels['io.coxswain.ip'] ?? '', isUp: State === 'running' };
    super(state, docker.getContainer(Id));
    this.mountPoints = Mounts.map(({ Destination }) => Destination);
  }

  async powerOff(): Promise<void> {
    await killContainer(this.container);
    this.isUp = false;
  }

  powerOn(): Promise<void> {
    return Promise.reject(notRunningError(this.name));
  }
}
