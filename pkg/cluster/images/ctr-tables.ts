/** Parses the tables that `ctr images` prints. Their first columns are REF TYPE DIGEST. */
import type { LayoutImage } from './oci/layout-index.ts';
import { namedRow } from './oci/image-archives.ts';

function rowsOf(table: string): readonly (readonly string[])[] {
  const lines = table.split('\n').slice(1);
  return lines.map((line) => line.trim().split(/\s+/)).filter(([name]) => name !== '');
}

/** Parses `ctr images ls`, without the sha256: name that the runtime generates for every image. */
export function listedImages(table: string): readonly LayoutImage[] {
  return rowsOf(table)
    .filter(([name = '', , digest = '']) => digest.startsWith('sha256:') && !name.startsWith('sha256:'))
    .map(([name = '', mediaType = '', digest = '']) => namedRow(name, { mediaType, digest }));
}

/** Returns the images in the output of `ctr images check` that are incomplete or not unpacked. */
export function unusableImages(table: string): readonly string[] {
  return rowsOf(table)
    .filter((columns) => !(columns.includes('complete') && columns.at(-1) === 'true'))
    .map(([name = '']) => name);
}
