/**
 * Which images a cluster has, apart from those that its nodes have pulled. A loaded image takes precedence over one
 * from the file that the cluster was restored from, and that one over a built-in image.
 */
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../../base/errors.ts';
import { listDirectory } from '../../host/proc.ts';
import { layoutOf, sandboxFiles, sandboxOf } from '../../model/state/layout.ts';
import { containerdRootOnDisk } from '../../model/state/node-disk.ts';
import { blobDirectories, BlobStores } from '../oci/blob-stores.ts';
import { imageName, isLoadedImage, layoutImages, replacedAnnotation, type LayoutImage } from '../oci/layout-index.ts';

/** The directories in which a cluster keeps images. Each may be missing. */
export interface ImagePlaces {
  /** The OCI layout of the built-in and loaded images. */
  readonly layout: string;
  /** The OCI layout of the file that the cluster was restored from. It never changes, because a reset needs it. */
  readonly saved: string;
  /** Has a directory for each build that has lost its tag, but that a pod still needs. */
  readonly replaced: string;
  /** Has a directory for the images of each checkpoint. */
  readonly checkpoints: string;
  /** The storage of the local registry. */
  readonly pushed: string;
  /** Has the nodes' disks. */
  readonly nodes: string;
}

/** The blobs of containerd, below its root. */
export const contentStore = 'io.containerd.content.v1.content/blobs/sha256';

export function imagePlaces(stateDirectory: string): ImagePlaces {
  const root = sandboxOf(stateDirectory);
  return {
    layout: layoutOf(stateDirectory),
    saved: path.join(sandboxFiles.saved.pathIn(root), 'images'),
    replaced: sandboxFiles.replacedImages.pathIn(root),
    checkpoints: sandboxFiles.checkpointImages.pathIn(root),
    pushed: sandboxFiles.localRegistry.pathIn(root),
    nodes: sandboxFiles.nodes.pathIn(root),
  };
}

/** Like `layoutImages`, but a layout that does not exist has none. */
export function imagesIfPresent(layout: string): readonly LayoutImage[] {
  return attempt(() => layoutImages(layout), 'ENOENT', 'ENOTDIR') ?? [];
}

/** Lists the names of a saved cluster's images that were removed or replaced after the restore. */
export const droppedNamesFile = (saved: string): string => path.join(saved, 'dropped');

export function droppedNames(saved: string): readonly string[] {
  const file = droppedNamesFile(saved);
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').filter(Boolean) : [];
}

/** Returns the images of a saved cluster that the restored cluster still has. */
export function savedImages(saved: string): readonly LayoutImage[] {
  const dropped = new Set(droppedNames(saved));
  return imagesIfPresent(saved).filter(
    (image) => !dropped.has(imageName(image)) && image.annotations?.[replacedAnnotation] === undefined,
  );
}

/** Keeps the last image of each name. */
export function lastByName(images: readonly LayoutImage[]): readonly LayoutImage[] {
  return [...new Map(images.map((image) => [imageName(image), image])).values()];
}

/** A built-in image of the same name comes earlier in the layout. */
export function loadedImages(layout: string): readonly LayoutImage[] {
  return lastByName(imagesIfPresent(layout).filter(isLoadedImage));
}

/** Returns the images that the user has loaded or restored. Pods may need them even if no node has them. */
export function userImages({ layout, saved }: Pick<ImagePlaces, 'layout' | 'saved'>): readonly LayoutImage[] {
  return lastByName([...savedImages(saved), ...loadedImages(layout)]);
}

/** Returns the user's images, and the built-in ones that those do not replace. */
export function allImages(places: Pick<ImagePlaces, 'layout' | 'saved'>): readonly LayoutImage[] {
  return lastByName([...imagesIfPresent(places.layout), ...userImages(places)]);
}

/** Whether a name and a digest are those of a built-in image that the user has not replaced. */
export function isBuiltInImage(places: Pick<ImagePlaces, 'layout' | 'saved'>, name: string, digest: string): boolean {
  const isReplaced = userImages(places).some((row) => imageName(row) === name);
  return !isReplaced && imagesIfPresent(places.layout).some((row) => imageName(row) === name && row.digest === digest);
}

/** Returns the layouts of the builds that have lost their tags. Hidden ones are being written or removed. */
export function replacedLayouts(replaced: string): readonly string[] {
  return listDirectory(replaced)
    .filter((name) => !name.startsWith('.'))
    .map((name) => path.join(replaced, name));
}

/** Returns all places that have the cluster's blobs, including those of pulled images, and then `others`. */
export function clusterBlobStores({ layout, saved, replaced, nodes }: ImagePlaces, ...others: string[]): BlobStores {
  const layouts = [layout, saved, ...replacedLayouts(replaced)];
  const ofNodes = listDirectory(nodes).map((name) => path.join(nodes, name, containerdRootOnDisk, contentStore));
  return new BlobStores([...layouts.flatMap(blobDirectories), ...ofNodes, ...others]);
}
