import { createHash, randomBytes } from 'node:crypto';
import { mkdir, open, rename, rm } from 'node:fs/promises';
import path from 'node:path';
import { blobFile } from './oci.ts';

/**
 * Stores content in a directory under its digest. Readers never see a partial file, and writers of the same content do
 * not disturb each other. Content that differs from `expected` is not stored; the result has its actual digest.
 */
export async function writeBlob(
  directory: string,
  content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  expected?: string,
): Promise<{ readonly digest: string; readonly size: number }> {
  await mkdir(directory, { recursive: true });
  const partial = path.join(directory, `.${randomBytes(8).toString('hex')}.part`);
  const [file, hash] = [await open(partial, 'wx', 0o644), createHash('sha256')];
  try {
    let size = 0;
    for await (const chunk of content) {
      // Another thread writes while this one hashes.
      const writing = file.appendFile(chunk);
      hash.update(chunk);
      size += chunk.length;
      await writing;
    }
    const digest = `sha256:${hash.digest('hex')}`;
    if (digest === (expected ?? digest)) {
      await file.sync();
      await rename(partial, blobFile(directory, digest));
    }
    return { digest, size };
  } finally {
    await file.close();
    await rm(partial, { force: true });
  }
}
