import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';

/** An image in the index of an OCI layout. */
export interface LayoutImage {
  readonly mediaType?: string;
  readonly digest: string;
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The annotation with the full name, such as docker.io/library/nginx:1.26. */
export const nameAnnotation = 'io.containerd.image.name';

/** Marks an image that the user loaded. */
export const loadedAnnotation = 'io.coxswain.image.loaded';

/** The digests of the indexes above a loaded image's manifest, the outermost first. Their content is in indexes/. */
export const indexesAnnotation = 'io.coxswain.image.indexes';

export function indexesOf({ annotations }: LayoutImage): readonly string[] {
  return annotations?.[indexesAnnotation]?.split(',') ?? [];
}

export function imageName({ annotations }: LayoutImage): string {
  return annotations?.[nameAnnotation] ?? '';
}

export function layoutImages(layout: string): readonly LayoutImage[] {
  const { manifests } = JSON.parse(readFileSync(path.join(layout, 'index.json'), 'utf8')) as {
    readonly manifests: readonly LayoutImage[];
  };
  return manifests;
}

/**
 * Returns the names of the images that the user loaded; the others are built in. The result is undefined if none were
 * loaded. It is empty if an earlier release wrote the layout, in which case any image may be the user's.
 */
export function loadedNames(layout: string): ReadonlySet<string> | undefined {
  const file = path.join(layout, 'loaded');
  return existsSync(file) ? new Set(readFileSync(file, 'utf8').split('\n').filter(Boolean)) : undefined;
}
