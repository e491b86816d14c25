import { link, open, readdir, rename, stat, type FileHandle } from 'node:fs/promises';
import path from 'node:path';
import { errorCode, ignoreErrno } from '../../../base/errors.ts';

/** Smaller files are not worth a comparison. */
const minBytes = 64 * 1024;
const chunkBytes = 2 * 1024 * 1024;

interface LargeFile {
  readonly file: string;
  /** What two links to one file have in common, apart from content and times. */
  readonly key: string;
  readonly inode: bigint;
}

async function largeFiles(file: string): Promise<readonly LargeFile[]> {
  try {
    const stats = await stat(file, { bigint: true });
    const { dev, size, mode, uid, gid, ino: inode } = stats;
    if (!stats.isDirectory())
      return size < minBytes ? [] : [{ file, inode, key: [dev, size, mode, uid, gid].join(' ') }];
    const entries = (await readdir(file, { withFileTypes: true })).filter(
      (each) => each.isFile() || each.isDirectory(),
    );
    return (await Promise.all(entries.map(({ name }) => largeFiles(path.join(file, name))))).flat();
  } catch (err) {
    if (errorCode(err) === 'EACCES' || errorCode(err) === 'ENOENT') return [];
    throw err;
  }
}

/** Compares two files in chunks, which are read into `buffers`. */
async function haveSameContent(a: string, b: string, buffers: readonly [Buffer, Buffer]): Promise<boolean> {
  const read = async (handle: FileHandle, buffer: Buffer): Promise<Buffer> =>
    buffer.subarray(0, (await handle.read(buffer, 0, buffer.length)).bytesRead);
  await using first = await open(a);
  await using second = await open(b);
  for (;;) {
    const [left, right] = await Promise.all([read(first, buffers[0]), read(second, buffers[1])]);
    if (!left.equals(right)) return false;
    if (left.length === 0) return true;
  }
}

/**
 * Replaces each large file below `directories` with a hard link to an equal one below `originals`, or to an earlier
 * one. Besides disk space this saves memory, because processes then share the pages of their libraries.
 */
export async function linkDuplicates(directories: readonly string[], originals: readonly string[]): Promise<void> {
  const known = (await Promise.all(originals.map(largeFiles))).flat();
  const buffers = [Buffer.allocUnsafe(chunkBytes), Buffer.allocUnsafe(chunkBytes)] as const;
  const findEqual = async ({ file, key, inode }: LargeFile): Promise<LargeFile | undefined> => {
    for (const other of known.filter((each) => each.key === key))
      if (other.inode === inode || (await haveSameContent(other.file, file, buffers))) return other;
    return undefined;
  };
  for (const each of (await Promise.all(directories.map(largeFiles))).flat()) {
    const equal = await findEqual(each);
    if (equal === undefined) known.push(each);
    else if (equal.inode !== each.inode)
      // A link cannot cross mounts, even of one file system.
      await link(equal.file, `${each.file}.link`).then(
        () => rename(`${each.file}.link`, each.file),
        ignoreErrno('EXDEV', 'EPERM'),
      );
  }
}
