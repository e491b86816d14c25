/** Runs each cluster of a sequence in a container, with the Testcontainers module. */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import {
  type ClusterState,
  CoxswainContainer,
  type StartedCoxswainContainer,
} from '../../../../pkg/libraries/testcontainers/library.ts';
import { imageArchive } from '../image/image-archive.ts';
import type { Operation, Setup } from '../model/sequence.ts';
import type { DrivenCluster, Driver } from './driver.ts';

function newContainer({ version, hasFastTimers }: Setup): CoxswainContainer {
  return new CoxswainContainer()
    .withKubernetesVersion(version)
    .withFastTimers(hasFastTimers)
    .withEnvironment({ COXSWAIN_OFFLINE: '1' });
}

async function withArchive<T>(use: (file: string) => Promise<T>): Promise<T> {
  await using directory = await mkdtempDisposable(path.join(tmpdir(), 'sequence-'));
  return await use(path.join(directory.path, 'archive.tar'));
}

class ContainerCluster implements DrivenCluster {
  readonly #container: StartedCoxswainContainer;
  readonly #setup: Setup;
  readonly #checkpoints = new Map<string, ClusterState>();

  constructor(container: StartedCoxswainContainer, setup: Setup) {
    this.#container = container;
    this.#setup = setup;
  }

  async kubeconfig(): Promise<string> {
    return this.#container.kubeconfig;
  }

  async perform(operation: Operation): Promise<void> {
    const container = this.#container;
    switch (operation.kind) {
      case 'load':
        return withArchive(async (file) => {
          await writeFile(file, imageArchive(operation.image, operation.build));
          await container.loadImage(file);
        });
      case 'checkpoint':
        this.#checkpoints.set(operation.name, await container.snapshot());
        return;
      case 'rollback':
        return container.restore(this.#checkpoints.get(operation.name) ?? { name: operation.name });
      case 'stop-and-start':
        return container.restart();
      default:
        throw new Error(`a container has no step ${operation.kind}`);
    }
  }

  copy(): Promise<DrivenCluster> {
    return withArchive(async (file) => {
      await this.#container.saveTo(file);
      return new ContainerCluster(await newContainer(this.#setup).withSavedCluster(file).start(), this.#setup);
    });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#container.stop();
  }
}

export const containerDriver: Driver = {
  create: async (setup) => new ContainerCluster(await newContainer(setup).start(), setup),
};
