import {
  type CheckpointStorage,
  type SavedObjects,
  unknownCheckpointError,
} from '../../../cluster/checkpoint/stored/checkpoint-storage.ts';

/** Checkpoints that end with the process. */
export class MemoryCheckpoints implements CheckpointStorage {
  readonly #checkpoints = new Map<string, SavedObjects>();

  async save(name: string, saved: SavedObjects): Promise<void> {
    this.#checkpoints.set(name, saved);
  }

  async load(name: string): Promise<SavedObjects> {
    const saved = this.#checkpoints.get(name);
    if (saved === undefined) throw unknownCheckpointError(name, [...this.#checkpoints.keys()]);
    return saved;
  }

  async remove(name: string): Promise<void> {
    if (!this.#checkpoints.delete(name)) throw unknownCheckpointError(name, [...this.#checkpoints.keys()]);
  }

  async listNames(): Promise<readonly string[]> {
    return [...this.#checkpoints.keys()];
  }

  async listVolumesIds(): Promise<readonly string[]> {
    return [...this.#checkpoints.values()].map(({ volumesId }) => volumesId);
  }
}
