import { loadedAnnotation, nameAnnotation, type LayoutImage } from './layout-index.ts';

/** Parses the table of `ctr images ls`: name, media type, digest and more. */
export function listedImages(table: string): readonly LayoutImage[] {
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.split(/\s+/))
    .filter(([name = '', , digest = '']) => digest.startsWith('sha256:') && !name.startsWith('sha256:'))
    .map(([name = '', mediaType = '', digest = '']) => ({
      mediaType,
      digest,
      annotations: { [nameAnnotation]: name },
    }));
}

export function markLoaded(image: LayoutImage): LayoutImage {
  return { ...image, annotations: { ...image.annotations, [loadedAnnotation]: 'true' } };
}
