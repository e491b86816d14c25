/** Writes the nodes' disks as one compressed tar stream, straight from the directories that the nodes use. */
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { tarCreateFlags, tarRecordFlag } from '../../base/archive/extract-tar.ts';
import type { CommandResult } from '../model/contracts/node.ts';
import { sandboxFiles } from '../model/state/layout.ts';
import { persistentPaths } from '../model/state/node-disk.ts';
import { checkResult } from '../host/run-command.ts';
import { toolboxFor } from '../host/toolbox.ts';

export interface PackRequest {
  /** The directory that contains `nodes`. */
  readonly root: string;
  /** An existing directory for the lists of files. */
  readonly scratch: string;
  /** The descriptor to write to. */
  readonly output: number;
  /** The command line of the compressor. */
  readonly compressor: string;
  /** Paths, relative to `root`, that are left out. */
  readonly omitted?: readonly string[];
  /** Paths, relative to `root`, that are taken from the same place below another directory. */
  readonly replaced?: { readonly directory: string; readonly paths: readonly string[] };
}

export interface PackedDisks {
  /** The disk usage of the packed files. */
  readonly diskBytes: number;
  /** What tar has reported about files that changed while it read them. */
  readonly changes: readonly string[];
}

const changeWarning = /^tar: .*: (file changed as we read it|File removed before we read it|File shrank by .*)$/;

/** Returns tar's warnings if it has written a complete archive, but files changed meanwhile. Throws for any failure. */
function reportedChanges(result: CommandResult): readonly string[] {
  const lines = result.stderr.trim().split('\n');
  if (result.code === 1 && lines.every((line) => changeWarning.test(line))) return lines;
  checkResult(['tar', '--create'], result);
  return [];
}

/** Returns the directories above these paths, each before its children. `nodes` itself is not among them. */
function parentDirectories(paths: readonly string[]): readonly string[] {
  const parents = new Set<string>();
  for (const entry of paths) {
    const parts = entry.split('/');
    for (let length = 2; length < parts.length; length++) parents.add(parts.slice(0, length).join('/'));
  }
  return [...parents];
}

/** Nothing may write to the disks until this resolves. */
export async function packDisks(request: PackRequest): Promise<PackedDisks> {
  const { root, scratch, output, compressor, omitted = [], replaced = { directory: root, paths: [] } } = request;
  const { nodes } = sandboxFiles;
  const writeList = async (name: string, paths: readonly string[]): Promise<string> => {
    const file = path.join(scratch, name);
    await writeFile(file, paths.map((entry) => `${entry}\0`).join(''), 'latin1');
    return file;
  };
  const paths = persistentPaths(nodes.pathIn(root)).map((entry) => `${nodes.name}/${entry}`);
  const pathList = await writeList('paths.list', paths);
  const parentList = await writeList('parents.list', parentDirectories(paths));

  const inRoot = ['env', `--chdir=${root}`, 'LC_ALL=C'];
  // Each of these flags applies only to the names that follow it.
  const selection = [
    ...['--null', '--no-recursion', `--files-from=${parentList}`, '--recursion'],
    ...(replaced.paths.length === 0 ? [] : ['-C', replaced.directory, ...replaced.paths, '-C', root]),
    ...['--anchored', '--no-wildcards', ...[...omitted, ...replaced.paths].map((entry) => `--exclude=${entry}`)],
    `--files-from=${pathList}`,
  ];
  const tar = [
    ...['tar', ...tarCreateFlags, '--xattrs-exclude=trusted.overlay.origin', tarRecordFlag],
    ...[`--use-compress-program=${compressor}`, '--file=-', ...selection],
  ];
  const sizeList = await writeList('sizes.list', [
    ...paths,
    ...replaced.paths.map((entry) => Buffer.from(path.join(replaced.directory, entry)).toString('latin1')),
  ]);
  const du = ['du', '--summarize', '--total', '--block-size=1', `--files0-from=${sizeList}`];
  const toolbox = toolboxFor(root);
  const [packing, measuring] = await Promise.all([
    toolbox.run([...inRoot, ...tar], { output }),
    toolbox.run([...inRoot, ...du]),
  ]);
  const changes = reportedChanges(packing);
  // du also fails if a file vanishes, but still prints its total.
  const total = /^(\d+)\ttotal\n$/m.exec(measuring.stdout)?.[1] ?? checkResult(du, measuring);
  return { diskBytes: Number.parseInt(total), changes };
}
