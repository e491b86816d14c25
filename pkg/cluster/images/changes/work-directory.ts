/**
 * A command that changes images works in a directory of its own, whose name is also that of its lease on each node. It
 * changes nothing that others see before it has written its journal there. If it is killed before that, the directory
 * is garbage. After that, the next command finishes the change.
 */
import { randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import path from 'node:path';
import { listDirectory } from '../../host/proc.ts';
import { isProcessAlive, processName } from '../../model/state/cluster-lock.ts';
import { imageChangePrefix } from '../../model/state/layout.ts';
import { blobsOfImage, type BlobStores, type StoredImage } from '../oci/blob-stores.ts';
import { OciLayout } from '../oci/oci-layout.ts';

export const journalName = 'change.json';

/** Returns the path of a new work directory below `parent`. */
export function newWorkDirectory(parent: string, prefix = imageChangePrefix): string {
  return path.join(parent, `${prefix}${processName()}-${randomUUID().slice(0, 8)}`);
}

/** Whether this is the name of a work directory or a lease whose command has ended. */
export function isAbandoned(name: string, prefix = imageChangePrefix): boolean {
  const [, owner] = /^(\d+-\w*)-\w{8}$/.exec(name.slice(prefix.length)) ?? [];
  return name.startsWith(prefix) && owner !== undefined && !isProcessAlive(owner);
}

export function abandonedWorkDirectories(parent: string, prefix = imageChangePrefix): readonly string[] {
  return listDirectory(parent)
    .filter((name) => isAbandoned(name, prefix))
    .map((name) => path.join(parent, name));
}

/** Without its journal, what remains after an interruption is garbage. */
export async function removeWorkDirectory(directory: string): Promise<void> {
  await rm(path.join(directory, journalName), { force: true });
  await rm(directory, { recursive: true, force: true });
}

/** Links the blobs of images into a directory, where no other command removes them. */
export async function holdBlobs(directory: string, images: readonly StoredImage[], stores: BlobStores): Promise<void> {
  const layout = new OciLayout(directory);
  for (const image of images) {
    for (const blob of blobsOfImage(image)) await layout.linkBlob(stores.require(blob, image.name), blob.digest);
  }
}
