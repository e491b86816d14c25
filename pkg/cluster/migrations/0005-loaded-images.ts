/**
 * Release 1.36.0 did not mark the rows of loaded images, and wrote them over those of built-in ones. It listed their
 * names in the file `loaded`, or left that empty to say that any image may be the user's.
 */
import path from 'node:path';
import { replaceFile } from '../../base/files/replace-file.ts';
import { layoutOf } from '../model/state/layout.ts';
import { refFileName } from '../images/changes/set-loaded-images.ts';
import { imageName, isLoadedImage, loadedNames, markLoaded, type LayoutImage } from '../images/oci/layout-index.ts';
import { OciLayout } from '../images/oci/oci-layout.ts';
import { isComponentImage } from '../images/store/built-in-images.ts';
import { imagesIfPresent, lastByName } from '../images/store/cluster-images.ts';
import type { Migration } from './migration.ts';

async function markRows(
  layout: OciLayout,
  rows: readonly LayoutImage[],
  unmarked: readonly LayoutImage[],
): Promise<void> {
  const names = new Set(unmarked.map(imageName));
  for (const row of unmarked) await layout.writeRef(markLoaded(row), refFileName(imageName(row)));
  await layout.removeRefs((row) => names.has(imageName(row)) && !isLoadedImage(row));
  await layout.writeIndex([...rows.filter((row) => !names.has(imageName(row))), ...unmarked.map(markLoaded)]);
}

export const markLoadedImages: Migration = {
  async migrate({ stateDirectory }) {
    const directory = layoutOf(stateDirectory);
    const listed = loadedNames(directory);
    if (listed === undefined) return;
    const isLoaded = (name: string): boolean => (listed.size === 0 ? !isComponentImage(name) : listed.has(name));
    const rows = imagesIfPresent(directory);
    const loaded = lastByName(rows).filter((row) => isLoadedImage(row) || isLoaded(imageName(row)));
    const unmarked = loaded.filter((row) => !isLoadedImage(row));
    if (unmarked.length > 0) await markRows(new OciLayout(directory), rows, unmarked);
    if (listed.size > 0) return;
    await replaceFile(path.join(directory, 'loaded'), `${loaded.map(imageName).join('\n') || 'none'}\n`);
  },
};
