/** Copies single files out of the node disks of a saved cluster, without root and without GNU tar. */
import { mkdir, open } from 'node:fs/promises';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { paddedSize } from '../../base/archive/tar-header.ts';
import { Input, readEntry } from '../../base/archive/tar-input.ts';
import { must } from '../../base/assert.ts';
import { errorMessage } from '../../base/errors.ts';
import { memberStream } from './archive.ts';
import type { ClusterFile, Compression } from './cluster-file.ts';
import { damaged, SavedFileError } from './saved-file-error.ts';

type SavedDisks = Omit<ClusterFile, 'format'>;

const stateBytesMax = 4 * 2 ** 30;

export function decompress(compression: Compression, input: Readable): AsyncIterable<Buffer> {
  const stream = compression === 'gzip' ? createGunzip() : createZstdDecompress();
  return input.on('error', (err) => stream.destroy(err)).pipe(stream);
}

interface FilePart {
  readonly offset: number;
  readonly content: Buffer;
}

/** Reads GNU tar's sparse format 1.0: a count and the offset and length of each part, then the parts. */
function sparseParts(stored: Buffer, realBytes: number): readonly FilePart[] {
  let at = 0;
  const nextNumber = (): number => {
    const end = stored.indexOf('\n', at);
    const value = Number(stored.toString('latin1', at, end));
    if (end < 0 || !(value >= 0 && value <= realBytes)) throw new RangeError('it has an invalid sparse file');
    at = end + 1;
    return value;
  };
  const ranges: (readonly [offset: number, length: number])[] = [];
  for (let left = nextNumber(); left > 0; left--) ranges.push([nextNumber(), nextNumber()]);
  at = paddedSize(at);
  return ranges.map(([offset, length]) => ({ offset, content: stored.subarray(at, (at += length)) }));
}

async function writeParts(target: string, parts: readonly FilePart[], realBytes: number): Promise<void> {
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
  { file, manifest, parts }: SavedDisks,
  wanted: RegExp,
  directory: string,
  bytesMax = stateBytesMax,
  countMax = Infinity,
): Promise<readonly string[]> {
  const names: string[] = [];
  let totalBytes = 0;
  const disks = memberStream(file, must(parts.get('disks'), 'readClusterFile requires the disks'));
  try {
    const input = new Input(decompress(manifest.compression, disks));
    for (let entry = await readEntry(input); entry !== undefined; entry = await readEntry(input)) {
      const { type, name, size, records } = entry;
      if (type !== '0' || !wanted.test(name)) {
        await input.skip(paddedSize(size));
        continue;
      }
      const sparseBytes = records.get('GNU.sparse.realsize');
      const realBytes = Number(sparseBytes ?? size);
      totalBytes += Math.max(size, realBytes);
      if (!(totalBytes <= bytesMax)) {
        const fix = 'restore it with "coxswain create --from FILE", and export the objects that you need with kubectl';
        throw new SavedFileError(`${file} has more than ${bytesMax / 2 ** 20} MiB of cluster state`, fix);
      }
      const content = (await input.read(paddedSize(size))).subarray(0, size);
      const fileParts = sparseBytes === undefined ? [{ offset: 0, content }] : sparseParts(content, realBytes);
      await writeParts(path.join(directory, name), fileParts, realBytes);
      if (names.push(name) === countMax) return names;
    }
    await input.finish();
    return names;
  } catch (failure) {
    const isSystemError = typeof failure === 'object' && failure !== null && 'syscall' in failure;
    throw failure instanceof SavedFileError || isSystemError ? failure : damaged(file, errorMessage(failure), failure);
  } finally {
    disks.destroy();
  }
}

/** Copies one file to the same path below `directory`, and returns that path. */
export async function extractDiskFile(saved: SavedDisks, name: string, directory: string): Promise<string> {
  const names = await extractDiskFiles(saved, new RegExp(`^${RegExp.escape(name)}$`), directory, stateBytesMax, 1);
  if (names.length === 0) throw damaged(saved.file, `it has no ${path.basename(name)}`);
  return path.join(directory, name);
}
