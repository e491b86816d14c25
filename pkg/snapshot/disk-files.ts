/** Copies single files out of the node disks of a cluster snapshot, without root and without GNU tar. */
import { mkdir, open } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { entries } from 'tar';
import { paddedSize } from '../base/archive/tar-header.ts';
import { must } from '../base/assert.ts';
import { errorMessage } from '../base/errors.ts';
import { memberStream } from './archive.ts';
import type { ClusterFile, Compression } from './cluster-file.ts';
import { damaged, SavedFileError } from './saved-file-error.ts';

function decompress(compression: Compression, input: Readable): AsyncIterable<Buffer> {
  const stream = compression === 'gzip' ? createGunzip() : createZstdDecompress();
  return input.on('error', (err) => stream.destroy(err)).pipe(stream);
}

interface SparseFile {
  readonly realBytes: number;
  readonly parts: readonly { readonly offset: number; readonly content: Buffer }[];
}

/**
 * Reads GNU tar's sparse format 1.0: a count and the offset and length of each part, then the parts. A file that ends
 * with a hole has an empty last part.
 */
function parseSparse(stored: Buffer): SparseFile {
  let at = 0;
  const nextNumber = (): number => {
    const end = stored.indexOf('\n', at);
    const value = Number(stored.toString('latin1', at, end));
    if (end < 0 || !Number.isSafeInteger(value) || value < 0) throw new RangeError('it has an invalid sparse file');
    at = end + 1;
    return value;
  };
  const ranges: (readonly [offset: number, length: number])[] = [];
  for (let left = nextNumber(); left > 0; left--) ranges.push([nextNumber(), nextNumber()]);
  at = paddedSize(at);
  return {
    realBytes: ranges.reduce((end, [offset, length]) => Math.max(end, offset + length), 0),
    parts: ranges.map(([offset, length]) => ({ offset, content: stored.subarray(at, (at += length)) })),
  };
}

async function writeSparse(target: string, { realBytes, parts }: SparseFile): Promise<void> {
  await mkdir(path.dirname(target), { recursive: true });
  await using file = await open(target, 'w');
  for (const { offset, content } of parts) await file.write(content, { position: offset });
  await file.truncate(realBytes);
}

/**
 * Copies the regular files whose paths match `wanted` to the same paths below `directory`, and returns those paths.
 * `wanted` must not match "..". Throws a SavedFileError if the files are larger than `bytesMax` in total.
 */
export async function extractDiskFiles(
  { file, manifest, parts }: ClusterFile,
  wanted: RegExp,
  directory: string,
  bytesMax: number,
): Promise<readonly string[]> {
  const names: string[] = [];
  let totalBytes = 0;
  const count = (bytes: number): void => {
    totalBytes += bytes;
    if (totalBytes <= bytesMax) return;
    const fix = 'restore it with "coxswain create --from FILE", and export the objects that you need with kubectl';
    throw new SavedFileError(`${file} has more than ${bytesMax / 2 ** 20} MiB of cluster state`, fix);
  };
  const disks = memberStream(file, must(parts.get('disks'), 'readClusterFile requires the disks'));
  try {
    for await (const entry of entries(decompress(manifest.compression, disks), { strict: true })) {
      if (!['File', 'SparseFile'].includes(entry.type) || !wanted.test(entry.path)) continue;
      count(entry.size);
      const content = Buffer.from(await entry.arrayBuffer());
      const isSparse = entry.extended?.sparse === true;
      const stored = isSparse ? parseSparse(content) : { realBytes: content.length, parts: [{ offset: 0, content }] };
      count(Math.max(0, stored.realBytes - entry.size));
      await writeSparse(path.join(directory, entry.path), stored);
      names.push(entry.path);
    }
    return names;
  } catch (failure) {
    const isSystemError = typeof failure === 'object' && failure !== null && 'syscall' in failure;
    throw failure instanceof SavedFileError || isSystemError ? failure : damaged(file, errorMessage(failure), failure);
  } finally {
    disks.destroy();
  }
}
