/** Observes a blob that a node's containerd is downloading into its content store. */
import { constants, existsSync, type Stats } from 'node:fs';
import { open, readdir, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { blobFile } from '../oci/oci.ts';

const chunkBytes = 256 * 1024;
const pollMs = 50;

/** A privileged pod can replace the files of its node's store with links or pipes. */
export const untrustedFileFlags = constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK;

/** Returns the path that a blob has once it is complete. */
export function storedBlobPath(store: string, digest: string): string {
  return blobFile(path.join(store, 'blobs/sha256'), digest);
}

async function partialBlobPath(store: string, digest: string): Promise<string | undefined> {
  const ingests = path.join(store, 'ingest');
  for (const name of await readdir(ingests).catch(() => [])) {
    const ref = path.join(ingests, name, 'ref');
    const info = await stat(ref).catch(() => undefined);
    if (info?.isFile() !== true || info.size > 4096) continue;
    if ((await readFile(ref, 'utf8').catch(() => '')).endsWith(digest)) return path.join(ingests, name, 'data');
  }
  return undefined;
}

/** Describes what containerd has downloaded of a blob. Returns undefined when it is not downloading it. */
export async function statDownload(store: string, digest: string): Promise<Stats | undefined> {
  const file = await partialBlobPath(store, digest);
  return file === undefined ? undefined : stat(file).catch(() => undefined);
}

/** Yields the unverified bytes of a blob as they arrive. Throws if none arrive for `silenceMsMax`. */
export async function* followDownload(store: string, digest: string, silenceMsMax: number): AsyncGenerator<Buffer> {
  const storedPath = storedBlobPath(store, digest);
  // containerd renames the file when it is complete, so the handle stays valid.
  await using file = await open((await partialBlobPath(store, digest)) ?? storedPath, untrustedFileFlags);
  let changedMs = performance.now();
  while (performance.now() - changedMs < silenceMsMax) {
    const isComplete = existsSync(storedPath);
    const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(chunkBytes));
    if (bytesRead > 0) {
      yield buffer.subarray(0, bytesRead);
      changedMs = performance.now();
    } else if (!isComplete) {
      await delay(pollMs);
    } else if ((await file.stat()).ino === (await stat(storedPath)).ino) {
      return;
    } else {
      throw new Error('the other node has started its download again');
    }
  }
  throw new Error("the other node's download has stalled");
}
