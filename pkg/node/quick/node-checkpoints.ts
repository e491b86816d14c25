import { randomBytes } from 'node:crypto';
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
import type { CheckpointStorage } from '../../cluster/checkpoint/stored/checkpoint-storage.ts';
import { MemoryObjectStore } from '../checkpoint/objects/memory-store.ts';
import { ObjectSession } from '../checkpoint/objects/object-session.ts';
import { rollBack, type RollbackOptions } from '../../cluster/checkpoint/roll-back.ts';
import { deleteCheckpoint, takeCheckpoint } from '../../cluster/checkpoint/take-checkpoint.ts';
import type { SnapshotOptions } from '../../cluster/model/contracts/workload-cluster.ts';
import { checkpointPaths } from '../../cluster/model/state/node-disk.ts';

/** The checkpoint that a reset restores. */
const initialState = 'initial';

export interface NodeCheckpointsDependencies extends CoreInternals, Pick<ServiceDependencies, 'clock'> {
  readonly nodeName: string;
  readonly client: Pick<ApiClient, 'raw'>;
  readonly images: ClusterAgents['images'];
}

/**
 * The checkpoints of a quick cluster's first node. Those of the control API cover this node alone, and last as long as
 * its state. The host reaches those of `coxswain checkpoint` through `agent`.
 */
export class NodeCheckpoints {
  readonly agent: Runnable;
  readonly #deps: NodeCheckpointsDependencies;
  readonly #store: MemoryObjectStore;
  readonly #ofControlApi = new CheckpointFiles(checkpointPaths.snapshotObjects);
  readonly #turns = new KeyedMutex();
  readonly #stuckPods = new Set<string>();
  readonly #silently: RollbackOptions;
  #cri: CriClient | undefined;
  #initial: Promise<void> | undefined;
  constructor(deps: NodeCheckpointsDependencies) {
    this.#deps = deps;
    this.#store = new MemoryObjectStore(deps.storage);
    this.#silently = { clock: deps.clock, progress: () => undefined, note: () => undefined };
    const files = new CheckpointFiles(checkpointPaths.objects);
    this.agent = agentServer(agentSocket, {
      node: () => this.#nodeSession(checkpointPaths.volumes),
      objects: async () => this.#objectSession(files),
      inTurn: (session) => this.#turns.take('session', session),
    });
  }

  /** Removes the checkpoints of an earlier cluster on this node. The next one removes their volumes and images. */
  async discardFormer(): Promise<void> {
    await rm(checkpointPaths.snapshotObjects, { recursive: true, force: true });
  }

  /**
   * Takes the checkpoint that a reset restores, unless an earlier call has. A saved cluster can have a volume that no
   * checkpoint can copy. It is still usable, and only a reset fails.
   */
  async takeInitial(): Promise<void> {
    if (await this.#has(initialState)) return;
    this.#initial ??= this.#inSession((agents) => takeCheckpoint(agents, initialState, this.#silently));
    await this.#initial.catch(() => undefined);
  }

  async take(options: SnapshotOptions = {}): Promise<string> {
    const name = randomBytes(6).toString('hex');
    await this.#inSession((agents) => takeCheckpoint(agents, name, { ...this.#silently, ...options }));
    return name;
  }

  /** Resolves with false for an unknown checkpoint. */
  async restore(name: string): Promise<boolean> {
    const isReset = name === initialState;
    if (!(await this.#has(name))) {
      // This throws the reason why the checkpoint is missing.
      if (isReset) await this.#initial;
      return false;
    }
    await this.#inSession(async (agents) => {
      await rollBack(agents, name, { ...this.#silently, keepsNewImages: isReset });
    });
    return true;
  }

  async forget(name: string): Promise<boolean> {
    if (name === initialState || !(await this.#has(name))) return false;
    await this.#inSession((agents) => deleteCheckpoint(agents, name));
    return true;
  }

  async #has(name: string): Promise<boolean> {
    return (await this.#ofControlApi.listNames()).includes(name);
  }

  #inSession(work: (agents: ClusterAgents) => Promise<void>): Promise<void> {
    return this.#turns.take('session', () => {
      const nodes = new Map([[this.#deps.nodeName, this.#nodeSession(checkpointPaths.snapshotVolumes)]]);
      return work({ objects: this.#objectSession(this.#ofControlApi), images: this.#deps.images, nodes });
    });
  }

  #objectSession(checkpoints: CheckpointStorage): ObjectSession {
    const { client, clock } = this.#deps;
    return new ObjectSession({ store: this.#store, checkpoints, client, clock });
  }

  #nodeSession(copiesDirectory: string): NodeSession {
    const { nodeName, controllers, clock } = this.#deps;
    this.#cri ??= new CriClient(defaultCriSocket, { clock });
    const stopControllers = async (): Promise<() => void> => {
      await controllers.stop();
      return () => controllers.start();
    };
    const copies = new VolumeCopies(copiesDirectory);
    return new NodeSession({ nodeName, cri: this.#cri, copies, stuckPods: this.#stuckPods, stopControllers });
  }
}
