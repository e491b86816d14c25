/**
 * Packs local files for `kubectl cp`. The tar library's own packer needs several turns of the event loop for each file,
 * and yields one chunk for each. This one reads synchronously, but only one chunk at a time.
 */
import { closeSync, lstatSync, openSync, readdirSync, readlinkSync, readSync, type Stats } from 'node:fs';
import path from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { Header, Pax, type HeaderData } from 'tar';
import { joinChunks } from '../../base/archive/join-chunks.ts';
import { tarBlockBytes, tarEnd, tarPadding } from '../../base/archive/tar-header.ts';

/** Each chunk becomes one message. */
const chunkBytes = 256 * 1024;

function* headerBlocks(entry: HeaderData, { mode, uid, gid, mtime }: Stats): Generator<Buffer> {
  // Windows reports directories without the permission to enter them.
  const searchBits = entry.type === 'Directory' ? (mode & 0o444) >> 2 : 0;
  const uname = uid === (process.getuid?.() ?? 0) ? (process.env['USER'] ?? '') : '';
  const data = { size: 0, mode: (mode & 0o7777) | searchBits, uid, gid, uname, mtime, ...entry };
  const block = Buffer.alloc(tarBlockBytes);
  const needsPax = new Header(data).encode(block, 0);
  if (needsPax) yield Buffer.from(new Pax(data).encode());
  yield block;
}

/** Of a file that grows meanwhile, it takes the size in the header. */
function* contentBlocks(file: string, size: number): Generator<Buffer> {
  const descriptor = openSync(file, 'r');
  try {
    for (let remaining = size; remaining > 0;) {
      const chunk = Buffer.allocUnsafe(Math.min(remaining, chunkBytes));
      const bytesRead = readSync(descriptor, chunk);
      if (bytesRead === 0) throw new Error(`${file}: unexpected EOF`);
      remaining -= bytesRead;
      yield chunk.subarray(0, bytesRead);
    }
  } finally {
    closeSync(descriptor);
  }
  yield tarPadding(size);
}

/** As in upstream's kubectl, each hard link becomes a file of its own. Sockets, pipes and devices are left out. */
function* entryBlocks(file: string, name: string): Generator<Buffer> {
  const stats = lstatSync(file);
  if (stats.isFile()) {
    yield* headerBlocks({ type: 'File', path: name, size: stats.size }, stats);
    if (stats.size > 0) yield* contentBlocks(file, stats.size);
  } else if (stats.isSymbolicLink()) {
    const linkpath = readlinkSync(file).replaceAll(path.sep, '/');
    yield* headerBlocks({ type: 'SymbolicLink', path: name, linkpath }, stats);
  } else if (stats.isDirectory()) {
    yield* headerBlocks({ type: 'Directory', path: `${name}/` }, stats);
    for (const child of readdirSync(file)) yield* entryBlocks(path.join(file, child), `${name}/${child}`);
  }
}

function* archiveBlocks(file: string, name: string): Generator<Buffer> {
  yield* entryBlocks(file, name);
  yield tarEnd();
}

/** Yields a tar archive that has a file or a directory under `name`. */
export async function* packFiles(file: string, name: string): AsyncGenerator<Buffer> {
  for await (const chunk of joinChunks(archiveBlocks(file, name), chunkBytes)) {
    yield chunk;
    await nextTurn();
  }
}
