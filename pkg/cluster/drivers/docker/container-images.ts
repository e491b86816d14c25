/** The image commands for a cluster in a container. Only the layers that it lacks leave the host. */
import { Readable } from 'node:stream';
import { formatAdvice } from '../../../base/advice.ts';
import { targetOfImage } from '../../images/oci/blob-stores.ts';
import { namedRow, ociArchive } from '../../images/oci/image-archives.ts';
import type { RemovedImage } from '../../images/image-manager.ts';
import type { ListedImage } from '../../images/list-images.ts';
import { withStagedImages, type LoadedImage, type StageOptions } from '../../images/load-images.ts';
import type { StoredLayer } from '../../images/oci/oci-layout.ts';
import { type AgentCaller } from './agent-protocol.ts';
import type { ClusterContainer } from './cluster-container.ts';
import type { PrunedImages } from '../../images/retention/unused-images.ts';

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
    return (await this.#container.call(method, params, { ...this.#caller, body })) as Result;
  }

  async load(sources: readonly string[], options: Omit<StageOptions, 'known'>): Promise<readonly LoadedImage[]> {
    const layers = await this.#call<readonly StoredLayer[]>('imageLayers', {});
    return withStagedImages(sources, { ...options, known: { layers } }, async (layout, images) => {
      options.progress('copying to the cluster');
      const rows = images.map((image) => namedRow(image.name, targetOfImage(image)));
      const archive = Readable.from(ociArchive(layout, rows), { objectMode: false });
      return this.#call('loadImages', {}, archive);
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
