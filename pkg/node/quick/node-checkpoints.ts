import { rm } from 'node:fs/promises';
import type { Runnable, ServiceDependencies } from '../../base/lifecycle.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { CriClient } from '../../cri/client/cri-client.ts';
import type { CoreInternals } from '../../libraries/embedded/core.ts';
import { defaultCriSocket } from '../../kubeadm/config/defaults.ts';
import { KeyedMutex } from '../../kubelet/contracts/keyed-mutex.ts';
import { agentServer } from '../checkpoint/agent/agent-server.ts';
import { agentSocket } from '../../cluster/checkpoint/agent-protocol.ts';
import { type ClusterAgents } from '../../cluster/checkpoint/contracts.ts';
import { NodeSession } from '../checkpoint/pods/node-session.ts';
import { VolumeCopies } from '../checkpoint/pods/volume-copies.ts';
import { CheckpointFiles } from '../../cluster/checkpoint/stored/checkpoint-files.ts';
import { MemoryObjectStore } from '../checkpoint/objects/memory-store.ts';
import { ObjectSession } from '../checkpoint/objects/object-session.ts';
import { checkpointPaths } from '../../cluster/model/state/node-disk.ts';

export interface NodeCheckpointsDependencies extends CoreInternals, Pick<ServiceDependencies, 'clock'> {
  readonly nodeName: string;
  readonly client: Pick<ApiClient, 'raw'>;
  readonly images: ClusterAgents['images'];
}

/** The checkpoint agent of a quick cluster's first node. The host calls `agent`, and the node's service `withAgents`. */
export class NodeCheckpoints {
  readonly agent: Runnable;
  readonly #deps: NodeCheckpointsDependencies;
  readonly #store: MemoryObjectStore;
  readonly #files = new CheckpointFiles(checkpointPaths.objects);
  readonly #turns = new KeyedMutex();
  readonly #stuckPods = new Set<string>();
  #cri: CriClient | undefined;
  constructor(deps: NodeCheckpointsDependencies) {
    this.#deps = deps;
    this.#store = new MemoryObjectStore(deps.storage);
    this.agent = agentServer(agentSocket, {
      node: () => this.#nodeSession(),
      objects: async () => this.#objectSession(),
      inTurn: (session) => this.inTurn(session),
    });
  }

  /** Removes the checkpoints of an earlier cluster on this node. The next one removes their volumes and images. */
  async discardFormer(): Promise<void> {
    await rm(checkpointPaths.objects, { recursive: true, force: true });
  }

  /** Runs `work` while no checkpoint or rollback does. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#turns.take('session', work);
  }

  /** The session covers this node alone. */
  withAgents(use: (agents: ClusterAgents) => Promise<void>): Promise<void> {
    const { nodeName, images } = this.#deps;
    return this.inTurn(() =>
      use({ objects: this.#objectSession(), images, nodes: new Map([[nodeName, this.#nodeSession()]]) }),
    );
  }

  #objectSession(): ObjectSession {
    const { client, clock } = this.#deps;
    return new ObjectSession({ store: this.#store, checkpoints: this.#files, client, clock });
  }

  #nodeSession(): NodeSession {
    const { nodeName, controllers, clock } = this.#deps;
    this.#cri ??= new CriClient(defaultCriSocket, { clock });
    const stopControllers = async (): Promise<() => void> => {
      await controllers.stop();
      return () => controllers.start();
    };
    const copies = new VolumeCopies(checkpointPaths.volumes);
    return new NodeSession({ nodeName, cri: this.#cri, copies, stuckPods: this.#stuckPods, stopControllers });
  }
}
