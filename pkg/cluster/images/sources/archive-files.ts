/** Finds the files of an image archive. Names and links in an archive never become paths. */
import { createReadStream } from 'node:fs';
import { open, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { Readable } from 'node:stream';
import { entries, type ReadEntry } from 'tar';
import { paddedSize, parsePax, parseTarHeader, tarBlockBytes, TarError } from '../../../base/archive/tar-header.ts';
import type { Staging } from './staging.ts';

/** A file of an archive or a layout. It has a digest, a way to read it, or neither if it was skipped. */
export interface SourceFile {
  readonly size: number;
  /** Set if the file has been staged already. */
  readonly digest?: string;
  readonly open?: () => Readable;
}

/** Returns undefined when there is no such file. */
export type SourceFiles = (name: string) => SourceFile | undefined;

/** An image has a few files for each layer. */
const entriesMax = 100_000;
const paxBytesMax = 64 * 1024;
const chunkBytes = 2 ** 20;
/** Small files of a stream wait in memory, because staging syncs each, and the archive may turn out to be no image. */
const smallFileBytesMax = 2 ** 20;
const heldBytesMax = 128 * 2 ** 20;

export const memberName = (name: string): string => path.posix.normalize(`/${name}`).slice(1);

/** Returns a file of the host, or a range of its bytes. */
export function fileRange(file: string, size: number, start = 0): SourceFile {
  const range = { start, end: start + size - 1, highWaterMark: Math.min(size, chunkBytes) };
  return { size, open: () => (size === 0 ? Readable.from([]) : createReadStream(file, range)) };
}

/** The files and links of an archive. "docker save" stores a repeated layer as a link. */
class Members {
  readonly #files = new Map<string, SourceFile>();
  readonly #links = new Map<string, string>();

  addFile(name: string, file: SourceFile): void {
    this.#files.set(memberName(name), file);
  }

  addLink(name: string, target: string, kind: 'hard' | 'symbolic'): void {
    const member = memberName(name);
    this.#links.set(member, memberName(kind === 'hard' ? target : path.posix.join(member, '..', target)));
  }

  readonly find: SourceFiles = (name) => {
    const member = memberName(name);
    return this.#files.get(member) ?? this.#files.get(this.#links.get(member) ?? '');
  };
}

async function readAt(handle: FileHandle, position: number, length: number): Promise<Buffer> {
  const bytes = Buffer.alloc(length);
  if ((await handle.read(bytes, 0, length, position)).bytesRead < length) throw new TarError('it is truncated');
  return bytes;
}

async function listMembers(handle: FileHandle, file: string): Promise<SourceFiles> {
  const members = new Members();
  const { size: fileSize } = await handle.stat();
  let pax = new Map<string, string>();
  let position = 0;
  for (let count = 0; count < entriesMax; count++) {
    const block = await readAt(handle, position, tarBlockBytes);
    if (block[0] === 0) return members.find;
    const header = parseTarHeader(block);
    const name = pax.get('path') ?? header.name;
    const target = pax.get('linkpath') ?? header.linkName;
    const size = Number(pax.get('size') ?? header.size);
    const start = position + tarBlockBytes;
    if (!Number.isSafeInteger(size) || size < 0 || start + size > fileSize) throw new TarError('it is truncated');
    position = start + paddedSize(size);
    pax = new Map();
    if (header.type === '0') members.addFile(name, fileRange(file, size, start));
    else if (header.type === '1') members.addLink(name, target, 'hard');
    else if (header.type === '2') members.addLink(name, target, 'symbolic');
    else if (header.type === 'x' && size <= paxBytesMax) {
      pax = parsePax((await readAt(handle, start, size)).toString('latin1'));
    } else if (header.type !== '5') throw new TarError(`it has an entry of type ${header.type}`);
  }
  throw new TarError(`it has more than ${entriesMax} entries`);
}

/**
 * Reads only the headers of an uncompressed archive, so that files which the cluster has are never read. Returns
 * undefined if the archive is unusual or invalid. `readArchive` then reads it, or explains what is wrong.
 */
export async function indexArchive(file: string): Promise<SourceFiles | undefined> {
  await using handle = await open(file);
  try {
    return await listMembers(handle, file);
  } catch (err) {
    if (err instanceof TarError) return undefined;
    throw err;
  }
}

/** Returns the digest in a name such as blobs/sha256/HEX, HEX.tar or sha256:HEX. */
function digestInName(name: string): string | undefined {
  const [, hex] = /(?:^|[/:])([0-9a-f]{64})(?:\.tar(?:\.gz)?|\.json)?$/.exec(name) ?? [];
  return hex && `sha256:${hex}`;
}

/**
 * Keeps the files of an archive that can only be read in order, except those whose names show that the cluster has
 * them. Docker before version 25 does not name layers by their digests, so those of `skippedSizes` are left out too.
 */
export async function readArchive(
  archive: Readable,
  staging: Staging,
  skippedSizes: ReadonlySet<number> = new Set(),
): Promise<SourceFiles> {
  const members = new Members();
  let entryCount = 0;
  let heldBytes = 0;
  const keep = async (entry: ReadEntry): Promise<SourceFile> => {
    if (entry.size > smallFileBytesMax || heldBytes > heldBytesMax) return staging.write(entry.body);
    heldBytes += entry.size;
    const content = Buffer.from(await entry.arrayBuffer());
    return { size: content.length, open: () => Readable.from([content]) };
  };
  const withoutReading = ({ path: name, size }: ReadEntry): SourceFile | undefined => {
    if (name.endsWith('/layer.tar') && skippedSizes.has(size)) return { size };
    const digest = digestInName(name);
    return digest === undefined ? undefined : staging.reuse({ digest, size });
  };
  const input = archive.iterator({ destroyOnReturn: false });
  for await (const entry of entries(input, { strict: true, maxDecompressionRatio: Infinity })) {
    if (++entryCount > entriesMax) throw new TarError(`it has more than ${entriesMax} entries`);
    const { path: name, type, linkpath = '' } = entry;
    if (type === 'SymbolicLink') members.addLink(name, linkpath, 'symbolic');
    if (type === 'Link') members.addLink(name, linkpath, 'hard');
    if (type.endsWith('File')) members.addFile(name, withoutReading(entry) ?? (await keep(entry)));
  }
  // A program that writes the archive fails unless its padding is read too.
  archive.resume();
  return members.find;
}
