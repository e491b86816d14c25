/** Each checkpoint lists the IDs of the node's images in a file, so that the kubelet does not collect them. */
import { readFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../base/errors.ts';
import { entriesIn } from './directory-entries.ts';

/** A checkpoint's directory is two levels below this one. */
export const checkpointsRoot = '/var/lib/coxswain-checkpoints';
/** It has one ID on each line. */
export const imageIdsFile = 'image-ids';

export async function readCheckpointImageIds(root = checkpointsRoot): Promise<readonly string[]> {
  const ids: string[] = [];
  for (const store of await entriesIn(root)) {
    for (const checkpoint of await entriesIn(path.join(root, store))) {
      const file = path.join(root, store, checkpoint, imageIdsFile);
      const text = await readFile(file, 'utf8').catch(ignoreErrno('ENOENT', 'ENOTDIR'));
      ids.push(...(text?.split('\n') ?? []));
    }
  }
  return ids;
}
