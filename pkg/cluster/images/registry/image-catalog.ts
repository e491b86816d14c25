import { formerImageTag, unversionedImageTag } from '../../../base/kubernetes-version.ts';
import { withoutTag } from '../../../cri/client/image-name.ts';
import {
  imageName,
  isPulledImage,
  layoutImages,
  loadedNames,
  registryDigestOf,
  topDigest,
  type LayoutImage,
} from '../oci/layout-index.ts';
import { builtInTest } from '../store/built-in-images.ts';
import { imagesIfPresent, replacedLayouts, savedImages } from '../store/cluster-images.ts';
import { childrenOf, indexDepthMax, isDigest, mediaTypeOf } from '../oci/oci.ts';
import type { Content, ContentRequest } from './registry-api.ts';
import { blobDirectories, BlobStores } from '../oci/blob-stores.ts';

/** Where an image in a catalog is from. A component is one of the cluster's own, such as its API server's. */
export type ImageOrigin = 'loaded' | 'pulled' | 'saved' | 'component' | 'built-in';

export interface CatalogContent extends Content {
  /** For the tag of a loaded or saved image: what its registry had at the time, if that is known. */
  readonly registryDigest?: string | undefined;
  readonly origin: ImageOrigin;
}

export interface OtherImages {
  /** An OCI layout with the images that came with a saved cluster. */
  readonly saved?: string | undefined;
  /** The directory of the builds that have lost their tags. */
  readonly replaced?: string | undefined;
}

interface Entry {
  readonly layout: string;
  readonly image: LayoutImage;
  readonly origin: ImageOrigin;
}

/** Keeps the message within the 1,024 characters of an event. */
const namesMax = 20;

/** Returns the manifest or blob with the digest `wanted` among those that the manifest `digest` leads to. */
function findBelow(stores: BlobStores, digest: string, wanted: string, depth = 0): Content | undefined {
  const manifest = depth > indexDepthMax ? undefined : stores.manifest(digest);
  if (manifest === undefined) return undefined;
  const isHere =
    digest === wanted || (!manifest.manifests && childrenOf(manifest).some((row) => row.digest === wanted));
  const file = isHere ? stores.find({ digest: wanted }) : undefined;
  if (file !== undefined)
    return { file, digest: wanted, mediaType: digest === wanted ? mediaTypeOf(manifest) : undefined };
  for (const child of manifest.manifests ?? []) {
    const found = findBelow(stores, child.digest, wanted, depth + 1);
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * The images that a cluster has without a registry, by their full names. Content is found only under the repository of
 * an image that has it. The layouts are read for each request, because images are loaded while the cluster runs.
 */
export class ImageCatalog {
  readonly #layout: string;
  readonly #others: OtherImages;
  constructor(layout: string, others: OtherImages = {}) {
    this.#layout = layout;
    this.#others = others;
  }

  /** In order of precedence: a saved cluster may have another image under a name that is built here. */
  #entries(): readonly Entry[] {
    const layout = this.#layout;
    const { saved, replaced } = this.#others;
    const [loaded, isBuiltIn] = [loadedNames(layout), builtInTest(layout)];
    const own = layoutImages(layout).map((image): Entry => {
      const origin = loaded?.has(imageName(image)) === true ? 'loaded' : isBuiltIn(image) ? 'built-in' : 'component';
      return { layout, image, origin };
    });
    return [
      // A build can add a row for a name that was loaded. The loaded row comes last.
      ...own.filter(({ origin }) => origin === 'loaded').reverse(),
      ...(saved === undefined
        ? []
        : savedImages(saved).map((image): Entry => ({ layout: saved, image, origin: 'saved' }))),
      ...own.filter(({ origin }) => origin !== 'loaded'),
      ...(replaced === undefined ? [] : replacedLayouts(replaced)).flatMap((directory) =>
        imagesIfPresent(directory).map((image): Entry => ({ layout: directory, image, origin: 'saved' })),
      ),
    ];
  }

  find({ registry = 'docker.io', repository, kind, reference }: ContentRequest): CatalogContent | undefined {
    const name = `${registry}/${repository}`;
    for (const { layout, image, origin } of this.#entries()) {
      if (withoutTag(imageName(image)) !== name) continue;
      const isRenamed = origin === 'component' && reference === formerImageTag;
      const tags = isRenamed ? [reference, unversionedImageTag] : [reference];
      const isTagged = kind === 'manifests' && tags.some((tag) => imageName(image) === `${name}:${tag}`);
      if (!isTagged && !isDigest(reference)) continue;
      const top = topDigest(image);
      const found = findBelow(new BlobStores(blobDirectories(layout)), top, isTagged ? top : reference);
      if (found === undefined || (kind === 'manifests' && found.mediaType === undefined)) continue;
      return {
        ...found,
        origin: isPulledImage(image) ? 'pulled' : origin,
        registryDigest: isTagged ? registryDigestOf(image) : undefined,
        ...(found.digest === image.digest && image.mediaType && { mediaType: image.mediaType }),
      };
    }
    return undefined;
  }

  /**
   * Returns the message for a missing image. It lists the other tags of its repository, or else the other repositories.
   */
  describeAbsent({ registry = 'docker.io', repository, reference }: ContentRequest): string {
    const short = (name: string): string => name.replace(/^docker\.io\/(library\/)?/, '');
    const name = short(`${registry}/${repository}`);
    const all = this.#entries().map(({ image }) => short(imageName(image)));
    const alike = all.filter((other) => other.startsWith(`${name}:`));
    const others = all.filter((other) => !/^(coxswain|registry\.k8s\.io\/)/.test(other)).map(withoutTag);
    const there = [...new Set(alike.length > 0 ? alike : others)].sort().slice(0, namesMax);
    const separator = isDigest(reference) ? '@' : ':';
    return `image ${name}${separator}${reference} is not in this cluster, which has ${there.join(', ')}`;
  }
}
