import { isJsonObject, jsonObjects, parseJsonObject, textsOf } from '../../base/json.ts';
import { digestOf, parseOciManifest } from '../images/oci/oci.ts';

export interface ImageDocuments {
  readonly manifest: Buffer;
  readonly config: Buffer;
}

/**
 * Buildah finds a step in its cache only if the history of the base image has an entry for each layer. That is
 * optional, and the built-in images have no history. Returns an image with the same layers and a complete history, or
 * undefined if this one needs no change.
 */
export function withCompleteHistory(image: ImageDocuments): ImageDocuments | undefined {
  const manifest = parseOciManifest(image.manifest.toString());
  const config = parseJsonObject(image.config.toString());
  if (manifest === undefined || !isJsonObject(config?.['rootfs'])) {
    return undefined;
  }
  const layers = textsOf(config['rootfs']['diff_ids']);
  if (jsonObjects(config['history']).filter((entry) => entry['empty_layer'] !== true).length === layers.length) {
    return undefined;
  }
  const history = layers.map(() => ({ created: config['created'] ?? new Date(0).toISOString() }));
  const completed = Buffer.from(JSON.stringify({ ...config, history }));
  const descriptor = { ...manifest.config, digest: digestOf(completed), size: completed.length };
  return { manifest: Buffer.from(JSON.stringify({ ...manifest, config: descriptor })), config: completed };
}
