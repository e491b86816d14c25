/** Copies single files out of the node disks of a cluster snapshot, without root and without GNU tar. */
import { mkdirSync, truncateSync, writeFileSync, closeSync, openSync, writeSync } from 'node:fs';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { createGunzip, createZstdDecompress } from 'node:zlib';
import { Parser } from 'tar/parse';
import type { ReadEntry } from 'tar/read-entry';
import { must } from '../base/assert.ts';
import { errorMessage } from '../base/errors.ts';
import { memberStream } from './archive.ts';
import type { ClusterFile, Compression } from './cluster-file.ts';
import { damaged, SavedFileError } from './saved-file-error.ts';

const blockBytes = 512;

function decompress(compression: Compression, input: Readable): AsyncIterable<Buffer> {
  const stream = compression === 'gzip' ? createGunzip() : createZstdDecompress();
  return input.on('error', (err) => stream.destroy(err)).pipe(stream);
}

/** Writes a file in GNU tar's sparse format 1.0: a count and the offset and length of each part, then the parts. */
function writeSparse(target: string, stored: Buffer, realBytes: number): void {
  let at = 0;
  const nextNumber = (): number => {
    const end = stored.indexOf('\n', at);
    const value = Number(stored.toString('latin1', at, end));
    if (end < 0 || !(value >= 0 && value <= realBytes)) throw new RangeError('it has an invalid sparse file');
    at = end + 1;
    return value;
  };
  const parts: (readonly [offset: number, length: number])[] = [];
  for (let left = nextNumber(); left > 0; left--) parts.push([nextNumber(), nextNumber()]);
  at = Math.ceil(at / blockBytes) * blockBytes;
  const fd = openSync(target, 'w');
  try {
    for (const [offset, length] of parts) at += writeSync(fd, stored, at, length, offset);
  } finally {
    closeSync(fd);
  }
  truncateSync(target, realBytes);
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
  let [pax, totalBytes] = ['', 0];
  let failure: unknown;
  const onEntry = (entry: ReadEntry): void => {
    // The parser does not know the records of sparse files.
    const record = (key: string): string | undefined => new RegExp(` GNU\\.sparse\\.${key}=(.*)`).exec(pax)?.[1];
    const [name, realBytes] = [record('name') ?? entry.path, record('realsize')];
    pax = '';
    if (entry.type !== 'File' || !wanted.test(name)) return void entry.resume();
    totalBytes += Math.max(entry.size, Number(realBytes ?? 0));
    if (!(totalBytes <= bytesMax)) {
      const fix = 'restore it with "coxswain create --from FILE", and export the objects that you need with kubectl';
      failure = new SavedFileError(`${file} has more than ${bytesMax / 2 ** 20} MiB of cluster state`, fix);
      return void entry.resume();
    }
    const chunks: Buffer[] = [];
    entry.on('data', (chunk: Buffer) => chunks.push(chunk));
    entry.on('end', () => {
      const target = path.join(directory, name);
      mkdirSync(path.dirname(target), { recursive: true });
      if (realBytes === undefined) writeFileSync(target, Buffer.concat(chunks));
      else writeSparse(target, Buffer.concat(chunks), Number(realBytes));
      names.push(name);
    });
  };
  // Entries are consumed as they arrive, so the parser works synchronously and buffers nothing.
  const parser = new Parser({ strict: true, onReadEntry: onEntry });
  parser.on('meta', (text: string) => (pax = text)).on('error', (err: unknown) => (failure ??= err));
  const disks = memberStream(file, must(parts.get('disks'), 'readClusterFile requires the disks'));
  try {
    for await (const chunk of decompress(manifest.compression, disks)) {
      parser.write(chunk);
      if (failure !== undefined) break;
    }
    if (failure === undefined) parser.end();
  } catch (cause) {
    failure = cause;
  }
  if (failure === undefined) return names;
  const isSystemError = typeof failure === 'object' && failure !== null && 'syscall' in failure;
  throw failure instanceof SavedFileError || isSystemError ? failure : damaged(file, errorMessage(failure), failure);
}
