/**
 * The rules of npm's registry for an archive. npm does not document the limits, and neither "npm publish --dry-run" nor
 * Verdaccio applies them, so they come from the reports of other projects.
 */
import { readdir, stat } from 'node:fs/promises';
import path from 'node:path';
import { create, list } from 'tar';

/** Larger archives got 413 Payload Too Large: https://github.com/npm/documentation/issues/1691 */
const archiveBytesMax = 200_000_000;
/** 65,151 files got 415 Too many files: https://github.com/pulumi/pulumi-azure-native/issues/1358 */
const filesMax = 60_000;

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly private?: boolean;
  readonly bin?: Readonly<Record<string, string>>;
}

export interface NpmArchive {
  readonly file: string;
  readonly name: string;
  readonly version: string;
  /** The reasons why the archive cannot be published. */
  readonly problems: readonly string[];
}

/** A cache that forgets everything, so that tar writes each hard link as a file. */
class NoLinkCache extends Map<`${number}:${number}`, string> {
  override set(): this {
    return this;
  }
}

/** Packs the files below `directory/package`, without entries for their directories. */
export async function packFiles(directory: string, file: string, gzipLevel: number): Promise<void> {
  const entries = await readdir(path.join(directory, 'package'), { recursive: true, withFileTypes: true });
  const names = entries
    .filter((entry) => !entry.isDirectory())
    .map((entry) => path.relative(directory, path.join(entry.parentPath, entry.name)));
  const options = { gzip: { level: gzipLevel }, portable: true, mtime: new Date(0), linkCache: new NoLinkCache() };
  create({ file, cwd: directory, sync: true, ...options }, names.sort());
}

function manifestProblems(manifest: Manifest, paths: ReadonlySet<string>): readonly string[] {
  const { name = '', version = '', bin = {} } = manifest;
  const problems: string[] = [];
  if (!/^[a-z0-9][a-z0-9._-]{0,213}$/.test(name)) problems.push(`"${name}" is not a valid package name`);
  if (!/^\d+\.\d+\.\d+(-[\w.-]+)?$/.test(version)) problems.push(`"${version}" is not a valid version`);
  if (manifest.private === true) problems.push('the package is private');
  for (const [command, script] of Object.entries(bin)) {
    if (!paths.has(path.posix.join('package', script))) problems.push(`the command ${command} lacks ${script}`);
  }
  return problems;
}

export async function inspectNpmArchive(file: string): Promise<NpmArchive> {
  const problems: string[] = [];
  const paths = new Set<string>();
  const manifestChunks: Buffer[] = [];
  await list({
    file,
    strict: true,
    onReadEntry(entry) {
      paths.add(entry.path);
      // The registry answers these with 415, as "invalid path" or "Hard link is not allowed".
      if (entry.type !== 'File') problems.push(`${entry.path} is not a regular file`);
      else if (!entry.path.startsWith('package/') || entry.path.split('/').includes('..'))
        problems.push(`${entry.path} is outside package/`);
      if (entry.path === 'package/package.json') entry.on('data', (chunk) => manifestChunks.push(chunk));
    },
  });
  const { size } = await stat(file);
  if (size > archiveBytesMax) problems.push(`it has ${size} bytes, and the limit is ${archiveBytesMax}`);
  if (paths.size > filesMax) problems.push(`it has ${paths.size} files, and the limit is ${filesMax}`);
  if (manifestChunks.length === 0) return { file, name: '', version: '', problems: ['it has no package.json'] };
  const manifest = JSON.parse(Buffer.concat(manifestChunks).toString()) as Manifest;
  const { name = '', version = '' } = manifest;
  return { file, name, version, problems: [...problems, ...manifestProblems(manifest, paths)] };
}
