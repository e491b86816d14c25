/**
 * A listing names each file of a volume with its inode and its ctime. The kernel updates the ctime at every change of
 * the content or the metadata, and a process cannot set it, so equal listings mean that nothing has changed. Listings
 * are sorted files, so that other programs can compare them, and only the differences are held in memory.
 */
import { open, readFile, stat } from 'node:fs/promises';
import path from 'node:path';
import { runCommand } from '../../../cluster/host/run-command.ts';
import { scriptCommand } from '../../../cluster/host/shell-script.ts';

/** This is about 100,000 changes. A volume with more is copied in full. */
const parsedBytesMax = 8 * 2 ** 20;
/** A longer path cannot be opened by its name. */
const pathBytesMax = 3500;

/** The letters that find prints for the types of files, by relative path. The root is ".". Latin-1 keeps any bytes. */
type Records = ReadonlyMap<string, string>;

/**
 * Leaves out `mounts`, which are relative to the volume. Returns false if the volume is missing, or has changed so that
 * it could not be listed.
 */
export async function writeListing(volume: string, mounts: readonly string[], file: string): Promise<boolean> {
  const patterns = mounts.map((mount) => `${volume}/${mount}`.replace(/[*?[\\]/g, '\\$&'));
  const skips = patterns.flatMap((pattern) => ['-path', pattern, '-prune', '-o']);
  const [shell, ...args] = scriptCommand('list-volume.sh', [volume, file, ...skips]);
  return (await runCommand(shell, args)).code === 0;
}

export interface VolumeDifference {
  /** These must be removed first, each with its content. */
  readonly toRemove: readonly string[];
  /** A directory precedes its content. Only its owner, its mode and its other attributes must be copied. */
  readonly toCopy: readonly string[];
  /** The directories that stay, and have changed. */
  readonly changedDirectories: readonly string[];
}

/** Both listings have only the files whose records differ. */
function compare(clean: Records, current: Records): VolumeDifference {
  const isDirectoryInBoth = (name: string): boolean => clean.get(name) === 'd' && current.get(name) === 'd';
  const stays = (name: string): boolean => isDirectoryInBoth(name) || (!clean.has(name) && !current.has(name));
  const toRemove = [...current.keys()].filter((name) => !stays(name) && stays(path.posix.dirname(name)));
  // A removal changes the modification time of the directory.
  const parents = toRemove.map((name) => path.posix.dirname(name));
  // A socket is useless without its process, and the copy need not have it.
  const changed = [...clean].filter(([, type]) => type !== 's').map(([name]) => name);
  return {
    toRemove,
    toCopy: [...new Set([...changed, ...parents])].sort(inTreeOrder),
    changedDirectories: changed.filter(isDirectoryInBoth),
  };
}

/** tar sets the time of a directory when it meets the first name outside it. */
function inTreeOrder(left: string, right: string): number {
  return left.replaceAll('/', '\0') < right.replaceAll('/', '\0') ? -1 : 1;
}

/** Returns 'equal', the difference, or 'replace' if the whole volume has to be replaced. */
export async function compareListings(
  cleanFile: string,
  currentFile: string,
): Promise<VolumeDifference | 'equal' | 'replace'> {
  const differenceFile = `${currentFile}.difference`;
  await using output = await open(differenceFile, 'w');
  const { code } = await runCommand('comm', ['-z', '-3', cleanFile, currentFile], {
    env: { LC_ALL: 'C' },
    output: output.fd,
  });
  const { size } = await stat(differenceFile);
  if (code !== 0 || size > parsedBytesMax) return 'replace';
  if (size === 0) return 'equal';
  const clean = new Map<string, string>();
  const current = new Map<string, string>();
  const unchangedLinks = new Map<string, number>();
  for (const record of (await readFile(differenceFile, 'latin1')).split('\0').slice(0, -1)) {
    const [type = '', inode = '', links] = record.trimStart().split(' ', 3);
    const name = record.slice(record.indexOf('./')).replace(/\/$/, '');
    if (name.length > pathBytesMax || (name === '.' && type !== 'd')) return 'replace';
    // comm indents the records of its second file.
    const isCurrent = record.startsWith('\t');
    (isCurrent ? current : clean).set(name, type);
    if (!isCurrent && type !== 'd') unchangedLinks.set(inode, (unchangedLinks.get(inode) ?? Number(links)) - 1);
  }
  // Hard links stay links only if all of them are copied together. A renamed directory changes only its own.
  if (unchangedLinks.values().some((count) => count > 0)) return 'replace';
  return compare(clean, current);
}
