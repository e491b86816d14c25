import type { ListedImage } from './list-images.ts';
import type { StoredLayer } from './oci/oci-layout.ts';

/** The response to GET /images of the control API. */
export interface ImageInventory {
  readonly images: readonly ListedImage[];
  /** The layers that an archive for POST /images may leave out. */
  readonly layers: readonly StoredLayer[];
}
