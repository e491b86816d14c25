import { open } from 'node:fs/promises';
import { Header, Pax, type HeaderData } from 'tar';
import { tarBlockBytes, tarEnd, tarPadding } from '../../../base/archive/tar-header.ts';

export type TarEntry =
  | { readonly type: 'directory'; readonly mode: number }
  | { readonly type: 'symlink'; readonly target: string }
  /** A hard link to an earlier entry. */
  | { readonly type: 'link'; readonly mode: number; readonly target: string }
  | { readonly type: 'file'; readonly mode: number; readonly content: string | Buffer }
  /** A regular file whose content is read from `source` on the host. */
  | { readonly type: 'copy'; readonly mode: number; readonly source: string };

function encodeHeader(data: HeaderData, mtime = new Date(0)): Buffer {
  const block = Buffer.alloc(tarBlockBytes);
  const needsPax = new Header({ size: 0, uid: 0, gid: 0, mtime, ...data }).encode(block, 0);
  return needsPax ? Buffer.concat([new Pax(data).encode(), block]) : block;
}

/** Streams a tar archive whose entries belong to root. It is reproducible unless its files get a modification time. */
export async function* tarStream(
  entries: Iterable<readonly [name: string, entry: TarEntry]>,
  mtime = new Date(0),
): AsyncGenerator<Buffer> {
  for (const [name, entry] of entries) {
    if (entry.type === 'directory') yield encodeHeader({ path: `${name}/`, type: 'Directory', mode: entry.mode });
    else if (entry.type === 'symlink')
      yield encodeHeader({ path: name, type: 'SymbolicLink', mode: 0o777, linkpath: entry.target });
    else if (entry.type === 'link')
      yield encodeHeader({ path: name, type: 'Link', mode: entry.mode, linkpath: entry.target });
    else if (entry.type === 'file') {
      const content = Buffer.from(entry.content);
      const header = encodeHeader({ path: name, type: 'File', mode: entry.mode, size: content.length }, mtime);
      yield Buffer.concat([header, content, tarPadding(content.length)]);
    } else yield* copyFile(name, entry.source, entry.mode, mtime);
  }
  yield tarEnd();
}

async function* copyFile(name: string, source: string, mode: number, mtime: Date): AsyncGenerator<Buffer> {
  await using handle = await open(source);
  const { size } = await handle.stat();
  yield encodeHeader({ path: name, type: 'File', mode, size }, mtime);
  if (size > 0)
    yield* handle.createReadStream({ autoClose: false, end: size - 1, highWaterMark: Math.min(size, 2 ** 20) });
  if (size % tarBlockBytes > 0) yield tarPadding(size);
}
