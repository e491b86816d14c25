/** The image commands for a cluster in a container. Only the layers that it lacks leave the host. */
import { randomUUID } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import { advice, coxswain, formatAdvice } from '../../../base/advice.ts';
import { ClusterError } from '../../../cluster-model/contracts/cluster-error.ts';
import { targetOfImage } from '../../../images/oci/blob-stores.ts';
import { namedRow, ociArchive } from '../../../images/oci/image-archives.ts';
import type { RemovedImage } from '../../../images/image-manager.ts';
import type { ListedImage } from '../../../images/list-images.ts';
import { withStagedImages, type LoadedImage, type StageOptions } from '../../../images/load-images.ts';
import type { StoredLayer } from '../../../images/oci/oci-layout.ts';
import { isOlderAgent, type AgentCaller } from './agent-protocol.ts';
import type { ClusterContainer } from './cluster-container.ts';
import { uploadFile } from './container-files.ts';
import type { PrunedImages } from '../../../images/retention/unused-images.ts';

/** Where the agent's messages go. */
type Caller = Pick<AgentCaller, 'print' | 'onInterrupt'>;

export class ContainerImages {
  readonly #container: ClusterContainer;
  readonly #caller: AgentCaller;

  /** The agent sends its status as progress, and `progress` shows it. */
  constructor(container: ClusterContainer, caller: Caller, progress: (detail: string) => void = () => undefined) {
    this.#container = container;
    this.#caller = { ...caller, progress: { isTerminal: false, write: (detail) => progress(formatAdvice(detail)) } };
  }

  async #call<Result>(method: string, params: object, body?: Readable): Promise<Result> {
    try {
      return (await this.#container.call(method, params, { ...this.#caller, body })) as Result;
    } catch (cause) {
      if (!isOlderAgent(cause)) throw cause;
      const problem = "the cluster's container runs an earlier release of Coxswain, which lacks this command";
      throw new ClusterError('command-failed', problem, advice`run ${coxswain('start')}, which updates it`, { cause });
    }
  }

  async load(sources: readonly string[], options: Omit<StageOptions, 'known'>): Promise<readonly LoadedImage[]> {
    // The agent of release 2.2.0 or older knows only `load`.
    const layers = await this.#container.call('imageLayers', {}).then(
      (result) => result as readonly StoredLayer[],
      (err: unknown) => (isOlderAgent(err) ? undefined : Promise.reject(err as Error)),
    );
    return withStagedImages(sources, { ...options, known: { layers: layers ?? [] } }, async (layout, images) => {
      options.progress('copying to the cluster');
      const rows = images.map((image) => namedRow(image.name, targetOfImage(image)));
      const archive = Readable.from(ociArchive(layout, rows), { objectMode: false });
      if (layers !== undefined) return this.#call('loadImages', {}, archive);
      const onHost = path.join(layout.directory, 'images.tar');
      const file = `${this.#container.transferFile}.${randomUUID()}`;
      await writeFile(onHost, archive);
      await uploadFile(this.#container.container, onHost, file);
      return this.#call('load', { file });
    });
  }

  list(): Promise<readonly ListedImage[]> {
    return this.#call('listImages', {});
  }

  tag(reference: string, newName: string): Promise<LoadedImage> {
    return this.#call('tagImage', { reference, newName });
  }

  remove(references: readonly string[], force: boolean): Promise<readonly RemovedImage[]> {
    return this.#call('removeImages', { references, force });
  }

  prune(cacheBytesMax: number): Promise<PrunedImages> {
    return this.#call('pruneImages', { cacheBytesMax });
  }
}
