import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { normalizeImage, withoutTag } from '../../../cri/client/image-name.ts';
import { digestOf, indexType, type Descriptor } from './oci.ts';

/** An entry in the index of an OCI layout. */
export type LayoutImage = Descriptor;

/** The annotation with the full image name, such as docker.io/library/nginx:1.26. */
export const nameAnnotation = 'io.containerd.image.name';

/** Marks an image that the user loaded. */
export const loadedAnnotation = 'io.coxswain.image.loaded';

/** Marks a loaded image that `docker pull` has delivered. It does not take precedence over its registry. */
const pulledAnnotation = 'io.coxswain.image.pulled';

/** What the registry had under an image's name when that was loaded or pulled. A push changes it, and then wins. */
const registryDigestAnnotation = 'io.coxswain.image.registry-digest';

/** The digests of the indexes above a loaded image's manifest, the outermost first. Their content is in indexes/. */
export const indexesAnnotation = 'io.coxswain.image.indexes';

/** Marks a build that has lost its tag, and that a pod still names by its digest. The value is the image's ID. */
export const replacedAnnotation = 'io.coxswain.image.replaced';

export const isImageId = (reference: string): boolean => /^(sha256:[0-9a-f]+|[0-9a-f]{12,64})$/.test(reference);

/** Returns the name under which runtimes know an image. They ignore a tag that comes with a digest. */
export function fullImageName(name: string): string | undefined {
  return normalizeImage(name)?.replace(/:[^:/@]+@/, '@');
}

/** Returns the name that a pull also gives an image: REPOSITORY@DIGEST. */
export function digestName(name: string, digest: string): string {
  return `${withoutTag(name)}@${digest}`;
}

export function digestOfName(name: string): string | undefined {
  return name.split('@')[1];
}

export function indexesOf({ annotations }: LayoutImage): readonly string[] {
  return annotations?.[indexesAnnotation]?.split(',') ?? [];
}

/** Returns the digest by which registries know an image. */
export function topDigest(image: LayoutImage): string {
  return indexesOf(image)[0] ?? image.digest;
}

export function imageName({ annotations }: LayoutImage): string {
  return annotations?.[nameAnnotation] ?? '';
}

export function withAnnotation(image: LayoutImage, name: string, value: string): LayoutImage {
  return { ...image, annotations: { ...image.annotations, [name]: value } };
}

export function markLoaded(image: LayoutImage): LayoutImage {
  return withAnnotation(image, loadedAnnotation, 'true');
}

export function isLoadedImage({ annotations }: LayoutImage): boolean {
  return annotations?.[loadedAnnotation] !== undefined;
}

export function markPulled(image: LayoutImage): LayoutImage {
  return withAnnotation(image, pulledAnnotation, 'true');
}

export function registryDigestOf({ annotations }: LayoutImage): string | undefined {
  return annotations?.[registryDigestAnnotation];
}

export function withRegistryDigest(image: LayoutImage, digest: string | undefined): LayoutImage {
  return digest === undefined ? image : withAnnotation(image, registryDigestAnnotation, digest);
}

export function isPulledImage({ annotations }: LayoutImage): boolean {
  return annotations?.[pulledAnnotation] !== undefined;
}

/** Returns the text of an index.json that lists these images. */
export function encodeIndex(manifests: readonly LayoutImage[]): string {
  return JSON.stringify({ schemaVersion: 2, mediaType: indexType, manifests });
}

export function layoutImages(layout: string): readonly LayoutImage[] {
  const text = readFileSync(path.join(layout, 'index.json'), 'utf8');
  return (JSON.parse(text) as { readonly manifests: readonly LayoutImage[] }).manifests;
}

/** Returns the images that are not marked as loaded. */
export function builtImages(layout: string): readonly LayoutImage[] {
  return layoutImages(layout).filter((image) => !isLoadedImage(image));
}

/** Returns a hexadecimal hash that identifies a list of images. */
export function imagesHash(images: readonly LayoutImage[]): string {
  return digestOf(encodeIndex(images)).replace('sha256:', '');
}

/**
 * Returns the names of the images that the user loaded; the others are built in. The result is undefined if none were
 * loaded.
 */
export function loadedNames(layout: string): ReadonlySet<string> | undefined {
  const file = path.join(layout, 'loaded');
  return existsSync(file) ? new Set(readFileSync(file, 'utf8').split('\n').filter(Boolean)) : undefined;
}
