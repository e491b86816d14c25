/** A container's files are kept in archives, because not every file system can store the whiteouts of an overlay. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { tarCreateFlags, tarEnvironment, tarExtractFlags, tarRecordFlag } from '../../base/archive/extract-tar.ts';

const unpackFlags = tarExtractFlags.filter((flag) => !flag.startsWith('--file='));

/** Returns the output in Latin-1, which keeps the bytes of any name. `members` selects what to unpack. */
async function runTar(args: readonly string[], members?: readonly string[]): Promise<string> {
  const selection = members === undefined ? [] : ['--null', '--no-recursion', '--files-from=-'];
  const options = { env: tarEnvironment(), encoding: 'latin1', maxBuffer: Infinity } as const;
  const running = promisify(execFile)('tar', [...args, ...selection], options);
  // tar reports why it has stopped reading.
  running.child.stdin?.on('error', () => undefined).end(members?.join('\0'), 'latin1');
  try {
    return (await running).stdout;
  } catch (cause) {
    const { stderr = '' } = cause as { readonly stderr?: string };
    throw new Error(stderr.split('\n')[0] || 'tar has failed', { cause });
  }
}

export async function packDirectory(directory: string, archive: string): Promise<void> {
  await runTar(['-C', directory, ...tarCreateFlags, tarRecordFlag, `--file=${archive}`, '.']);
}

export async function unpackArchive(archive: string, directory: string): Promise<void> {
  await runTar(['-C', directory, ...unpackFlags, tarRecordFlag, `--file=${archive}`]);
}

/** Unpacks some members into a mounted file system. `inPlace` keeps the inodes, which processes may have open. */
export async function unpackMembers(
  archive: string,
  directory: string,
  members: readonly string[],
  { inPlace = false } = {},
): Promise<void> {
  if (members.length === 0) return;
  const flags = [...unpackFlags, '--xattrs-exclude=*.overlay.*', ...(inPlace ? ['--overwrite'] : [])];
  await runTar(['-C', directory, ...flags, `--file=${archive}`], members);
}

/** Returns the directories, as "./NAME", that hide everything that the image has in them. */
export async function listOpaqueDirectories(archive: string): Promise<ReadonlySet<string>> {
  const flags = ['--xattrs', '--xattrs-include=*.overlay.opaque', '--quoting-style=literal', '--numeric-owner'];
  const listing = await runTar(['--list', '--verbose', '--verbose', ...flags, `--file=${archive}`]);
  const rows = listing.matchAll(/^d.*? (\.\/.*)\/\n +x: \d+ \w+\.overlay\.opaque$/gm);
  return new Set(rows.map(([, name = '']) => name));
}
