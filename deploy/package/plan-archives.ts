/** Divides directory trees among the archives of the node package, so that it holds each large file once. */
import { createReadStream, lstatSync, readdirSync, readlinkSync, type Stats } from 'node:fs';
import path from 'node:path';
import { digestOfStream } from '../../pkg/cluster/images/oci/oci.ts';
import type { TarEntry } from '../../pkg/cluster/images/oci/tar-stream.ts';

export type Entries = (readonly [name: string, entry: TarEntry])[];

/** Maps the names of top-level directories in the archives to directories of this host. */
export type Trees = Readonly<Record<string, string>>;

export interface ArchivePlan {
  /** Regular files. The parts can be extracted at the same time, so each begins with all directories. */
  readonly parts: readonly Entries[];
  /** Links, which are extracted last. */
  readonly links: Entries;
}

interface TreeEntry {
  readonly name: string;
  readonly source: string;
  readonly stats: Stats;
}

/** Smaller files are not worth a link, which a pod could notice. */
const linkedBytesMin = 64 * 1024;
const partBytes = 96 * 1024 * 1024;

function* walk(name: string, source: string): Generator<TreeEntry> {
  const stats = lstatSync(source);
  // An overlay leaves an empty work directory that only root can read, and creates it again when it is missing.
  if (stats.isDirectory() && (stats.mode & 0o777) === 0) return;
  yield { name, source, stats };
  if (!stats.isDirectory()) return;
  for (const child of readdirSync(source).sort()) yield* walk(`${name}/${child}`, path.join(source, child));
}

function entriesOf(trees: Trees): readonly TreeEntry[] {
  return Object.entries(trees).flatMap(([name, source]) => [...walk(name, source)]);
}

/** Plans the archives of `wanted`. A file that is also in `present`, or earlier in `wanted`, becomes a hard link. */
export async function planArchives(present: Trees, wanted: Trees): Promise<ArchivePlan> {
  const firstNames = new Map<string, string>();
  const firstNameOf = async ({ name, source, stats }: TreeEntry): Promise<string> => {
    if (!stats.isFile() || stats.size < linkedBytesMin) return name;
    const key = `${stats.mode} ${await digestOfStream(createReadStream(source))}`;
    if (!firstNames.has(key)) firstNames.set(key, name);
    return firstNames.get(key) ?? name;
  };
  for (const entry of entriesOf(present)) await firstNameOf(entry);

  const directories: Entries = [];
  const parts: Entries[] = [];
  const links: Entries = [];
  let bytes = Infinity;
  for (const entry of entriesOf(wanted)) {
    const { name, source, stats } = entry;
    const mode = stats.mode & 0o7777;
    const firstName = await firstNameOf(entry);
    if (stats.isDirectory()) directories.push([name, { type: 'directory', mode }]);
    else if (stats.isSymbolicLink()) links.push([name, { type: 'symlink', target: readlinkSync(source) }]);
    else if (firstName !== name) links.push([name, { type: 'link', mode, target: firstName }]);
    else {
      if (bytes + stats.size > partBytes) {
        parts.push([]);
        bytes = 0;
      }
      parts.at(-1)?.push([name, { type: 'copy', mode, source }]);
      bytes += stats.size;
    }
  }
  return { parts: parts.map((files) => [...directories, ...files]), links };
}
